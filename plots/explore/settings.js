// The controls, with a column for each side, and the text of the scenario.
import { html } from "../report/report.js";
import { headlineViews } from "./measures.js";
import { change, element, notify, on, session, store, work } from "./session.js";
import { button, refill } from "./stage.js";

/** @typedef {import("./server.js").Control} Control */

const TYPING_MS = 500;
const PROBLEMS_SHOWN = 5;

const field = /** @type {HTMLTextAreaElement} */ (element("yaml"));
const both = /** @type {HTMLInputElement} */ (element("both"));
const outcome = html("tr", { class: "outcome" });
let typing = 0; // the timer until typed text is sent
let unsent = 0; // typed texts without an answer

/** The text before a choice that removed keys, for the choice that goes straight back.
 * @type {{choice: string, before: string, after: string} | undefined} */
let wayBack;

// ---- controls ----

/** @param {string} before @param {string} after */
function keysRemoved(before, after) {
  /** @type {string[][]} */
  const [old, kept] = [before, after].map((text) => text.match(/[\w-]+(?=:\s)/g) ?? []);
  const count = (/** @type {string[]} */ keys, /** @type {string} */ key) => keys.filter((each) => each === key).length;
  return [...new Set(old)].filter((key) => count(old, key) > count(kept, key));
}

/** A variant that is named after its value stays as it is. Its side turns to a variant with the name of the new value.
 * @param {string} variant @param {Control} control @param {string} value */
async function choose(variant, { path, value: old }, value) {
  const before = work().text;
  const choiceOf = (/** @type {string | null} */ chosen) => [variant, both.checked, path, chosen].join();
  if (wayBack?.choice === choiceOf(value) && wayBack.after === before) return change({ text: wayBack.before });
  const sides = [...work().sides];
  const edits = (session.scenario?.sides ?? []).flatMap(({ name, controls }, side) => {
    const own = controls.find((each) => each.path === path)?.value ?? null;
    if (own === null || own === value || (name !== variant && !both.checked)) return [];
    if (name.replace(/-2$/, "") !== own) return [{ action: "set", variant: name, name: path, value }];
    sides[side] = sides.includes(value) ? `${value}-2` : value;
    return session.scenario?.variants.includes(sides[side]) ? []
      : [{ action: "copy", variant: name, value: sides[side] }, { action: "set", variant: sides[side], name: path, value }];
  });
  const removed = await change({ edits, sides }) ? keysRemoved(before, work().text) : [];
  if (removed.length === 0) return;
  wayBack = { choice: choiceOf(old), before, after: work().text };
  notify(`The choice of ${value} removed these keys: ${removed.join(", ")}. Undo brings them back.`);
}

/** @param {Control | undefined} control @param {string} variant */
function controlView(control, variant) {
  if (!control || control.value === null) return html("td", { class: "note" }, "does not apply");
  const { path, value, values, label, entry } = control;
  const list = html("select", { "aria-label": `${label}${entry ? ` of ${entry}` : ""}, ${variant}`, "data-focus": `${path} ${variant}` },
    ...(values.includes(value) ? values : [value, ...values]).map((each) =>
      html("option", each === value ? { value: each, selected: "" } : { value: each }, each || "default")));
  list.addEventListener("change", () => choose(variant, control, list.value));
  return html("td", {}, list, control.real ? html("small", {}, html("code", {}, control.real)) : "");
}

function controlsFill() {
  const sides = session.scenario?.sides ?? [];
  const all = new Map(sides.flatMap(({ controls }) => controls).map((control) => [control.path, control]));
  const applies = (/** @type {Control} */ { path }) =>
    sides.some(({ controls }) => controls.some((control) => control.path === path && control.value !== null));
  const rows = [...all.values()].filter(applies).map(({ label, entry, path, help }) => {
    const own = sides.map(({ controls }) => controls.find((control) => control.path === path));
    const differs = new Set(own.map((control) => control?.value)).size > 1;
    return html("tr", { class: differs ? "differs" : "" },
      html("th", { scope: "row", title: path }, label, entry ? ` of ${entry}` : "", html("small", {}, help)),
      ...own.map((control, side) => controlView(control, sides[side].name)));
  });
  const heads = ["Setting", ...sides.map(({ name }) => name)].map((text) => html("th", { scope: "col" }, text));
  element("both-label").hidden = sides.length < 2;
  refill(element("settings"), html("thead", {}, html("tr", {}, ...heads), outcome), html("tbody", {}, ...rows));
}

/** The player is out of sight here, so the table repeats the main measures. */
function outcomeFill() {
  outcome.replaceChildren(html("th", { scope: "row" }, "Result"), ...session.results.map(({ answer, answered }, side) =>
    html("td", { class: answered ? "" : "stale" }, html("dl", { class: "measures" },
      ...answer ? headlineViews(answer, session.results[1 - side]?.answer) : []))));
}

// ---- the text ----

/** @param {number} line from 1 */
function lineSelect(line) {
  const lines = field.value.split("\n");
  const start = lines.slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0);
  field.focus();
  field.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
}

/** The numbers and the marks lie behind the field, which is as large as its text. */
function linesFill() {
  const lines = field.value.split("\n");
  const wrong = new Set(session.problems.map(({ line }) => line));
  field.rows = lines.length;
  field.style.minWidth = `${Math.max(...lines.map(({ length }) => length)) + 6}ch`;
  element("lines").replaceChildren(...lines.map((_, index) =>
    html("div", { class: wrong.has(index + 1) ? "wrong" : "" }, String(index + 1))));
}

function textFill() {
  const text = work().draft ?? work().text;
  const invalid = session.problems.length > 0;
  const problems = invalid ? session.problems : session.scenario?.notes ?? [];
  if (!typing && !unsent && field.value !== text) field.value = text;
  field.setAttribute("aria-invalid", String(invalid));
  linesFill();
  element("problems").replaceChildren(...problems.slice(0, PROBLEMS_SHOWN).map(({ line, text: message }) =>
    html("p", { class: invalid ? "problem" : "note" },
      line > 0 ? button(`Line ${line}`, () => lineSelect(line), { class: "link" }) : "", line > 0 ? ": " : "", message)),
  problems.length > PROBLEMS_SHOWN ? html("p", { class: "note" }, `And ${problems.length - PROBLEMS_SHOWN} more.`) : "",
  invalid && session.scenario ? html("p", { class: "note" }, "The results shown are from the last version that ran.") : "");
}

async function textSend() {
  clearTimeout(typing);
  typing = 0;
  unsent++;
  await change({ text: field.value, typed: true });
  unsent--;
}

export function settingsBegin() {
  field.addEventListener("input", () => {
    clearTimeout(typing);
    typing = setTimeout(textSend, TYPING_MS);
    linesFill();
  });
  field.addEventListener("blur", () => typing && textSend());
  addEventListener("pagehide", () => {
    if (typing || unsent) work().draft = field.value;
    store();
  });
  on(["scenario", "problems"], controlsFill);
  on(["scenario", "problems"], textFill);
  on(["scenario", "answer", "replay"], outcomeFill);
}
