// The sides with their clusters and answers, and the one clock and timeline of both.
import { Transport, axisView, backlogOf, clusterView, followerOf, html, laneView, lanesOf, logsView, seconds, stateAt,
  storyOf, storyView, waitingView } from "../report/report.js";
import { aimable, faultRows, menuOpen } from "./faults.js";
import { ask } from "./server.js";
import { change, element, on, order, runsStop, session, work } from "./session.js";

/** @typedef {import("./server.js").Answer} Answer */

const NOTABLE = 0.05; // a smaller share is no difference worth a mark
const ROUNDING = 5e-7; // of the times in a story
const LEGEND = [["waiting", "unprocessed messages"], ["publish", "publishing stopped"], ["delivery", "delivery stopped"],
  ["delivery late", "late"], ["election", "new leader"], ["loss", "lost messages"]];

/** Replaces the children, and gives the focus to the successor of the element that had it.
 * @param {Element} parent @param {(Node | string)[]} children */
export function refill(parent, ...children) {
  const keyOf = (/** @type {Element} */ part) => part.getAttribute("data-focus") ?? part.getAttribute("data-actors");
  const focused = document.activeElement;
  const key = focused && parent.contains(focused) ? keyOf(focused) : null;
  parent.replaceChildren(...children);
  const heir = key === null ? undefined : [...parent.querySelectorAll("*")].find((part) => keyOf(part) === key);
  if (heir instanceof HTMLElement || heir instanceof SVGElement) heir.focus({ preventScroll: true });
}

/** @param {string} text @param {() => unknown} act @param {Record<string, string>} attributes */
export function button(text, act, attributes = {}) {
  const view = html("button", { type: "button", "data-focus": text, ...attributes }, text);
  view.addEventListener("click", act);
  return view;
}

/** The lines of the terminal above its scorecard. @param {import("./server.js").Conclusion} conclusion */
export function conclusionViews({ verdict, tone, reasons, statements }) {
  return [...reasons.map((text) => html("p", { class: "reason" }, html("span", { class: `verdict ${tone}` }, verdict ?? ""), " ", text)),
    html("ul", {}, ...statements.map((text) => html("li", {}, text.replace(/(\d) (?=[mµn]?s\b)/g, "$1\u00a0"))))];
}

/** Those below it, and those of --verbose. @param {import("./server.js").Conclusion} conclusion */
export function noteViews({ notes, details }, open = false) {
  return [...notes.map((text) => html("p", { class: "caveat" }, text)), details.length === 0 ? ""
    : html("details", open ? { open: "" } : {}, html("summary", { "data-focus": "more" }, "Details"),
      html("ul", {}, ...details.map((text) => html("li", {}, text))))];
}

/** Both sides have the same rows. Those that differ are marked, and so is the worse one of two.
 * @param {Answer} answer @param {Answer | undefined} other */
export function scorecardView(answer, other) {
  return answer.scorecard.flatMap(({ label, help, words, value, shown, more_is_better }, index) => {
    const theirs = other?.scorecard[index];
    const [own, their] = [value ?? NaN, theirs?.value ?? NaN]; // a bound is not ranked
    const alike = !theirs || theirs.words === words || !(Math.abs(own - their) >= NOTABLE * Math.max(own, their));
    const mark = alike ? "" : (more_is_better ? own < their : own > their) ? "differs worse" : "differs";
    return shown || theirs?.shown ? html("div", { class: mark, title: help }, html("dt", {}, label), html("dd", {}, words)) : [];
  });
}

export const transport = new Transport((time) => {
  cards.forEach((card) => card.draw(time));
  if (session.scenario) work().time = time;
});

class Card {
  /** @param {number} side */
  constructor(side) {
    this.side = side;
    this.title = html("div", { class: "title" });
    this.picture = html("div", { class: "picture" });
    this.words = html("div", { class: "words" });
    this.notes = html("div", { class: "notes" });
    this.logs = html("div", { class: "shelf" });
    this.story = html("div", { class: "story" });
    this.measures = html("dl", { class: "measures" });
    this.event = html("span", { class: "event" });
    this.waiting = html("span", { class: "running" }, html("progress", { "aria-label": "Running" }), button("Stop", runsStop, { class: "link" }));
    this.telling = new AbortController();
    const follower = followerOf(this.logs, () => this.film?.logs, (name) => this.follow(name));
    this.view = html("article", { class: "card side" }, this.title, this.picture, this.words, this.measures, this.notes,
      this.logs, html("div", { class: "foot" }, this.event, follower), this.story);
    for (const part of [this.picture, this.logs]) part.addEventListener("pointerdown", () => transport.stop());
    this.picture.addEventListener("click", (event) => this.aim(event));
    this.picture.addEventListener("keydown", (event) => ["Enter", " "].includes(event.key) && this.aim(event));
  }

  get film() {
    return session.results[this.side]?.film;
  }

  /** @param {Event} event */
  aim(event) {
    const part = event.target instanceof Element ? event.target.closest("[data-actors]") : null;
    if (!part || !this.film) return;
    event.preventDefault();
    transport.stop();
    menuOpen(this.film, part, transport);
  }

  /** @param {number} time */
  draw(time) {
    const { film } = this;
    const state = film && stateAt(film, time);
    const last = film?.events.filter(([at]) => at <= time).pop();
    refill(this.picture, film && state ? aimable(clusterView(film, state), film) : "");
    this.logs.replaceChildren(film?.logs && state ? logsView(film, film.logs, state) : "");
    this.event.textContent = last ? `${seconds(last[0])}: ${last[1]}` : "";
  }

