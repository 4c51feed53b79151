// Strikes on the picture of the cluster, and the faults as bars on the timeline.
import { faultMarks, html, laneView, percent, seconds } from "../report/report.js";
import { change, element, session } from "./session.js";

/**
 * @typedef {import("../report/report.js").Replay} Replay
 * @typedef {import("./server.js").PlannedFault} PlannedFault
 * @typedef {{at: number, length: number}} Span
 */

const LENGTH_MIN = 0.001;
const DRAG_PIXELS = 3;

/** @param {number} time */
const durationText = (time) => `${Number(time.toFixed(6))}s`;

/** Faults begin during the load. */
const latest = () => Math.min(...session.scenario?.sides.map(({ duration }) => duration) ?? [0]) - LENGTH_MIN;

// ---- strikes ----

/** @param {Replay} replay @param {Element} part */
function aimOf(replay, part) {
  const aim = part.getAttribute("data-actors") ?? "";
  if (/^\D/.test(aim)) return { target: aim, peer: undefined, kind: aim.split(" ")[0], title: aim };
  const ends = aim.split(" ").map(Number).map((actor) => { // a box of several clients stands for its first one
    const client = replay.clients.find((each) => each.actor === actor);
    const kind = !client ? "node" : client.consumes ? "consumer" : "producer";
    return { kind, name: client?.name ?? replay.nodes[actor], target: client ? `${kind} ${client.name}` : replay.nodes[actor] };
  });
  const [{ target, kind, name }, peer] = ends;
  return { target, peer: peer?.target, kind: peer ? "link" : kind, title: peer ? `the link ${name} ↔ ${peer.name}` : name };
}

/** Makes a button of each zone, node, client, link, group and dependency. @param {Element} view @param {Replay} replay */
export function aimable(view, replay) {
  view.setAttribute("role", "group");
  for (const part of view.querySelectorAll("[data-actors]")) {
    part.setAttribute("role", "button");
    part.setAttribute("tabindex", "0");
    const role = part.querySelector(".role");
    if (!part.querySelector(".name")?.textContent?.includes("…")) part.querySelector("title")?.remove();
    role?.before(" ");
    const { kind, title } = aimOf(replay, part);
    const words = part.matches(".station") ? [kind, part.textContent] : [title, role?.textContent];
    part.setAttribute("aria-label", `Inject a fault into ${words.join(" ")}`.trim());
  }
  return view;
}

/** @param {Replay} replay @param {Element} part @param {import("../report/report.js").Transport} transport */
export function menuOpen(replay, part, transport) {
  const menu = /** @type {HTMLDialogElement} */ (element("menu"));
  const { target, peer, kind, title } = aimOf(replay, part);
  const at = Number(Math.max(0, Math.min(transport.now, latest())).toFixed(6));
  const choices = session.opened.strikes.filter(({ targets }) => targets.split(" ").includes(kind)).map((strike) => {
    const button = html("button", { type: "button" }, html("b", {}, strike.label), html("small", {}, strike.help));
    button.addEventListener("click", () => {
      menu.close();
      transport.pause(at);
      change({ edits: [{ action: "strike", name: strike.name, target, peer, at: durationText(at) }] });
    });
    return button;
  });
  menu.replaceChildren(html("div", {}, html("p", { id: "menu-title" }, `Inject a fault into ${title} at ${seconds(at)}`), ...choices));
  menu.showModal();
  const { right, top } = part.getBoundingClientRect();
  const within = (/** @type {number} */ wish, /** @type {number} */ room) => `${Math.max(8, Math.min(wish, room - 8))}px`;
  menu.style.left = within(right + 8, document.documentElement.clientWidth - menu.offsetWidth);
  menu.style.top = within(top, innerHeight - menu.offsetHeight);
}

// ---- bars ----

/** The span after a move or a stretch, on a grid of at least a hundred steps.
 * @param {Span} span @param {boolean} stretches @param {number} by @param {number} end */
function shifted({ at, length }, stretches, by, end) {
  const step = 10 ** Math.floor(Math.log10(end / 100));
  const snapped = (/** @type {number} */ time) => Math.round(time / step) * step;
  return stretches ? { at, length: Math.max(step, snapped(length + by)) }
    : { at: Math.max(0, Math.min(snapped(at + by), latest())), length };
}

