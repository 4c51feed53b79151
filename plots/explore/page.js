// The page of `crashq explore`: its start, the lessons, and undo. Names come from users, so they enter the page only as
// text nodes. The server decides all that concerns brokers and verdicts.
import { html } from "../report/report.js";
import { addressOpen } from "./address.js";
import { ask } from "./server.js";
import { SHARED, change, element, notify, on, open, session, store, travel, work } from "./session.js";
import { settingsBegin } from "./settings.js";
import { button, refill, stageBegin, transport } from "./stage.js";
import { compare, figureShow, studiesBegin } from "./studies.js";

const LEAD_SHARE = 0.1; // of the run, which "Watch it" plays before the first fault

function tabsFill() {
  const { file, lessons } = session.opened;
  const tabs = [...file === null ? [] : [["", file]], ...SHARED in session.works ? [[SHARED, "Shared"]] : [],
    ...lessons.map(({ name, title }, index) => [name, `${index + 1} ${title}`])];
  refill(element("lessons"), ...tabs.map(([name, title]) =>
    button(title, () => open(name), { class: "tab", "aria-current": String(name === session.lesson) })));
  element("undo").setAttribute("aria-disabled", String(work().past.length === 0 && work().draft === undefined));
  element("redo").setAttribute("aria-disabled", String(work().future.length === 0 || work().draft !== undefined));
}

/** @param {import("./server.js").Lesson} lesson */
async function lessonStrike({ name, text }) {
  const own = work();
  const untouched = own.text === text;
  session.seeksHarm = true;
  if (!await change({ edits: [{ action: "lesson", name }] })) return;
  own.answered = untouched ? own.text : undefined;
  store();
  guideFill();
}

function watch() {
  const faults = transport.films.flatMap(({ changes }) => changes.filter(([, kind]) => kind === "fault").map(([at]) => at));
  transport.start(Math.max(0, Math.min(transport.end, ...faults) - LEAD_SHARE * transport.end));
}

/** @param {string} id @param {() => Promise<void>} act */
async function visit(id, act) {
  element(id).scrollIntoView();
  element(id).querySelector("button")?.focus({ preventScroll: true });
  await act();
  if (element(id).contains(document.activeElement)) element(id).scrollIntoView(); // the page has grown
}

/** The answer of a lesson is true of its own scenario, so it shows only for that text. */
function guideFill() {
  const lesson = session.opened.lessons.find(({ name }) => name === session.lesson);
  const struck = session.scenario?.sides.some(({ faults }) => faults.length > 0);
  const answered = lesson && work().answered === work().text;
  const invitation = "click any node, link or client to strike it at the time of the player.";
  element("question").textContent = session.scenario?.name ?? "";
  element("hint").textContent = answered ? lesson.answer
    : struck ? "Drag a fault on the timeline, strike again, or change a setting below. Click a message for its story."
      : `Nothing has failed yet. ${lesson ? `Press the button, or ${invitation}` : `Now ${invitation}`}`;
  element("guide").classList.toggle("answered", Boolean(answered));
  const first = { class: "primary", "data-focus": "first" };
  refill(element("steps"), ...struck
    ? [button("Watch it", watch, first), button("Check 30 seeds", () => visit("seeds", compare)),
      button("Get a figure", () => visit("take", () => figureShow("figure", "timeline")))]
    : [lesson ? button(lesson.click, () => lessonStrike(lesson), { ...first, class: "primary call" }) : html("span", {})]);
}

/** @param {KeyboardEvent} event */
function shortcut(event) {
  if (!(event.ctrlKey || event.metaKey) || event.key.toLowerCase() !== "z" || event.target === element("yaml")) return;
  event.preventDefault();
  travel(event.shiftKey ? "future" : "past");
}

/** @param {import("./server.js").Opened} opened */
function begin(opened) {
  session.opened = opened;
  stageBegin();
  settingsBegin();
  studiesBegin();
  on(["scenario", "problems"], tabsFill);
  on(["scenario"], guideFill);
  element("undo").addEventListener("click", () => travel("past"));
  element("redo").addEventListener("click", () => travel("future"));
  element("notice").addEventListener("click", () => notify(""));
  addEventListener("keydown", shortcut);
  addressOpen();
}

ask("open", {}, ({ opened, failure }) => opened ? begin(opened) : notify(failure?.text ?? ""));
