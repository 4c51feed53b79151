// The time slider of `crashq report`, which copies this file into each page. analysis/report/film.h describes the data.
// Names come from users, so they enter the page only as text nodes.

/**
 * @typedef {[time: number, kind: string, subject: number, detail: number, value: number]} Change
 * @typedef {{text: string, word: string, actor: number, peer: number, cuts: boolean, one_way: boolean}} Fault
 * @typedef {{name: string, leader: string}} Queue
 * @typedef {{end: number, start: number, nodes: string[], queues: Queue[], faults: Fault[], changes: Change[],
 *            events: [time: number, text: string][]}} Film
 * @typedef {{down: Set<number>, faults: Set<number>, leaders: Set<number>[], ready: number[], held: number[]}} State
 */

const STEPS = 1000;
const LIST_MAX = 12;
const EVENTS_SHOWN = 4;

/**
 * @template {Element} T
 * @param {T} element
 * @param {Record<string, string | number>} attributes
 * @param {(Node | string)[]} children
 */
function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children);
  return element;
}

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Record<string, string | number>} attributes
 * @param {(Node | string)[]} children
 */
function html(tag, attributes, ...children) {
  return filled(document.createElement(tag), attributes, children);
}

/**
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 * @param {(Node | string)[]} children
 */
function svg(tag, attributes, ...children) {
  return filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

/** @param {number} time */
function seconds(time) {
  return `${time.toFixed(6).replace(/000$/, "")} s`;
}

/** @param {Set<number>} set @param {number} member @param {number} present */
function toggle(set, member, present) {
  if (present) set.add(member);
  else set.delete(member);
}

/** @param {Film} film @param {number} time */
function stateAt(film, time) {
  /** @type {State} */
  const state = { down: new Set(), faults: new Set(), leaders: film.queues.map(() => new Set()), ready: [], held: [] };
  for (const [at, kind, subject, detail, value] of film.changes) {
    if (at > time) break;
    if (kind === "down") {
      toggle(state.down, subject, value);
      if (value) state.leaders.forEach((nodes) => nodes.delete(subject));
    } else if (kind === "leads") {
      toggle(state.leaders[subject], detail, value);
    } else if (kind === "fault") {
      toggle(state.faults, subject, value);
    } else {
      state.ready[subject] = value;
      state.held[subject] = detail;
    }
  }
  return state;
}

/** The centre of a node; all nodes lie on a circle. @param {number} node @param {number} count */
function place(node, count) {
  const radius = count === 1 ? 0 : Math.max(105, 13 * count);
  const angle = 2 * Math.PI * (node / count - (count === 2 ? 0.5 : 0.25));
  return { x: radius * Math.cos(angle), y: radius * Math.sin(angle) };
}

/** @param {Film} film @param {State} state @param {Fault[]} faults @param {number} from @param {number} to */
function linkView(film, state, faults, from, to) {
  const [a, b] = [from, to].map((node) => place(node, film.nodes.length));
  const own = faults.filter(({ actor, peer }) => (actor === from && peer === to) || (actor === to && peer === from));
  const cuts = own.filter((fault) => fault.cuts);
  const idle = state.down.has(from) || state.down.has(to);
  const kind = cuts.length > 0 ? "cut" : own.length > 0 ? "slow" : idle ? "idle" : "";
  const line = svg("line", { x1: a.x, y1: a.y, x2: b.x, y2: b.y, class: kind });
  if (own.length === 0 || film.nodes.length > 5) return [line];
  const oneWay = cuts.every((fault) => fault.one_way && fault.actor === cuts[0].actor);
  const sign = cuts.length === 0 ? "degraded" : oneWay ? "cut one way" : "cut";
  return [line, svg("text", { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 + 4, class: "sign" }, sign)];
}

/** @param {Film} film @param {State} state @param {Fault[]} faults @param {number} node */
function nodeView(film, state, faults, node) {
  const { x, y } = place(node, film.nodes.length);
  const role = state.down.has(node) ? "down" : state.leaders.some((nodes) => nodes.has(node)) ? "leader" : "up";
  const fault = role === "down" ? undefined : faults.find(({ actor, peer }) => actor === node && peer < 0);
  const name = [...film.nodes[node]];
  const view = svg("g", { class: fault ? `${role} hit` : role },
    svg("title", {}, film.nodes[node]),
    svg("circle", { cx: x, cy: y, r: 34 }),
    svg("text", { x, y: y - 2, class: "name" }, name.length > 8 ? `…${name.slice(-6).join("")}` : name.join("")),
    svg("text", { x, y: y + 13, class: "role" }, fault?.word ?? role));
  return { view, text: `${film.nodes[node]}: ${role}${fault ? ` (${fault.word})` : ""}` };
}

/** @param {Film} film @param {State} state @param {Fault[]} faults */
function clusterView(film, state, faults) {
  const indices = [...film.nodes.keys()];
  const nodes = indices.map((node) => nodeView(film, state, faults, node));
  const links = indices.flatMap((to) => indices.slice(0, to).flatMap((from) => linkView(film, state, faults, from, to)));
  const places = indices.map((node) => place(node, indices.length));
  const right = Math.max(105, ...places.map(({ x }) => x)) + 40;
  const top = Math.min(...places.map(({ y }) => y)) - 40;
  const bottom = Math.max(...places.map(({ y }) => y)) + 40;
  const label = nodes.map(({ text }) => text).join(", ");
  const viewBox = `${-right} ${top} ${2 * right} ${bottom - top}`;
  return svg("svg", { class: "cluster", viewBox, role: "img", "aria-label": label },
    ...links, ...nodes.map(({ view }) => view));
}

/** @param {Film} film @param {State} state @param {number} longest */
function queuesView(film, state, longest) {
  const heads = ["queue", "leader", "waiting", "unacked"].map((text) => html("th", { scope: "col" }, text));
  const rows = film.queues.map((queue, index) => {
    const leaders = [...state.leaders[index]].map((node) => film.nodes[node]).join(" and ");
    const ready = state.ready[index] ?? 0;
    return html("tr", {},
      html("td", {}, queue.name),
      html("td", {}, leaders || queue.leader),
      html("td", {}, html("meter", { max: longest, value: ready, "aria-hidden": "true" }), String(ready)),
      html("td", {}, state.held[index] < 0 ? "unknown" : String(state.held[index] ?? 0)));
  });
  return html("table", {}, html("thead", {}, html("tr", {}, ...heads)), html("tbody", {}, ...rows));
}

/** @param {string} kind @param {string} title @param {string[]} texts */
function listView(kind, title, texts) {
  const shown = texts.length === 0 ? ["none"] : texts.slice(0, LIST_MAX);
  if (texts.length > LIST_MAX) shown.push(`and ${texts.length - LIST_MAX} more`);
  return [html("p", {}, title), html("ul", { class: kind }, ...shown.map((text) => html("li", {}, text)))];
}

/** @param {Film} film @param {number} time @param {number} longest */
function stageView(film, time, longest) {
  const state = stateAt(film, time);
  const faults = [...state.faults].map((index) => film.faults[index]);
  const events = film.events.filter(([at]) => at <= time).slice(-EVENTS_SHOWN);
  const facts = html("div", {},
    film.queues.length > 0 ? queuesView(film, state, longest) : "",
    ...listView("faults", "Active faults", faults.map(({ text }) => text)),
    ...listView("events", "Latest events", events.map(([at, text]) => `${seconds(at)}: ${text}`)));
  return film.nodes.length > 0 ? [clusterView(film, state, faults), facts] : [facts];
}

/** @param {Element} box @param {Film} film */
function sliderAdd(box, film) {
  const times = film.events.map(([at]) => at);
  const longest = film.changes.reduce((most, change) => Math.max(most, change[4]), 1);
  const clock = html("output", {});
  const slider = html("input", { type: "range", min: 0, max: STEPS, "aria-label": "Time in the run" });
  const previous = html("button", { type: "button" }, "Previous event");
  const next = html("button", { type: "button" }, "Next event");
  const stage = html("div", { class: "stage" });
  const ticks = [...new Set(times.map((at) => `${(100 * at / film.end).toFixed(1)}%`))];
  let now = 0;

  /** @param {number} time */
  function show(time) {
    now = time;
    clock.value = `${seconds(time)} of ${film.end} s`;
    slider.valueAsNumber = Math.round(STEPS * time / film.end);
    slider.setAttribute("aria-valuetext", seconds(time));
    previous.setAttribute("aria-disabled", String(!times.some((at) => at < time)));
    next.setAttribute("aria-disabled", String(!times.some((at) => at > time)));
    stage.replaceChildren(...stageView(film, time, longest));
  }

  slider.addEventListener("input", () => show(Number((film.end * slider.valueAsNumber / STEPS).toFixed(9))));
  previous.addEventListener("click", () => show(times.filter((at) => at < now).pop() ?? now));
  next.addEventListener("click", () => show(times.find((at) => at > now) ?? now));
  box.append(html("div", { class: "controls" }, clock, previous, next), slider,
    svg("svg", { class: "ticks", "aria-hidden": "true" }, ...ticks.map((x) => svg("line", { x1: x, x2: x, y2: "100%" }))),
    stage);
  show(film.start);
}

for (const box of document.querySelectorAll(".film")) {
  sliderAdd(box, JSON.parse(box.querySelector("script")?.text ?? ""));
}

// Paper cannot unfold a section.
addEventListener("beforeprint", () => {
  const folded = [...document.querySelectorAll("details")].filter((section) => !section.open);
  folded.forEach((section) => { section.open = true; });
  addEventListener("afterprint", () => folded.forEach((section) => { section.open = false; }), { once: true });
});
