// The sides with their clusters and answers, and the one clock and timeline of both.
import { Transport, axisView, backlogOf, clusterView, flowPeak, flowView, followerOf, html, laneView, lanesOf, logsView, seconds,
  stateAt, storyOf, storyView, waitingView } from "../report/report.js";
import { aimable, faultRows, menuOpen } from "./faults.js";
import { headlineViews, scorecardViews } from "./measures.js";
import { ask } from "./server.js";
import { change, element, on, order, runsStop, session, work } from "./session.js";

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

/** The diagram is an image, so its texts cannot reach the page. @param {import("./server.js").Table} table */
function diagramView({ diagram, narrow_diagram: narrow }) {
  const source = (/** @type {string} */ text) => `data:image/svg+xml,${encodeURIComponent(text)}`;
  return !diagram ? html("p", { class: "note" }, "This message has too many events for a diagram.")
    : html("picture", { class: "diagram" }, narrow ? html("source", { media: "(max-width: 40em)", srcset: source(narrow) }) : "",
      html("img", { src: source(diagram), alt: "Sequence diagram of the events that follow" }));
}

let peak = 0; // the backlogs in the flows of both sides have one scale

export const transport = new Transport((time) => {
  cards.forEach((card) => card.draw(time));
  if (session.scenario) work().time = time;
});

class Card {
  /** @param {number} side */
  constructor(side) {
    this.side = side;
    const part = (/** @type {string} */ name) => html("div", { class: name });
    this.title = part("title");
    this.words = part("words");
    this.flow = part("stations");
    this.picture = part("picture");
    this.logs = html("div", { class: "shelf", tabindex: 0, role: "group", "aria-label": `Messages of side ${side + 1}` });
    this.notes = part("notes");
    this.story = part("story");
    this.names = [html("b", {}), html("b", {})];
    this.headline = html("dl", { class: "measures headline" });
    this.measures = html("dl", { class: "measures" });
    this.event = html("span", { class: "event" });
    this.waiting = html("span", { class: "running" }, html("progress", { "aria-label": "Running" }), button("Stop", runsStop, { class: "link" }));
    this.telling = new AbortController();
    this.more = button("All measures", measuresShow, { class: "link" });
    this.all = html("details", { class: "all" }, html("summary", {}, "All measures"), this.measures);
    this.view = html("article", { class: "card side" }, this.title, this.headline, this.words, html("div", { class: "live" },
      this.flow, html("div", { class: "parts" }, this.picture, this.logs), html("div", { class: "foot" }, this.names[0], this.event, this.more)));
    this.result = html("div", { class: "card result" },
      html("div", { class: "row" }, this.names[1], followerOf(this.logs, () => this.replay?.logs, (name) => this.follow(name))),
      this.notes, this.all, this.story);
    for (const moving of [this.flow, this.picture, this.logs]) moving.addEventListener("pointerdown", () => transport.stop());
    for (const target of [this.flow, this.picture]) {
      target.addEventListener("click", (event) => this.aim(event));
      target.addEventListener("keydown", (event) => ["Enter", " "].includes(event.key) && this.aim(event));
    }
  }

  get replay() {
    return session.results[this.side]?.replay;
  }

  /** @param {Event} event */
  aim(event) {
    const part = event.target instanceof Element ? event.target.closest("[data-actors]") : null;
    if (!part || !this.replay) return;
    event.preventDefault();
    transport.stop();
    menuOpen(this.replay, part, transport);
  }

  /** @param {number} time */
  draw(time) {
    const { replay } = this;
    const state = replay && stateAt(replay, time);
    const last = replay?.events.filter(([at]) => at <= time).pop();
    refill(this.flow, replay?.flow && state ? aimable(flowView(replay.flow, state, peak), replay) : "");
    refill(this.picture, replay && state ? aimable(clusterView(replay, state), replay) : "");
    this.logs.replaceChildren(replay?.logs && state ? logsView(replay, replay.logs, state) : "");
    this.event.textContent = last ? `${seconds(last[0])}: ${last[1]}` : "";
  }