  /** The steps in the film come at once, and then the whole trace. @param {string | undefined} name */
  follow(name) {
    const { film } = this;
    const tell = (/** @type {import("../report/report.js").Line[]} */ lines) => this.story.replaceChildren(
      ...storyView(`Trace of ${name}`, lines, (time) => transport.pause(Math.min(time + ROUNDING, transport.end)),
        () => this.follow(undefined)));
    this.telling.abort();
    this.story.replaceChildren();
    if (film?.logs) film.logs.chosen = name;
    this.draw(transport.now);
    if (!film || name === undefined) return;
    this.telling = new AbortController();
    tell(storyOf(film, name));
    this.story.scrollIntoView({ block: "nearest" });
    ask("story", { ...order(), side: this.side, subject: name }, ({ story }) => {
      const rows = story?.tables[0]?.rows.slice(1).filter(({ cells }) => isFinite(parseFloat(cells[0])));
      if (!rows) return;
      tell(rows.map(({ cells: [time, who, text], marked }) => [parseFloat(time), `${who}: ${text}`, marked]));
      this.story.scrollIntoView({ block: "nearest" });
    }, this.telling.signal);
  }

  chooserView() {
    const { variants = [], sides = [] } = session.scenario ?? {};
    const names = sides.map(({ name }) => name);
    const chooser = html("select", { "aria-label": `Variant of side ${this.side + 1}`, "data-focus": "variant" },
      ...variants.map((name) => html("option", name === names[this.side] ? { selected: "" } : {}, name)));
    chooser.addEventListener("change", () => change({ sides: names.includes(chooser.value) ? [...names].reverse()
      : names.map((name, side) => side === this.side ? chooser.value : name) }));
    const add = () => change(variants.length > 1 ? { sides: [names[0], variants.filter((name) => name !== names[0]).pop() ?? ""] }
      : { edits: [{ action: "split" }], sides: [] });
    const other = names.length > 1
      ? button("×", () => change({ sides: [names[1 - this.side]] }), { class: "plain", "aria-label": `Hide ${names[this.side]}` })
      : button(variants.length > 1 ? "Compare side by side" : "Compare active with passive", add);
    return [variants.length > 1 ? chooser : html("b", {}, "The cluster"), other];
  }

  /** The caption of the logs. */
  whyView() {
    const { why } = session.results[this.side];
    const lost = this.film?.logs?.followed;
    return why ? html("p", { class: "why" }, why, " ", lost ? button("Follow one", () => this.follow(lost), { class: "link" }) : "") : "";
  }

  tell() {
    const result = session.results[this.side];
    this.view.hidden = !result;
    if (!result) return;
    const { answer, answered, done, failure } = result;
    const other = session.results[1 - this.side];
    const [chooser, closer] = this.chooserView();
    this.view.setAttribute("aria-label", `Side ${this.side + 1}: ${work().sides[this.side]}`);
    this.view.setAttribute("aria-busy", String(!done));
    this.view.classList.toggle("stale", !answered || session.problems.length > 0);
    refill(this.title, chooser, done ? "" : this.waiting, closer);
    refill(this.words, failure ? html("p", { class: "problem" }, failure) : "", ...answer ? conclusionViews(answer) : []);
    refill(this.notes, ...answer ? noteViews(answer, this.notes.querySelector("details")?.open) : [], this.whyView());
    this.measures.replaceChildren(...answer ? scorecardView(answer, other?.answer) : []);
  }
}

const cards = [new Card(0), new Card(1)];
const rows = html("div", { class: "rows" });

/** All lanes of a side lie on each other. The backlogs of both have one scale.
 * @param {import("../report/report.js").Reel[]} films @param {number} end */
function trackRows(films, end) {
  const backlogs = films.map((film) => backlogOf({ ...film, end }, true));
  const most = Math.max(0, ...backlogs.flat());
  return films.flatMap((film, side) => [html("span", {}, html("b", {}, film.run)),
    html("div", { class: "track" }, ...waitingView(backlogs[side], most).slice(1),
      ...lanesOf(film).filter(([kind]) => kind !== "fault").map((lane) => laneView(lane, end)))]);
}

/** It waits for the films of all sides, so that the picture changes once. */
function timelineFill() {
  const films = session.results.flatMap(({ film }) => film ?? []);
  const complete = session.results.every(({ done }) => done);
  const duration = Math.max(...session.scenario?.sides.map((side) => side.duration) ?? [1]);
  const end = Math.max(duration, ...films.map((film) => film.end));
  refill(rows, ...faultRows(films, end), ...trackRows(films, end), ...axisView(end));
  if (!complete && films.length > 0) return;
  const harmed = session.results.find(({ why }) => why)?.film ?? films[films.length - 1];
  const time = complete && session.seeksHarm && harmed?.start ? harmed.start : work().time ?? duration / 2;
  session.seeksHarm &&= !complete;
  transport.load(films, end);
  transport.show(Math.min(time, end));
}

export function stageBegin() {
  const legend = LEGEND.map(([kind, text]) => html("span", {}, html("i", { class: kind }), text));
  transport.speed.before(html("span", { class: "legend" }, ...legend));
  element("sides").append(...cards.map(({ view }) => view));
  element("dock").append(transport.controls, html("div", { class: "timeline" }, rows, transport.over));
  on(["scenario"], () => {
    transport.stop();
    cards.forEach((card) => card.story.hasChildNodes() && card.follow(undefined));
  });
  on(["scenario", "answer", "film", "problems"], () => cards.forEach((card) => card.tell()));
  on(["scenario", "film"], timelineFill);
}
