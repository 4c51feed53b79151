// The reader's work: the text of each scenario with its history, and the results of the present one.
// The text is the only state. Each change sends it to the server, and gets the edited text and new results back.
import { replayOf } from "../report/report.js";
import { ask } from "./server.js";

/**
 * `draft` is typed text that does not load. `stored` is the content of the user's file, or the start of the lesson.
 * `described` is the text for which `description` was written.
 * @typedef {{text: string, sides: string[], draft?: string}} Version
 * @typedef {Version & {past: Version[], future: Version[], stored?: string, time?: number,
 *                      description?: string, described?: string}} Work
 * @typedef {{answer?: import("./server.js").Answer, replay?: import("../report/report.js").Replay, why?: string,
 *            omissions?: string[], failure?: string, answered?: boolean, done?: boolean}} Result
 * @typedef {{text?: string, sides?: string[], edits?: import("./server.js").Edit[], typed?: boolean}} Change
 * @typedef {"scenario" | "answer" | "replay" | "problems"} Topic
 */

const HISTORY_MAX = 100;
const STORAGE = "crashq explore";
export const SHARED = "shared"; // in place of a lesson: the scenario of an address
export const OPENED = "opened"; // or a file that the user chose on the page
export const QUESTION = "question"; // or one of the shipped questions

export const session = {
  /** @type {import("./server.js").Opened} */
  opened: { file: null, text: null, version: "", strikes: [], lessons: [], questions: {}, figures: [] },
  lesson: "", // "": the user's file
  /** @type {Record<string, Work>} */
  works: {},
  /** The last one that loaded. @type {import("./server.js").Scenario | undefined} */
  scenario: undefined,
  /** @type {import("./server.js").Problem[]} */
  problems: [],
  /** By side. A result keeps the parts of the one before it until its own arrive. @type {Result[]} */
  results: [],
  contrasts: false, // the search for the two variants that differ most is running
  seeksHarm: false, // the player goes to the moment of harm when the replays have arrived
};

/** @type {Record<Topic, (() => void)[]>} */
const listeners = { scenario: [], answer: [], replay: [], problems: [] };
let turn = Promise.resolve(true); // a change needs the text that the change before it gives
let running = new AbortController();

/** @param {Topic[]} topics @param {() => void} listener */
export function on(topics, listener) {
  for (const topic of topics) listeners[topic].push(listener);
}

/** @param {Topic} topic */
function tell(topic) {
  for (const listener of listeners[topic]) listener();
}