  /** The steps in the replay come at once, and then the whole trace with its diagram. @param {string | undefined} name */
  follow(name) {
    const { replay } = this;
    const seek = (/** @type {number} */ time) => {
      transport.pause(Math.min(time + ROUNDING, transport.end));
      stageShow();
    };
    const tell = (/** @type {import("../report/report.js").Line[]} */ lines, /** @type {Node | string} */ diagram = "") => {
      const [head, list] = storyView(`Trace of ${name}`, lines, seek, () => this.follow(undefined));
      this.story.replaceChildren(head, diagram, list);
      this.story.scrollIntoView();
    };
    this.telling.abort();
    this.story.replaceChildren();
    if (replay?.logs) replay.logs.chosen = name;
    this.draw(transport.now);
    if (!replay || name === undefined) return;
    this.telling = new AbortController();
    tell(storyOf(replay, name));
    ask("story", { ...order(), side: this.side, subject: name }, ({ story }) => {
      const table = story?.tables[0];
      let time = 0; // the row that stands for omitted lines has none
      if (table) tell(table.rows.slice(1).map(({ cells: [at, who, text], marked }) =>
        [time = parseFloat(at) || time, who ? `${who}: ${text}` : text, marked]), diagramView(table));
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

  whyView() {
    const { why } = session.results[this.side];
    const lost = this.replay?.logs?.followed;
    return why ? html("p", { class: "why" }, why, " ", lost ? button("Follow one", () => this.follow(lost), { class: "link" }) : "") : "";
  }

  tell() {
    const result = session.results[this.side];
    this.view.hidden = this.result.hidden = !result;
    if (!result) return;
    const { answer, answered, done, failure, omissions = [] } = result;
    const other = session.results[1 - this.side];
    const [chooser, closer] = this.chooserView();
    const busy = !done || session.contrasts;
    const remarks = omissions.length + (answer?.notes.length ?? 0);
    for (const name of this.names) name.textContent = session.scenario?.variants.length === 1 ? "This run" : work().sides[this.side];
    this.view.setAttribute("aria-label", `Side ${this.side + 1}: ${work().sides[this.side]}`);
    this.view.setAttribute("aria-busy", String(busy));
    for (const view of [this.view, this.result]) view.classList.toggle("stale", !answered || session.contrasts || session.problems.length > 0);
    refill(this.title, chooser, closer, busy ? this.waiting : "");
    refill(this.words, failure ? html("p", { class: "problem" }, failure) : "", ...session.contrasts
      ? ["Looking for the two variants that differ most…"] : answer ? conclusionViews(answer) : []);
    refill(this.notes, this.whyView(), ...omissions.map((text) => html("p", { class: "caveat" }, text)),
      ...answer ? noteViews(answer, this.notes.querySelector("details")?.open) : []);
    this.more.replaceChildren("All measures", remarks === 0 ? "" : html("mark", {}, ` and ${remarks} ${remarks === 1 ? "note" : "notes"}`));
    this.headline.replaceChildren(...answer ? headlineViews(answer, other?.answer) : []);
    this.measures.replaceChildren(...answer ? scorecardViews(answer, other?.answer) : []);
  }
}

function measuresShow() {
  cards.forEach((card) => { card.all.open = true; });
  element("results").scrollIntoView({ block: "center" });
}

/** Scrolls to the moving parts. They have a box of their own only on a phone. */
export function stageShow() {
  element("stage").scrollIntoView({ block: "nearest" });
  document.querySelector(".live")?.scrollIntoView();
}

const cards = [new Card(0), new Card(1)];
const rows = html("div", { class: "rows" });

/** The messages that wait or are in progress, at each step of the slider. Without a flow, only the waiting ones are known.
 * @param {import("../report/report.js").Replay} replay @param {number} end */
function unprocessedOf(replay, end) {
  const { flow } = replay;
  const queues = flow?.stations.filter(({ kind }) => kind === "queue") ?? [];
  let sample = 0;
  return backlogOf({ ...replay, end }).map((waiting, step, { length }) => {
    while (flow && flow.times[sample + 1] <= end * step / (length - 1)) sample++;
    return flow ? queues.reduce((sum, { values }) => sum + values[2 * sample] + values[2 * sample + 1], 0) : waiting;
  });
}

/** All lanes of a side lie on each other. The backlogs of both have one scale.
 * @param {import("../report/report.js").Replay[]} replays @param {number} end */
function trackRows(replays, end) {
  const backlogs = replays.map((replay) => unprocessedOf(replay, end));
  const most = Math.max(0, ...backlogs.flat());
  return replays.flatMap((replay, side) => [html("span", {}, html("b", {}, replay.run)),
    html("div", { class: "track" }, ...waitingView(backlogs[side], most).slice(1),
      ...lanesOf(replay).filter(([kind]) => kind !== "fault").map((lane) => laneView(lane, end)))]);
}

/** The first loss, or else the failover, or else the highest backlog. @param {import("../report/report.js").Replay[]} replays */
function harmTime(replays) {
  const elects = (/** @type {typeof replays[0]} */ replay) => lanesOf(replay).some(([kind]) => kind === "election");
  const harmed = session.results.find(({ why }) => why)?.replay ?? replays.find(elects);
  const fullest = replays.find((replay) => flowPeak(replay) === peak);
  if (harmed || !fullest) return harmed?.start;
  const backlog = unprocessedOf(fullest, fullest.end);
  return Number((fullest.end * backlog.indexOf(Math.max(...backlog)) / (backlog.length - 1)).toFixed(3));
}

/** It waits for the replays of all sides, so that the picture changes once. */
function timelineFill() {
  const replays = session.results.flatMap(({ replay }) => replay ?? []);
  const complete = session.results.every(({ done }) => done) && !session.contrasts;
  const duration = Math.max(...session.scenario?.sides.map((side) => side.duration) ?? [1]);
  const end = Math.max(duration, ...replays.map((replay) => replay.end));
  refill(rows, ...faultRows(replays, end), ...trackRows(replays, end), ...axisView(end));
  if (!complete && replays.length > 0) return;
  peak = Math.max(0, ...replays.map(flowPeak));
  const time = (complete && session.seeksHarm ? harmTime(replays) : undefined) ?? work().time ?? duration / 2;
  session.seeksHarm &&= !complete;
  transport.load(replays, end);
  transport.show(Math.min(time, end));
}

export function stageBegin() {
  const legend = LEGEND.map(([kind, text]) => html("span", {}, html("i", { class: kind }), text));
  element("sides").append(...cards.map(({ view }) => view));
  element("results").append(...cards.map(({ result }) => result));
  element("dock").append(transport.controls, html("div", { class: "timeline" }, rows, transport.over), html("div", { class: "legend" }, ...legend));
  transport.play.addEventListener("click", () => transport.frame && stageShow());
  on(["scenario"], () => {
    transport.stop();
    cards.forEach((card) => card.story.hasChildNodes() && card.follow(undefined));
  });
  on(["scenario", "answer", "replay", "problems"], () => cards.forEach((card) => card.tell()));
  on(["scenario", "replay"], timelineFill);
}
