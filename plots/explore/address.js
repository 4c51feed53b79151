// Keeps the picture in the address of the page, and opens the picture of an address. The part after '#' has no sign that
// a shell would change: scenario=BASE64URL/sides=passive,active/at=5.2/seed=1. Later releases must still read it.
// "/edited" before the seed says that the scenario has changed since its description was written.
import { SHARED, change, notify, on, open, restore, session, work, workReplace } from "./session.js";
import { transport } from "./stage.js";

const UPDATE_MS = 500; // browsers limit how often an address can change

/** @param {string} text */
function encoded(text) {
  const bytes = Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte));
  return btoa(bytes.join("")).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
}

/** @param {string} code */
function decoded(code) {
  const bytes = Uint8Array.from(atob(code.replace(/-/g, "+").replace(/_/g, "/")), (letter) => letter.charCodeAt(0));
  return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
}

/** The seed comes last, so that an address that lost its end is not taken for a shorter scenario. */
export function fragment() {
  const { text, sides, time, description, described } = work();
  const edited = description && described !== text ? "/edited" : "";
  return `#scenario=${encoded(text)}/sides=${sides.join()}/at=${time ?? ""}${edited}/seed=${session.scenario?.seed}`;
}

const hasScenario = () => location.hash.startsWith("#scenario=");

function addressRead() {
  const [, code, sides, at, edited, seed] =
    location.hash.match(/^#scenario=([\w-]+)\/sides=([\w,-]+)\/at=([\d.e-]*)(\/edited)?\/seed=(\d+)$/) ?? [];
  try {
    return { text: decoded(code), sides: sides.split(","), time: parseFloat(at) >= 0 ? parseFloat(at) : undefined, edited, seed };
  } catch {
    return undefined;
  }
}

let written = "";

function addressWrite() {
  if (!session.scenario || (hasScenario() && written === fragment())) return;
  written = fragment();
  history.replaceState(null, "", written);
}

/** After a reload, the address has the reader's own work. Any other scenario gets a tab of its own. */
export async function addressOpen() {
  const wanted = addressRead();
  const damaged = hasScenario() && !wanted;
  const { file, lessons } = session.opened;
  let lesson = restore() ?? (file === null ? lessons[0].name : "");
  if (wanted && wanted.text !== session.works[lesson]?.text) {
    lesson = SHARED;
    workReplace(SHARED, wanted.text);
    if (wanted.edited) session.works[SHARED].described = "";
  }
  if (wanted) Object.assign(session.works[lesson], { sides: wanted.sides, time: wanted.time });
  on(["scenario"], () => session.scenario ? addressWrite() : history.replaceState(null, "", location.pathname));
  setInterval(() => transport.frame || addressWrite(), UPDATE_MS);
  addEventListener("hashchange", () => hasScenario() ? location.hash === written || location.reload() : addressWrite());
  const loaded = await open(lesson);
  if (loaded && wanted && wanted.seed !== session.scenario?.seed) {
    await change({ edits: [{ action: "set", name: "seed", value: wanted.seed }] });
  }
  if (damaged) notify("The address is incomplete, so this is not its scenario. Copy all of it.");
  else if (!session.scenario && session.problems.length > 0) notify(`The scenario does not load: ${session.problems[0].text}`);
}