/** @param {string} id */
export function element(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/** Shows why a click had no effect, until the next click. @param {string} text */
export function notify(text) {
  element("notice").textContent = text;
}

export function work() {
  return session.works[session.lesson];
}

/** Puts another scenario into a tab. Undo brings the previous one back. @param {string} tab @param {string} text */
export function workReplace(tab, text) {
  const before = session.works[tab];
  session.works[tab] = { text, stored: text, sides: [], future: [],
    past: before ? [...before.past, { text: before.draft ?? before.text, sides: before.sides }] : [] };
}

/** Resolves when each change so far has its text. */
export function changesDone() {
  return turn;
}

/** The members that each order about the present scenario has. */
export function order() {
  return { text: work().text, sides: work().sides, lesson: session.lesson };
}

/** Work from another path is ignored, because it belongs to another start of the server.
 * @param {Storage} storage @returns {{lesson: string, works: Record<string, Work>} | undefined} */
function storedIn(storage) {
  const stored = JSON.parse(storage.getItem(STORAGE) ?? "{}");
  return stored.path === location.pathname ? stored : undefined;
}

/** @param {Work | undefined} own */
const newestText = (own) => own?.draft ?? own?.text;

/** Each browser tab has its own copy for reloads. The copy for later visits is shared, so a tab updates only the work that it has
 * changed, and keeps another tab's version for Undo. */
export function store() {
  const { lesson, works } = session;
  const saved = (/** @type {Record<string, Work>} */ all) => JSON.stringify({ path: location.pathname, lesson, works: all });
  try {
    const shared = storedIn(localStorage)?.works ?? {};
    const before = storedIn(sessionStorage)?.works ?? { ...shared };
    for (const [name, own] of Object.entries(works)) {
      const [old, theirs] = [newestText(before[name]), newestText(shared[name])];
      if (theirs !== undefined && theirs !== old && theirs !== newestText(own)) {
        if (newestText(own) === old) continue;
        own.past.push({ text: theirs, sides: [] });
      }
      shared[name] = own;
    }
    sessionStorage.setItem(STORAGE, saved(works));
    localStorage.setItem(STORAGE, saved(shared));
  } catch {
    notify("The browser cannot store this work, so a reload loses it. Download the scenario to keep it.");
  }
}

/** Returns the tab that was open. */
export function restore() {
  try {
    const stored = storedIn(sessionStorage) ?? storedIn(localStorage);
    session.works = stored?.works ?? {};
    return stored?.lesson;
  } catch {
    return undefined;
  }
}

/** @param {import("./server.js").Scenario} scenario @param {boolean} remembers */
function scenarioAccept(scenario, remembers) {
  const own = work();
  const sides = scenario.sides.map(({ name }) => name);
  if (remembers && (scenario.text !== own.text || sides.join() !== own.sides.join())) {
    own.past = [...own.past.slice(1 - HISTORY_MAX), { text: own.text, sides: own.sides }];
    own.future = own.future.filter(({ draft }) => draft !== undefined);
  }
  const description = scenario.description ?? "";
  if (own.described === undefined || (own.description ?? description) !== description) own.described = scenario.text;
  Object.assign(own, { text: scenario.text, sides, description, draft: undefined });
  const results = sides.map((_, side) => ({ ...session.results[side], failure: undefined, answered: false, done: false }));
  Object.assign(session, { scenario, problems: [], results });
  tell("scenario");
  setTimeout(store);
}

/** @param {number} side @param {import("./server.js").Reply} reply */
function resultAccept(side, { answer, picture, failure }) {
  const result = session.results[side];
  if (!result) return;
  if (answer) Object.assign(result, { answer, answered: true, why: undefined });
  if (failure) Object.assign(result, { failure: failure.text, replay: undefined, why: undefined, answered: true });
  if (failure && !answer) result.answer = undefined;
  if (picture) {
    result.replay = picture.film ? replayOf({ ...JSON.parse(picture.film), run: work().sides[side] }) : undefined;
    Object.assign(result, { why: picture.why, omissions: picture.omissions });
  }
  result.done = Boolean(picture || failure);
  tell(result.done ? "replay" : "answer");
}

/** A click that makes the scenario invalid is not applied. Typed text stays in its field.
 * @param {Change} wanted @param {import("./server.js").Reply} reply */
function refusalAccept(wanted, { problems, failure }) {
  if (!wanted.edits && (problems || wanted.typed || !session.scenario)) {
    work().draft = wanted.text ?? work().text;
    session.problems = problems?.list ?? [{ line: 0, text: failure?.text ?? "" }];
    store();
  } else {
    notify(failure?.text ?? `Not changed: ${problems?.list[0].text}.`);
  }
  tell("problems");
}

/** Replaces the first two variants by the two that differ most. Any change ends the search. @param {AbortSignal} signal */
async function contrastShow(signal) {
  /** @type {import("./server.js").Reply} */
  let last = {};
  await ask("contrast", order(), (reply) => { last = reply; }, signal);
  turn = turn.then(async () => {
    const sides = last.contrast?.sides ?? work().sides;
    if (signal.aborted || (sides.join() !== work().sides.join() && work().draft === undefined && await perform({ sides }, false))) return true;
    if (last.failure) notify(`These are the first two variants, and others may differ more. ${last.failure.text}`);
    session.contrasts = false;
    tell("replay");
    return true;
  });
}

/** Each side has a request of its own, so they run at the same time. Resolves to whether the scenario has loaded.
 * @param {Change} wanted @param {boolean} remembers @returns {Promise<boolean>} */
function perform(wanted, remembers) {
  const request = { ...order(), ...wanted };
  const mine = new AbortController();
  const asked = request.sides.length === 1 ? [0] : [0, 1];
  let decided = false;
  return new Promise((resolve) => {
    const run = (/** @type {number} */ side) => ask("run", { ...request, side }, (reply) => {
      if (decided) {
        if (running === mine && (reply.answer || reply.picture || reply.failure)) resultAccept(side, reply);
        return;
      }
      decided = true;
      if (reply.scenario) {
        running.abort();
        running = mine;
        if (reply.scenario.sides.length > asked.length) run(1);
        const { variants } = reply.scenario; // the first one is the scenario itself
        session.contrasts = variants.length > 3 && (request.sides.length === 0 || request.sides.some((name) => !variants.includes(name)));
        scenarioAccept(reply.scenario, remembers);
        if (session.contrasts) contrastShow(mine.signal);
      } else {
        refusalAccept(wanted, reply);
      }
      resolve(Boolean(reply.scenario));
    }, mine.signal);
    asked.forEach(run);
  });
}

export function runsStop() {
  running.abort();
  session.contrasts = false;
  tell("replay");
  session.results.forEach(({ done }, side) =>
    done || resultAccept(side, { failure: { text: "You stopped this run. Change the scenario or reload the page to run it again." } }));
}

/** @param {Change} wanted */
export function change(wanted) {
  return turn = turn.then(() => {
    notify("");
    if (work().draft === undefined || wanted.typed) return perform(wanted, true);
    notify(`Correct the text of the scenario first: ${session.problems[0]?.text}`);
    tell("problems");
    return false;
  });
}

/** Undo and redo. Undo first puts a draft aside, where it stays until a redo. @param {"past" | "future"} from */
export function travel(from) {
  return turn = turn.then(() => {
    const own = work();
    const present = { text: own.text, sides: own.sides };
    if (own.draft !== undefined && session.scenario) {
      if (from === "future") return false;
      own.future.push({ ...present, draft: own.draft });
      notify("Your typed text is put aside. Redo brings it back.");
      return perform(present, false);
    }
    const version = own[from].pop();
    notify("");
    if (!version) return false;
    if (version.draft !== undefined) return perform({ text: version.draft, typed: true }, true);
    own[from === "past" ? "future" : "past"].push(present);
    return perform(version, false);
  });
}

/** Each lesson and the user's file keep their own work. @param {string} lesson */
export function open(lesson) {
  return turn = turn.then(async () => {
    const taught = session.opened.lessons.find(({ name }) => name === lesson);
    const start = taught?.text ?? session.opened.text ?? "";
    running.abort();
    notify("");
    if (!session.works[lesson] || (taught && session.works[lesson].stored !== start)) workReplace(lesson, start); // a new release
    const { draft, time } = session.works[lesson];
    Object.assign(session, { lesson, results: [], contrasts: false, seeksHarm: !taught && time === undefined });
    session.scenario = undefined;
    const loaded = await perform({}, false);
    if (!loaded) tell("scenario"); // removes the results of the previous tab
    return draft === undefined ? loaded : perform({ text: draft, typed: true }, true);
  });
}
