// The scorecard of a side, marked where it differs from the other side, and the three measures that come first.
import { html } from "../report/report.js";

/** @typedef {import("./server.js").Answer} Answer */

const NOTABLE = 0.05; // a smaller share is no difference worth a mark
/** Lost messages leave less work, so they improve these rows. */
const FLATTERED = /^(backlog|unfinished|delivery_|end_to_end_|success_|frames_|cross_zone_)/;
/** What became of the messages, availability, and latency. */
const HEADLINES = [["lost", "dropped", "failed_publishes", "unfinished", "duplicated"], ["on_time", "publish_outage", "delivery_outage"],
  ["end_to_end_p99", "confirm_median", "confirm_p99"]];

/** The rows that either side shows. A bound is not ranked, and neither is a lead that losses can explain.
 * @param {Answer} answer @param {Answer | undefined} other */
function rowsOf(answer, other) {
  const lost = (/** @type {Answer | undefined} */ side) => side?.scorecard.find(({ key }) => key === "lost")?.value ?? 0;
  return answer.scorecard.flatMap((score, index) => {
    const theirs = other?.scorecard[index];
    const [own, their] = [score, theirs].map((each) => each?.value ?? NaN).map((value) => score.key === "on_time" ? 1 - value : value);
    const worse = score.more_is_better && score.key !== "on_time" ? own < their : own > their;
    const biased = Boolean(other) && FLATTERED.test(score.key) && lost(answer) !== lost(other);
    const flattered = biased && worse === lost(other) > lost(answer);
    const differs = theirs?.words !== score.words && Math.abs(own - their) >= NOTABLE * Math.max(own, their) && !flattered;
    return score.shown || theirs?.shown ? { ...score, biased, mark: !differs ? "" : worse ? "differs worse" : "differs" } : [];
  });
}

/** @param {ReturnType<typeof rowsOf>[0]} row */
function rowView({ label, help, words, mark }) {
  return html("div", { class: mark, title: `For the whole run: ${help}` }, html("dt", {}, label), html("dd", {}, words));
}

/** @param {Answer} answer @param {Answer | undefined} other */
export function scorecardViews(answer, other) {
  return rowsOf(answer, other).map(rowView);
}

/** Of each kind, the first row that shows a loss or a difference, or else the first that compares fairly.
 * @param {Answer} answer @param {Answer | undefined} other */
export function headlineViews(answer, other) {
  const rows = rowsOf(answer, other);
  /** @type {Record<string, string>} */
  const labels = { lost: "lost in the whole run", on_time: `on time, within ${rows.find(({ key }) => key === "deadline")?.words}` };
  return HEADLINES.flatMap((keys) => {
    const own = keys.flatMap((wanted) => rows.filter(({ key }) => key === wanted));
    const row = own.find(({ mark, key, value }) => mark || (key === "lost" && value)) ?? own.find(({ biased }) => !biased);
    return row ? rowView({ ...row, label: labels[row.key] ?? row.label }) : [];
  });
}
