// Orders to the server, and the lines of its answers. commands/lab/explore/internal.h describes the exchange.
import { workerAsk } from "./workers.js";

/**
 * @typedef {{action: string, name?: string, variant?: string, value?: string, target?: string, peer?: string,
 *            at?: string, length?: string}} Edit
 * @typedef {{text?: string, lesson?: string, sides?: string[], side?: number, edits?: Edit[], subject?: string,
 *            format?: string}} Order
 * @typedef {{name: string, title: string, click: string, text: string}} Lesson
 * @typedef {{question: string, profile: string, text: string}} Question
 * @typedef {{name: string, label: string, targets: string, help: string}} Strike
 * @typedef {{file: string | null, text: string | null, version: string, strikes: Strike[], lessons: Lesson[],
 *            questions: Record<string, Question>, figures: {kind: string, help: string, seeds: boolean}[]}} Opened
 * @typedef {{label: string, entry: string | null, path: string, help: string, value: string | null,
 *            real: string | null, values: string[]}} Control
 * @typedef {{name: string, label: string, moves: boolean, stretches: boolean, at: number | null,
 *            length: number | null}} PlannedFault
 * @typedef {{name: string, command: string, duration: number, controls: Control[], faults: PlannedFault[],
 *            more_faults: number}} Side
 * @typedef {{line: number, text: string}} Problem
 * @typedef {{text: string, name: string, description: string | null, seed: string, check: string | null,
 *            lesson?: {name: string, same_faults: boolean, same: boolean}, notes: Problem[], variants: string[], sides: Side[]}} Scenario
 * @typedef {{verdict: string | null, tone: string | null, reasons: string[], statements: string[], notes: string[],
 *            details: string[]}} Conclusion
 * @typedef {{key: string, label: string, help: string, words: string, value: number | null, shown: boolean,
 *            more_is_better: boolean}} Score
 * @typedef {Conclusion & {fingerprint: string, scorecard: Score[]}} Answer
 * @typedef {{caption: string, aligns: string, rows: {marked: boolean, cells: string[]}[], diagram?: string,
 *            narrow_diagram?: string}} Table
 * @typedef {{name: string, base64: string}} Download
 * @typedef {{opened?: Opened, scenario?: Scenario, problems?: {list: Problem[]}, answer?: Answer,
 *            picture?: {film?: string, why?: string, omissions: string[]}, story?: {tables: Table[]},
 *            contrast?: {sides: string[]},
 *            progress?: {done: number, whole: number, text: string},
 *            comparison?: Conclusion & {tables: Table[], command: string},
 *            found?: {text: string, seed?: string, faults?: string | null}, file?: Download, saved?: {text: string},
 *            failure?: {text: string}}} Reply
 */

/** Whether this is the browser version, which has no server. */
export const STANDALONE = "standalone" in document.documentElement.dataset;

/** A worker that is killed can leave half a line. @param {string} line @returns {Reply} */
function replyOf(line) {
  try {
    return JSON.parse(line);
  } catch {
    return {};
  }
}

/** @param {Response} response */
async function refusalOf(response) {
  return response.status === 413 ? "This scenario is too long for a page. Use 'crashq run'." : response.text();
}

/** Calls `receive` for each line. It never throws: a lost server is a failure like any other, and an abort is silent.
 * @param {string} task @param {Order} order @param {(reply: Reply) => void} receive @param {AbortSignal} [signal] */
export async function ask(task, order, receive, signal) {
  if (STANDALONE) {
    return workerAsk(task, JSON.stringify(order), (line) => receive(replyOf(line)), signal).catch((error) =>
      receive({ failure: { text: `The simulator failed in this browser (${error.message}). Reload the page, or use 'crashq run'.` } }));
  }
  const lost = { failure: { text: "crashq does not answer. Is 'crashq explore' still running in its terminal?" } };
  const response = await fetch(task, { method: "POST", body: JSON.stringify(order), signal }).catch(() => undefined);
  const reader = response?.ok ? response.body?.pipeThrough(new TextDecoderStream()).getReader() : undefined;
  let rest = "";
  for (;;) {
    const chunk = await reader?.read().catch(() => undefined);
    if (signal?.aborted || chunk?.done) return;
    if (!chunk) return receive(response && !response.ok ? { failure: { text: await refusalOf(response) } } : lost);
    const lines = (rest + chunk.value).split("\n");
    rest = lines.pop() ?? "";
    lines.map(replyOf).forEach(receive);
  }
}