/** @param {PlannedFault} fault @param {Span} first @param {number} end */
function barView(fault, first, end) {
  const { name, label } = fault;
  const grip = html("span", { class: "grip" });
  const words = html("span", {});
  const bar = html("div", { class: "bar", role: "slider", tabindex: 0, "aria-label": `Fault ${label}`,
    "aria-valuemin": 0, "aria-valuemax": end, "data-focus": `fault ${name}`,
    title: "Drag it, or its right edge. Keys: arrows move, Shift and arrows stretch, Delete removes." },
  words, fault.stretches ? grip : "");
  let span = first;
  /** @type {{x: number, stretches: boolean, from: Span} | undefined} */
  let drag;

  /** @param {Span} shown */
  function place(shown) {
    span = shown;
    words.textContent = `at ${Number(span.at.toFixed(3))} s${span.length > 0 ? ` for ${Number(span.length.toFixed(3))} s` : ""}`;
    bar.style.cssText = `left: ${percent(span.at, end)}; width: ${percent(Math.min(span.length, end - span.at), end)}`;
    bar.setAttribute("aria-valuenow", String(span.at));
    bar.setAttribute("aria-valuetext", words.textContent);
  }

  /** @param {boolean} stretches */
  async function commit(stretches) {
    const times = stretches ? { length: durationText(span.length) } : { at: durationText(span.at) };
    if (!await change({ edits: [{ action: "move", name, ...times }] })) place(first);
  }

  bar.addEventListener("pointerdown", (event) => {
    drag = { x: event.clientX, stretches: event.target === grip, from: span };
    bar.setPointerCapture(event.pointerId);
  });
  bar.addEventListener("pointermove", ({ clientX }) => {
    if (!drag || (span === drag.from && Math.abs(clientX - drag.x) < DRAG_PIXELS)) return;
    place(shifted(drag.from, drag.stretches, (clientX - drag.x) * end / (bar.parentElement?.clientWidth ?? 1), end));
  });
  bar.addEventListener("lostpointercapture", () => {
    if (drag && span !== drag.from) commit(drag.stretches);
    drag = undefined;
  });
  bar.addEventListener("keydown", (event) => {
    const direction = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (event.key === "Delete" || event.key === "Backspace") change({ edits: [{ action: "delete", name }] });
    if (!direction || (event.shiftKey && !fault.stretches)) return;
    event.preventDefault();
    place(shifted(span, event.shiftKey, direction * end / 50, end));
    commit(event.shiftKey);
  });
  place(first);
  return bar;
}

/** A fault that strikes once is a bar. The run decides the times of the others, which can only be deleted.
 * @param {PlannedFault} fault @param {Replay[]} replays @param {number} end */
function faultRow(fault, replays, end) {
  const own = (/** @type {string} */ name) => name === fault.name || (!fault.moves && name.startsWith(fault.name));
  const seen = replays.map((replay) => [...faultMarks({ ...replay, changes: replay.changes.filter(([, kind, subject]) =>
    kind === "fault" && own(replay.faults[subject].name)) }).values()].flat()).find(({ length }) => length > 0) ?? [];
  const at = fault.at ?? (fault.moves ? seen[0]?.from : undefined);
  const remove = html("button", { type: "button", "aria-label": `Delete ${fault.label}`, title: "Delete" }, "×");
  remove.addEventListener("click", () => change({ edits: [{ action: "delete", name: fault.name }] }));
  const lane = at === undefined ? laneView(["fault", fault.label, seen], end)
    : html("div", { class: "rail" }, barView(fault, { at, length: fault.length ?? (seen[0]?.to ?? end) - at }, end));
  return [html("span", { class: "planned", title: `${fault.name}: ${fault.label}` }, remove, html("span", {}, fault.label)), lane];
}

/** The faults of both sides. Those that they share appear once, and the others name their side.
 * @param {Replay[]} replays @param {number} end */
export function faultRows(replays, end) {
  const sides = session.scenario?.sides ?? [];
  const rows = sides.flatMap(({ name, faults }, side) => faults.flatMap((fault) => {
    const shared = sides.every((each) => each.faults.some((other) => JSON.stringify(other) === JSON.stringify(fault)));
    if (shared) return side === 0 ? faultRow(fault, replays, end) : [];
    return faultRow({ ...fault, label: `${name}: ${fault.label}` }, replays.filter(({ run }) => run === name), end);
  }));
  const more = Math.max(0, ...sides.map((side) => side.more_faults));
  const rest = more === 0 ? [] : [html("span", {}, `${more} more`), html("div", { class: "rail empty" }, "These faults are only in the text.")];
  return rows.length > 0 ? [...rows, ...rest]
    : [html("span", {}, "faults"), html("div", { class: "rail empty" }, "None yet. Click a node, a link or a client.")];
}
