// The list of shipped questions, with its search box.
import { html } from "../report/report.js";
import { QUESTION, element, open, session, workReplace } from "./session.js";

const dialog = /** @type {HTMLDialogElement} */ (element("questions"));
const search = /** @type {HTMLInputElement} */ (element("search"));

/** @param {import("./server.js").Question} entry */
function questionView({ question, profile, text }) {
  const view = html("button", { type: "button" }, question, html("small", {}, profile));
  view.addEventListener("click", () => {
    dialog.close();
    workReplace(QUESTION, text);
    open(QUESTION);
  });
  return view;
}

/** Each word must occur in the scenario, which includes its answer. Matches in the question itself come first. */
function matchesFill() {
  const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
  const hits = (/** @type {string} */ text) => words.filter((word) => text.toLowerCase().includes(word)).length;
  const all = Object.values(session.opened.questions);
  const matches = all.filter(({ text }) => hits(text) === words.length)
    .sort((a, b) => hits(b.question) - hits(a.question) || a.question.localeCompare(b.question, "en"));
  element("found").textContent = `${matches.length} of ${all.length} questions${matches.length === 0 ? ". Try fewer words." : ""}`;
  element("matches").replaceChildren(...matches.map(questionView));
}

export function questionsBegin() {
  search.addEventListener("input", matchesFill);
  element("ask").addEventListener("click", () => {
    matchesFill();
    dialog.showModal();
  });
}
