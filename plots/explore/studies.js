// The work that takes longer than a run: many seeds, a hunt, figures and files.
import { copyButton, html } from "../report/report.js";
import { fragment } from "./address.js";
import { STANDALONE, ask } from "./server.js";
import { change, changesDone, element, notify, on, order, session, store, work } from "./session.js";
import { button, conclusionViews, noteViews, refill } from "./stage.js";

/** @typedef {import("./server.js").Reply} Reply */

/** The task that each box shows. @type {Map<string, AbortController>} */
const tasks = new Map();

/** @param {string} box */
function boxClear(box) {
  tasks.get(box)?.abort();
  element(box).replaceChildren();
}

/** Shows progress with a way to cancel, and then a failure or nothing. Resolves to the last line, or {} if cancelled.
 * @param {string} box @param {string} task @param {import("./server.js").Order} more @param {string} doing */
async function boxAsk(box, task, more, doing) {
  const mine = new AbortController();
  const [bar, words] = [html("progress", { "aria-label": doing }), html("span", {}, `${doing}…`)];
  /** @type {Reply} */
  let last = {};
  await changesDone(); // the click may have ended the typing
  boxClear(box);
  tasks.set(box, mine);
  element(box).append(html("div", { class: "row" }, bar, words, button("Cancel", () => boxClear(box))));
  await ask(task, { ...order(), ...more }, (reply) => {
    last = reply;
    if (!reply.progress) return;
    Object.assign(bar, { max: reply.progress.whole, value: reply.progress.done });
    words.textContent = reply.progress.text;
  }, mine.signal);
  if (mine.signal.aborted) return {};
  element(box).replaceChildren(last.failure ? html("p", { class: "problem" }, last.failure.text) : "");
  return last;
}

/** It contains the whole scenario, so only its start is in view. @param {string} command */
function commandViews(command) {
  const view = html("pre", { class: "command", tabindex: 0 }, html("code", {}, command));
  return [view, copyButton(view)];
}

// ---- many seeds ----

/** The second line of a cell is its interval. @param {import("./server.js").Table} table */
function tableView({ caption, aligns, rows }) {
  const [head, ...body] = rows.map(({ marked, cells }, row) => html("tr", { class: marked ? "harm" : "" },
    ...cells.map((cell, column) => {
      const [value, ...remarks] = cell.split("\n");
      return html(row === 0 && value ? "th" : "td", { class: aligns[column] === "n" ? "n" : "t" }, value,
        ...remarks.map((remark) => html("small", {}, remark)));
    })));
  return html("div", { class: "table" }, html("p", { class: "caption" }, caption),
    html("div", { class: "scroll", tabindex: 0, role: "group", "aria-label": caption || "Scorecard" },
      html("table", {}, html("thead", {}, head), html("tbody", {}, ...body))));
}

export async function compare() {
  const { comparison } = await boxAsk("study", "compare", {}, "Running the seeds");
  if (!comparison) return;
  const picture = html("div", { id: "study-figure" });
  element("study").append(html("div", { class: "columns" },
    html("div", {}, html("div", { class: "conclusion" }, ...conclusionViews(comparison), ...noteViews(comparison)),
    picture, ...commandViews(comparison.command)),
    html("div", {}, ...comparison.tables.map(tableView))));
  await figureShow("study-figure", work().sides.length > 1 ? "tradeoff" : "seeds");
}

async function hunt() {
  const { found } = await boxAsk("study", "hunt", {}, "Hunting");
  if (!found) return;
  const values = Object.entries({ seed: found.seed, faults: found.faults });
  const edits = values.flatMap(([name, value]) => value ? [{ action: "set", name, value }] : []);
  session.seeksHarm = edits.length > 0;
  if (edits.length > 0 && !await change({ edits })) return;
  element("study").append(html("p", {}, html("b", {}, found.text), " ",
    edits.length > 0 ? html("a", { href: "#guide" }, "Go to the player") : ""));
}

// ---- figures and files ----

/** @param {import("./server.js").Download | undefined} file */
function fileOffer(file) {
  if (file) bytesOffer(file.name, Uint8Array.from(atob(file.base64), (letter) => letter.charCodeAt(0)));
}

