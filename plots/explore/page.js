// The page of `crashq explore`: its start, the lessons, and undo. Names come from users, so they enter the page only as
// text nodes. The server decides all that concerns brokers and verdicts.
import { html } from "../report/report.js";
import { addressOpen } from "./address.js";
import { questionsBegin } from "./questions.js";
import { STANDALONE, ask } from "./server.js";
import { OPENED, QUESTION, SHARED, change, element, notify, on, open, session, travel, work, workReplace } from "./session.js";
import { settingsBegin } from "./settings.js";
import { button, refill, stageBegin, stageShow, transport } from "./stage.js";
import { compare, figureShow, studiesBegin } from "./studies.js";

const FILE_BYTES_MAX = 2 ** 18; // as in command_explore.c
const LEAD_SHARE = 0.1; // of the run, which "Watch it" plays before the first fault

function tabsFill() {
  const { file, lessons } = session.opened;
  const others = [[SHARED, "Shared"], [OPENED, "Your file"], [QUESTION, "Question"]].filter(([name]) => name in session.works);
  const tabs = [...file === null ? [] : [["", file]], ...others,
    ...lessons.map(({ name, title }, index) => [name, `${index + 1} ${title}`])];
  refill(element("lessons"), ...tabs.map(([name, title]) =>
    button(title, () => open(name), { class: "tab", "aria-current": String(name === session.lesson) })));
  const current = element("lessons").querySelector("[aria-current=true]");
  if (current instanceof HTMLElement) element("lessons").scrollLeft = current.offsetLeft + current.offsetWidth - element("lessons").clientWidth;
  element("undo").setAttribute("aria-disabled", String(work().past.length === 0 && work().draft === undefined));
  element("redo").setAttribute("aria-disabled", String(work().future.length === 0 || work().draft !== undefined));
}

/** @param {import("./server.js").Lesson} lesson */
async function lessonStrike({ name }) {
  session.seeksHarm = true;
  await change({ edits: [{ action: "lesson", name }] });
}

function watch() {
  const faults = transport.replays.flatMap(({ changes }) => changes.filter(([, kind]) => kind === "fault").map(([at]) => at));
  stageShow();
  transport.start(Math.max(0, (faults.length > 0 ? Math.min(...faults) : 0) - LEAD_SHARE * transport.end));
}

/** @param {string} id @param {() => Promise<void>} act */
async function visit(id, act) {
  element(id).scrollIntoView();
  element(id).querySelector("button")?.focus({ preventScroll: true });
  await act();
  if (element(id).contains(document.activeElement)) element(id).scrollIntoView(); // the page has grown
}

/** Text between backticks is code. @param {string} text */
function proseViews(text) {
  return text.trim().replace(/(\d) (?=[mµn]?s\b)/g, "$1\u00a0").split(/`([^`]+)`/).map((part, index) => index % 2 ? html("code", {}, part) : part);
}

/** @param {import("./server.js").Lesson | undefined} lesson */
function invitationText(lesson) {
  const invitation = "click any node, link or client to inject a fault at the current playback time.";
  if (!session.scenario) return "This scenario cannot be run. The reason is shown above its text.";
  if (session.scenario.sides.every(({ faults }) => faults.length === 0)) {
    return `There are no faults yet. ${lesson ? `Press the button, or ${invitation}` : `Now ${invitation}`}`;
  }
  return lesson ? "These are the results of your own faults. For the lesson's fault and its answer, press the button."
    : "Drag a fault on the timeline, inject another, or change a setting below. Click a message to trace it.";
}

/** The answer of a lesson is about its own fault, so it is withheld for any other, also in a shared link. */
function guideFill() {
  const { text, description, described } = work();
  const match = session.scenario?.lesson;
  const waiting = session.opened.lessons.find(({ name }) => name === match?.name && !match.same_faults);
  const answered = session.scenario && description && !waiting;
  const unchanged = match ? match.same : described === text;
  element("question").textContent = session.scenario?.name ?? "";
  element("hint").replaceChildren(...answered
    ? [unchanged ? "" : html("mark", {}, "The scenario has changed since this was written:"), " ", ...proseViews(description)]
    : [invitationText(waiting)]);
  element("check").hidden = !session.scenario?.check;
  element("check").textContent = "This page shows one simulated run, and cannot run the model checker. " +
    `To check every order of events, download the scenario, and run: ${session.scenario?.check}`;
  element("guide").classList.toggle("answered", Boolean(answered));
  element("steps").hidden = !session.scenario;
  const first = { class: "primary", "data-focus": "first" };
  const hasFaults = session.scenario?.sides.some(({ faults }) => faults.length > 0);
  const lead = waiting ? button(waiting.click, () => lessonStrike(waiting), { ...first, class: hasFaults ? "primary" : "primary call" })
    : button("Watch it", watch, first);
  refill(element("steps"), lead, ...waiting && !hasFaults ? []
    : [button("Check 30 seeds", () => visit("seeds", compare)),
      button("Settings", () => element("change").scrollIntoView()),
      button("Get a plot", () => visit("take", () => figureShow("figure", "timeline")))]);
}

/** Windows tools often save UTF-16, with a byte order mark. @param {Uint8Array} bytes */
function fileDecoded(bytes) {
  return new TextDecoder({ 0xff: "utf-16le", 0xfe: "utf-16be" }[bytes[0]] ?? "utf-8").decode(bytes);
}

async function fileOpen() {
  const chooser = /** @type {HTMLInputElement} */ (element("chooser"));
  const file = chooser.files?.[0];
  if (!file) return;
  const bytes = file.size <= FILE_BYTES_MAX ? await file.arrayBuffer() : undefined;
  chooser.value = ""; // so that the same file can be chosen again
  if (!bytes) return notify(`${file.name} is too large for this page. Use 'crashq run'.`);
  workReplace(OPENED, fileDecoded(new Uint8Array(bytes)).replace(/\r\n?/g, "\n"));
  if (!await open(OPENED)) element("problems").scrollIntoView({ block: "center" });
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
  questionsBegin();
  element("version").textContent = opened.version;
  on(["scenario", "problems"], tabsFill);
  on(["scenario"], guideFill);
  element("licences").hidden = !STANDALONE;
  element("open").removeAttribute("disabled");
  element("open").addEventListener("click", () => element("chooser").click());
  element("chooser").addEventListener("change", fileOpen);
  element("undo").addEventListener("click", () => travel("past"));
  element("redo").addEventListener("click", () => travel("future"));
  element("notice").addEventListener("click", () => notify(""));
  for (const dialog of document.querySelectorAll("dialog")) { // a click outside it
    dialog.addEventListener("click", ({ target }) => target === dialog && dialog.close());
  }
  addEventListener("keydown", shortcut);
  addressOpen();
}

ask("open", {}, ({ opened, failure }) => opened ? begin(opened) : notify(failure?.text ?? ""));