/** @param {string} name @param {BlobPart} bytes */
function bytesOffer(name, bytes) {
  const href = URL.createObjectURL(new Blob([bytes], { type: "application/octet-stream" }));
  html("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
}

function typedOffer() {
  bytesOffer(session.scenario ? "typed.yaml" : "scenario.yaml", work().draft ?? work().text);
}

/** A figure is an image, so its texts cannot reach the page. @param {string} box @param {string} kind */
export async function figureShow(box, kind) {
  const help = session.opened.figures.find((figure) => figure.kind === kind)?.help ?? kind;
  if (box === "figure") kindsFill(kind);
  const { file } = await boxAsk(box, "figure", { subject: kind, format: "svg" }, "Drawing");
  if (!file) return;
  const pdf = async () => fileOffer((await boxAsk(`${box}-pdf`, "figure", { subject: kind, format: "pdf" }, "Drawing")).file);
  element(box).append(html("figure", { class: kind },
    html("img", { src: `data:image/svg+xml;base64,${file.base64}`, alt: `Chart: ${help}` }),
    html("figcaption", {}, `${help[0].toUpperCase()}${help.slice(1)}.`)),
  html("div", { class: "row" }, button("Download SVG", () => fileOffer(file), { class: "primary" }),
    STANDALONE ? "" : button("Download PDF", pdf)),
  html("div", { id: `${box}-pdf` }));
}

/** @param {string} chosen */
function kindsFill(chosen) {
  refill(element("kinds"), ...session.opened.figures.map(({ kind, help, seeds }) =>
    button(kind, () => figureShow("figure", kind),
      { class: "chip", title: `${help}${seeds ? " (30 seeds)" : ""}`, "aria-pressed": String(kind === chosen) })));
}

async function save() {
  const own = work();
  if (!confirm(`Replace ${session.opened.file} on your disk with the scenario of this page?`)) return;
  const { saved } = await boxAsk("files", "save", { subject: own.stored }, "Saving");
  if (!saved) return;
  own.stored = saved.text;
  store();
  element("files").append(html("p", {}, `${session.opened.file} is saved.`));
}

/** The URL of a local server contains its secret token, so that page offers a command instead. */
async function share() {
  await changesDone();
  if (!session.scenario) return notify("Only a scenario that loads can be shared. Correct its text first.");
  const [kind, text] = STANDALONE ? ["link", new URL(fragment(), location.href).href] : ["command", `crashq explore '${fragment()}'`];
  const copied = await navigator.clipboard?.writeText(text).then(() => true, () => false); // plain HTTP has no clipboard
  element("shared").replaceChildren(
    html("p", {}, `This ${kind} opens the same scenario, description and moment on any machine.${copied ? " It is on your clipboard." : ""}`),
    html("pre", { tabindex: 0 }, html("code", {}, text)));
  /** @type {HTMLDialogElement} */ (element("sharing")).showModal();
}

function commandsFill() {
  element("commands").replaceChildren(...(session.scenario?.sides ?? []).flatMap(({ command }, side) => {
    const { answer, answered } = session.results[side];
    return [...commandViews(command), html("p", { class: "note" }, `Seed ${session.scenario?.seed}`,
      ...answer && answered ? [", fingerprint ", html("code", { class: "fingerprint" }, answer.fingerprint)] : [])];
  }));
}

export function studiesBegin() {
  element("compare").addEventListener("click", compare);
  element("hunt").addEventListener("click", hunt);
  element("share").addEventListener("click", share);
  element("save").addEventListener("click", save);
  for (const task of ["download", "report", "csv"]) {
    element(task).addEventListener("click", async () => task === "download" && !session.scenario ? typedOffer()
      : fileOffer((await boxAsk("files", task, {}, "Writing")).file));
  }
  element("typed").addEventListener("click", typedOffer);
  on(["scenario", "problems"], () => { element("outdated").hidden = work().draft === undefined || !session.scenario; });
  element("save").textContent = `Save to ${session.opened.file}…`;
  on(["scenario"], () => { // they were about another scenario
    for (const task of tasks.values()) task.abort();
    ["study", "figure", "files"].forEach(boxClear);
    element("figure").append(html("p", { class: "note" }, "Choose a plot to preview and download it."));
    element("save").hidden = session.lesson !== "";
    kindsFill("");
  });
  on(["scenario", "answer", "replay"], commandsFill);
}
