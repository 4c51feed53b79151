// The player of `crashq report`, which copies this file into each page. The page of `crashq explore` imports
// its parts. analysis/report/animation/animation.c and animation_logs.c describe the data.
// Names come from users, so they enter the page only as text nodes.

/**
 * @typedef {[time: number, kind: string, subject: number, detail: number, value: number]} Change
 * @typedef {{name: string, text: string, word: string, actor: number, peer: number, cuts: boolean,
 *            one_way: boolean}} Fault
 * @typedef {{actor: number, name: string, group: string | null, consumes: boolean, actors: number[],
 *            count: number}} Client
 * @typedef {{kind: string, name: string, count?: number, scales?: boolean, actors: [first: number, end: number],
 *            next: number[], values: number[]}} Station
 * @typedef {{times: number[], stations: Station[]}} Flow
 * @typedef {[name: string, lost: number, steps: [time: number, row: number, cell: number][],
 *            part: number]} Message
 * @typedef {{queue: string, parts: [name: string, replicas: number[]][], groups: string[], until: number | null,
 *            more: boolean, followed: string | null, chosen?: string, messages: Message[]}} Logs
 * @typedef {[sent: number, ended: number, from: number, to: number, arrived: boolean, followed: boolean,
 *            text: string]} Flight
 * @typedef {{end: number, start: number, run: string, nodes: string[], clients: Client[], faults: Fault[],
 *            queues: {name: string, leader: string, part?: boolean}[], changes: Change[],
 *            events: [time: number, text: string][],
 *            stops?: [start: number, end: number, side: string][],
 *            outages: [start: number, end: number, side: string][], exact: boolean, lost: number | null, logs?: Logs,
 *            zones?: Record<string, number[]>, controllers: number, flow?: Flow,
 *            unlinked?: string[], flights?: Flight[], losses?: [from: number, to: number, count: number][]}} ReplayData
 * @typedef {ReplayData & {happenings: ReplayData["events"], pauses: number[]}} Replay
 * @typedef {{time: number, down: Set<number>, faults: Fault[], roles: number[][], slots: Set<number>[],
 *            readers: Set<number>[], ready: number[], held: number[]}} State
 * @typedef {{x: number, y: number}} Point
 * @typedef {Point & {halfWidth?: number}} Place
 * @typedef {{places: Place[], shapes: Place[], bands: {name: string, y: number, height: number}[],
 *            bends: Map<string, Point>, top: number, bottom: number, right: number}} Layout
 * @typedef {{from: number, to: number, text: string, late?: boolean}} Mark
 * @typedef {[time: number, text: string, harm?: boolean]} Line
 */

const STEPS = 1000;
const LIST_MAX = 12;
const FOLLOWED_MAX = 12; // messages whose steps are events
const EVENTS_SHOWN = 5;
const FAULT_LANES = 4;
const PLAY_SECONDS = 15; // for a run without events
const STOP_SECONDS = 0.9; // between two events, however close they are
const STOPS_SECONDS = 90; // for all events together
const ROLES = ["up", "leader", "candidate", "follower"];
const CELLS = ["empty", "held", "removed", "discarded"];
const SPEEDS = [0.25, 0.5, 1, 2, 4, 8];
const LEADER = 1;
const RING_MAX = 9; // more nodes form a grid
const NODE_RADIUS = 28;
const NODE_PITCH = 66;
const CLIENT_HEIGHT = 32;
const CLIENT_PITCH = 38;
const BENDS = [0, 30, -30, 60, -60, 90, -90, 120, -120, 150, -150];
/** @type {Record<string, string[]>} */
const STATION_WORDS = { producer: ["created", "unconfirmed"], queue: ["waiting", "in progress"], consumer: ["processed", "failures"],
  dependency: ["waiting", "running"] };
const calm = matchMedia("(prefers-reduced-motion: reduce)");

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
export function html(tag, attributes, ...children) {
  return filled(document.createElement(tag), attributes, children);
}

/**
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 * @param {(Node | string)[]} children
 */
export function svg(tag, attributes, ...children) {
  return filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

/** @param {number} time */
export function seconds(time) {
  return `${time.toFixed(6).replace(/000$/, "")} s`;
}

/** @param {string} name @param {number} most */
function shortened(name, most) {
  const letters = [...name];
  return letters.length > most ? `${letters.slice(0, most - 4).join("")}…${letters.slice(-3).join("")}` : name;
}

/** @param {Set<number>} set @param {number} member @param {number} present */
function toggle(set, member, present) {
  if (present) set.add(member);
  else set.delete(member);
}

/** @param {ReplayData} replay @param {number} time */
export function stateAt(replay, time) {
  /** @type {State} */
  const state = { time, down: new Set(), faults: [], roles: replay.queues.map(() => []), slots: [], readers: [],
    ready: [], held: [] };
  const faults = new Set();
  for (const [at, kind, subject, detail, value] of replay.changes) {
    if (at > time) break;
    if (kind === "down") {
      toggle(state.down, subject, value);
      if (value) state.roles.forEach((roles) => { roles[subject] = 0; });
      if (value) state.readers.forEach((readers) => readers.delete(subject));
    } else if (kind === "role") {
      state.roles[subject][detail] = value;
    } else if (kind === "link") {
      toggle(state.slots[subject] ??= new Set(), detail, value);
    } else if (kind === "reader") {
      toggle(state.readers[subject] ??= new Set(), detail, value);
    } else if (kind === "fault") {
      toggle(faults, subject, value);
    } else {
      state.ready[subject] = value;
      state.held[subject] = detail;
    }
  }
  return { ...state, faults: [...faults].map((index) => replay.faults[index]) };
}

/** @param {ReplayData} replay @param {string | undefined} queue */
function queueIndex(replay, queue) {
  return replay.queues.findIndex(({ name }) => name === queue);
}

/** By default, the role in the queue of the followed message.
 * @param {ReplayData} replay @param {State} state @param {number} node */
function roleOf(replay, state, node, queue = replay.logs?.queue) {
  return state.down.has(node) ? "down" : ROLES[state.roles[queueIndex(replay, queue)]?.[node] ?? 0];
}

// ---- the cluster ----

/** @param {ReplayData} replay @param {number} node */
function isController(replay, node) {
  return node < replay.nodes.length && node >= replay.nodes.length - replay.controllers;
}

/** @param {ReplayData} replay @param {number} actor */
function clientOf(replay, actor) {
  return replay.clients.find(({ actors }) => actors.includes(actor));
}

/** @param {Client} client */
function clientLabel({ name, group, consumes, count }) {
  return count === 1 ? shortened(name, 18) : `${shortened(group ?? (consumes ? "consumers" : "producers"), 14)} ×${count}`;
}

/** The places of a zone's nodes, or of all nodes, from y = 0 down. A small cluster is a ring above its controllers.
 * @param {ReplayData} replay @param {number} count @param {number} zone @returns {Point[]} */
function nodePlaces(replay, count, zone) {
  const grid = (/** @type {number} */ length, /** @type {number} */ columns, /** @type {number} */ step, top = 0) =>
    Array.from({ length }, (_, index) => ({ x: step * (index % columns - (Math.min(columns, length) - 1) / 2),
      y: top + NODE_PITCH * Math.floor(index / columns) }));
  if (replay.nodes.length > RING_MAX) return grid(count, Math.ceil(Math.sqrt(replay.nodes.length)), NODE_PITCH);
  if (replay.zones) return count === 1 ? [{ x: zone % 2 ? 45 : -45, y: 0 }] : grid(count, 2, 100);
  const brokers = count - replay.controllers;
  const radius = brokers === 1 ? 0 : Math.max(62, 13 * brokers);
  const ring = Array.from({ length: brokers }, (_, node) =>
    ({ x: radius * Math.sin(2 * Math.PI * node / brokers), y: radius * (1 - Math.cos(2 * Math.PI * node / brokers)) }));
  return [...ring, ...grid(replay.controllers, RING_MAX, 90, Math.max(...ring.map(({ y }) => y)) + NODE_PITCH + 12)];
}

/** Each zone is a band, with producers to the left of its nodes and consumers to the right. All actors in a box share its
 * place. @param {ReplayData} replay @returns {Layout} */
function layoutOf(replay) {
  const zones = Object.entries(replay.zones ?? { "": [...replay.nodes.keys(), ...replay.clients.map(({ actor }) => actor)] });
  const halfWidth = Math.max(36, ...replay.clients.map((client) => 4 * [...clientLabel(client)].length + 5));
  /** @type {Place[]} */
  const places = [];
  let bottom = 0;
  const bands = zones.map(([name, actors], zone) => {
    const nodes = actors.filter((actor) => actor < replay.nodes.length);
    const own = nodePlaces(replay, nodes.length, zone);
    const span = Math.max(0, ...own.map(({ y }) => y));
    const sides = [false, true].map((side) => replay.clients.filter(({ actor, consumes }) => consumes === side && actors.includes(actor)));
    const heads = replay.zones ? [20, 0] : replay.nodes.length > 1 ? [20, 20] : [0, 0]; // room for the name of the zone, or for alarms
    const band = { name, y: bottom,
      height: Math.max(span + NODE_PITCH, ...sides.map(({ length }, side) => CLIENT_PITCH * length + heads[side] + 2)) };
    nodes.forEach((node, index) => { places[node] = { x: own[index].x, y: band.y + (band.height - span) / 2 + own[index].y }; });
    sides.forEach((clients, side) => clients.forEach((client, index) => {
      const spare = band.height - heads[side] - CLIENT_PITCH * clients.length;
      const place = { x: side ? 1 : -1, y: band.y + heads[side] + Math.min(spare / 2, 24) + CLIENT_PITCH * (index + 0.5), halfWidth };
      client.actors.forEach((actor) => { places[actor] = place; });
    }));
    bottom += band.height + 5;
    return band;
  });
  const column = Math.max(45, ...replay.nodes.map((_, node) => Math.abs(places[node].x))) + NODE_RADIUS + 26 + halfWidth;
  for (const { actor } of replay.clients) places[actor].x *= column;
  return { places, shapes: [...new Set(Object.values(places))], bands: replay.zones ? bands : [], bends: new Map(),
    top: replay.zones ? -20 : 0, bottom: bottom + 12, right: column + halfWidth + 6 };
}

/** @type {WeakMap<ReplayData, Layout>} */
const layouts = new WeakMap();

/** A point of the curve from `a` to `b` that bends towards `via`. @param {Point[]} curve @param {number} share */
function pointOn([a, via, b], share) {
  const along = (/** @type {"x" | "y"} */ axis) => (1 - share) ** 2 * a[axis] + 2 * share * (1 - share) * via[axis] + share ** 2 * b[axis];
  return { x: along("x"), y: along("y") };
}

/** @param {Place} place @param {Point} point */
function isNear({ x, y, halfWidth }, point) {
  return halfWidth ? Math.abs(point.x - x) < halfWidth + 3 && Math.abs(point.y - y) < CLIENT_HEIGHT / 2 + 3
    : Math.hypot(point.x - x, point.y - y) < NODE_RADIUS + 4;
}

/** A link bends around other shapes, so that it does not seem to end at them. A grid of nodes leaves no way around.
 * @param {ReplayData} replay @param {Layout} layout @param {number} from @param {number} to @returns {Place[]} */
function curveOf(replay, { places, shapes, bends }, from, to) {
  const [a, b] = [places[Math.min(from, to)], places[Math.max(from, to)]];
  const key = [a.x, a.y, b.x, b.y].join();
  const length = Math.hypot(b.x - a.x, b.y - a.y);
  const viaOf = (/** @type {number} */ bend) =>
    ({ x: (a.x + b.x) / 2 + bend * (a.y - b.y) / length, y: (a.y + b.y) / 2 + bend * (b.x - a.x) / length });
  const isClear = (/** @type {Point} */ via) => Array.from({ length: 30 }, (_, step) => pointOn([a, via, b], step / 30))
    .every((point) => shapes.every((shape) => shape === a || shape === b || !isNear(shape, point)));
  const via = bends.get(key) ?? (replay.nodes.length > RING_MAX ? undefined : BENDS.map(viaOf).find(isClear)) ?? viaOf(0);
  bends.set(key, via);
  return [places[from], via, places[to]];
}

/** @param {Layout["bands"][number]} band @param {number} right */
function zoneView({ name, y, height }, right) {
  return svg("g", { class: "zone", "data-actors": `zone ${name}` },
    svg("rect", { x: -right, y, width: 2 * right, height, rx: 8 }),
    svg("text", { x: 8 - right, y: y + 15 }, `zone ${shortened(name, 12)}`));
}

/** The faults of links, by both ends in both orders. @param {State} state */
function linkFaults(state) {
  /** @type {Map<string, Fault[]>} */
  const faults = new Map();
  for (const fault of state.faults.filter(({ peer }) => peer >= 0)) {
    for (const key of [`${fault.actor} ${fault.peer}`, `${fault.peer} ${fault.actor}`]) faults.set(key, [...faults.get(key) ?? [], fault]);
  }
  return (/** @type {number} */ a, /** @type {number} */ b) => faults.get(`${a} ${b}`) ?? [];
}

/** The link from a node, or from the actors of a box, to a node. Its wider, invisible shape takes clicks.
 * @param {ReplayData} replay @param {State} state @param {Layout} layout @param {ReturnType<typeof linkFaults>} faultsOf
 * @param {number[]} actors @param {number} node */
function linkView(replay, state, layout, faultsOf, actors, node) {
  const own = actors.flatMap((actor) => faultsOf(actor, node));
  const connects = actors[0] >= replay.nodes.length;
  if (!connects && own.length === 0 && replay.nodes.length > RING_MAX) return [];
  const cuts = own.filter((fault) => fault.cuts);
  const isCut = actors.every((actor) => faultsOf(actor, node).some((fault) => fault.cuts));
  const idle = state.down.has(node) || actors.every((actor) => state.down.has(actor));
  const kind = connects ? "connection" : isController(replay, node) ? "control" : "";
  const health = isCut ? "cut" : own.length > 0 ? "slow" : idle ? "idle" : "";
  const curve = curveOf(replay, layout, actors[0], node);
  const [a, via, b] = curve;
  const [across, last] = [8 / Math.hypot(b.x - a.x, b.y - a.y), NODE_RADIUS / Math.hypot(b.x - via.x, b.y - via.y)];
  const path = (/** @type {Point[]} */ points, /** @type {number} */ shift) => points.map(({ x, y }, index) =>
    `${index === 1 ? "Q" : " "}${(x + shift * (a.y - b.y)).toFixed(1)} ${(y + shift * (b.x - a.x)).toFixed(1)}`).join("");
  const oneWay = cuts.every((fault) => fault.one_way && fault.actor === cuts[0].actor);
  const sign = cuts.length === 0 ? "degraded" : !isCut ? "partly cut" : oneWay ? "one way" : "cut";
  const middle = pointOn(curve, 0.5);
  return [svg("path", { class: `link ${kind} ${health}`, d: `M${path(curve, 0)}` }),
    svg("path", { class: "reach", d: `M${path(curve, across)}L${path([b, via, a], -across)}z`, "data-actors": `${actors[0]} ${node}` }),
    connects && !idle ? svg("circle", { class: "plug", cx: b.x + last * (via.x - b.x), cy: b.y + last * (via.y - b.y), r: 5 }) : "",
    own.length > 0 && state.faults.length <= 8 && kind !== "control" ? svg("text", { x: middle.x, y: middle.y + 4, class: "sign" }, sign) : ""];
}

/** The faults of running processes. @param {State} state @param {number[]} actors */
function faultsAt(state, actors) {
  return state.faults.filter(({ actor, peer }) => peer < 0 && actors.includes(actor) && !state.down.has(actor));
}

/** Such as "down", or "2 down" in a larger group. A process can have several actors.
 * @param {State} state @param {number[]} actors @param {number} count */
function troubleOf(state, actors, count) {
  const faults = faultsAt(state, actors);
  const down = actors.filter((actor) => state.down.has(actor)).length;
  const hit = down || new Set(faults.filter(({ word }) => word === faults[0].word).map(({ actor }) => actor)).size;
  const word = down > 0 ? "down" : faults[0]?.word;
  return { kind: hit === 0 ? "" : down === actors.length ? "down" : "hit",
    text: hit === 0 || hit === actors.length ? word : `${Math.ceil(count * hit / actors.length)} ${word}` };
}

/** @param {ReplayData} replay @param {State} state @param {Point} place @param {number} node */
function nodeView(replay, state, { x, y }, node) {
  const role = isController(replay, node) && !state.down.has(node) ? "controller" : roleOf(replay, state, node);
  const [fault] = faultsAt(state, [node]);
  const view = svg("g", { class: `node ${role}${fault ? " hit" : ""}`, "data-actors": node },
    svg("title", {}, replay.nodes[node]),
    svg("circle", { cx: x, cy: y, r: NODE_RADIUS }),
    svg("text", { x, y: y - 2, class: "name" }, shortened(replay.nodes[node], 7)),
    svg("text", { x, y: y + 12, class: "role" }, fault?.word ?? role));
  return { view, text: `${replay.nodes[node]}: ${role}${fault ? ` (${fault.word})` : ""}` };
}

/** @param {ReplayData} replay @param {State} state @param {Place} place @param {Client} client */
function clientView(replay, state, { x, y, halfWidth = 0 }, client) {
  const { actor, actors, name, consumes, count } = client;
  const nodes = [...new Set([...state.slots[actor] ?? []].map((slot) => slot >> 1))].sort((a, b) => a - b);
  const trouble = troubleOf(state, actors, count);
  const text = `${count === 1 ? name : clientLabel(client)}: ${nodes.length > 0 ? "connected to " : "not connected"}${
    nodes.map((node) => replay.nodes[node]).join(" and ")}`;
  const view = svg("g", { class: `client ${trouble.kind}`, "data-actors": actor },
    svg("title", {}, text),
    svg("rect", { x: x - halfWidth, y: y - CLIENT_HEIGHT / 2, width: 2 * halfWidth, height: CLIENT_HEIGHT, rx: 6 }),
    svg("text", { x, y: y - 2, class: "name" }, clientLabel(client)),
    svg("text", { x, y: y + 11, class: "role" }, trouble.text ?? `${consumes ? "consumer" : "producer"}${count > 1 ? "s" : ""}`));
  return { view, text, actors, nodes };
}

/** The groups of nodes between which no packet passes, each with the boxes whose clients all reach only this group. Nodes
 * that have no connection, as with an active queue, are apart if a partition gives them different clients.
 * @param {ReplayData} replay @param {ReturnType<typeof linkFaults>} faultsOf */
function sidesOf(replay, faultsOf) {
  const cutsOf = (/** @type {number} */ a, /** @type {number} */ b) => faultsOf(a, b).filter((fault) => fault.cuts && !fault.one_way);
  const cut = (/** @type {number} */ a, /** @type {number} */ b) => cutsOf(a, b).length > 0;
  const parted = (/** @type {number} */ a, /** @type {number} */ b) => cutsOf(a, b).some(({ word }) => word === "partition" || word === "isolate");
  const unlinked = new Set(replay.unlinked);
  const joined = (/** @type {number} */ a, /** @type {number} */ b) => !cut(a, b)
    && (!unlinked.has(`${a} ${b}`) || replay.clients.every(({ actor }) => parted(actor, a) === parted(actor, b)));
  /** @type {number[][]} */
  let sides = [];
  for (const node of replay.nodes.keys()) {
    const near = sides.filter((side) => side.some((other) => joined(other, node)));
    sides = [...sides.filter((side) => !near.includes(side)), [...near.flat(), node].sort((a, b) => a - b)];
  }
  return sides.length < 2 ? [] : sides.sort((a, b) => a[0] - b[0]).map((nodes) => ({ nodes,
    clients: replay.clients.filter(({ actors }) => actors.every((client) =>
      sides.every((side) => side.every((node) => cut(client, node)) === (side !== nodes)))).map(({ actor }) => actor) }));
}

/** An island for each side. The ground of an actor lies above the bands of other sides.
 * @param {ReturnType<typeof sidesOf>} sides @param {Place[]} places */
function islandViews(sides, places) {
  const at = (/** @type {number} */ actor) => `${places[actor].x} ${places[actor].y}`;
  const distance = (/** @type {number} */ a, /** @type {number} */ b) => Math.hypot(places[a].x - places[b].x, places[a].y - places[b].y);
  const islands = sides.map(({ nodes, clients }, index) => {
    const path = (/** @type {number} */ width, /** @type {string[]} */ parts) =>
      svg("path", { class: "island", style: `--side: ${index}`, "stroke-width": width, d: parts.join("") });
    const nearest = (/** @type {number} */ client) => [...nodes].sort((a, b) => distance(client, a) - distance(client, b))[0];
    return { bands: path(44, [`M${nodes.map(at).join("L")}`, ...clients.map((client) => `M${at(client)}L${at(nearest(client))}`)]),
      grounds: [path(2 * NODE_RADIUS + 14, nodes.map((node) => `M${at(node)}h0`)), path(CLIENT_PITCH + 4, clients.map((client) =>
        `M${at(client)}m${12 - (places[client].halfWidth ?? 0)} 0h${2 * (places[client].halfWidth ?? 0) - 24}`))] };
  });
  return [...islands.map(({ bands }) => bands), ...islands.flatMap(({ grounds }) => grounds)];
}

/** The frames on their way, and the followed message at each node that has it.
 * @param {ReplayData} replay @param {State} state @param {Layout} layout */
function tokensView(replay, { time }, layout) {
  const { places, bottom } = layout;
  /** The text stands below the cluster, where it covers no name.
   * @param {Point} place @param {boolean} followed @param {string} kind @param {string} text */
  const token = ({ x, y }, followed, kind, text) =>
    svg("g", { class: `token ${kind}${followed ? " followed" : ""}`, transform: `translate(${x} ${y})` },
      followed ? svg("path", { d: "M-11-8h22v16h-22zM11-8L0 2L-11-8" }) : svg("circle", { r: 6 }),
      svg("text", { x: -x, y: bottom - 4 - y }, text));
  const flying = (replay.flights ?? []).filter(([sent, ended, from, to]) =>
    sent <= time && time < ended && places[from] && places[to]);
  const message = replay.logs?.messages.find(([name]) => name === (replay.logs?.chosen ?? replay.logs?.followed));
  const cells = message && time < (replay.logs?.until ?? Infinity) ? cellsAt(message, time) : [];
  return [
    ...replay.nodes.flatMap((_, node) => cells[node] === "held"
      ? [token({ x: places[node].x + 25, y: places[node].y - 23 }, true, "kept", "")] : []),
    ...flying.map(([sent, ended, from, to, arrived, followed, text], index) => {
      const curve = curveOf(replay, layout, from, to);
      const [a, , b] = curve;
      const [first, last] = [a, b].map(({ halfWidth = NODE_RADIUS }) => Math.min(0.48, (halfWidth + 12) / Math.hypot(a.x - b.x, a.y - b.y)));
      const share = first + (1 - first - last) * (time - sent) / (ended - sent) * (arrived ? 1 : 0.6);
      return token(pointOn(curve, share), followed && text.includes(replay.logs?.followed ?? ""), "flying", index === 0 ? text : "");
    })];
}

/** @param {ReplayData} replay @param {State} state */
export function clusterView(replay, state) {
  const layout = layouts.get(replay) ?? layoutOf(replay);
  layouts.set(replay, layout);
  const { places, bands, top, bottom, right } = layout;
  const faultsOf = linkFaults(state);
  const indices = [...replay.nodes.keys()];
  const unlinked = new Set(replay.unlinked);
  const nodes = indices.map((node) => nodeView(replay, state, places[node], node));
  const clients = replay.clients.map((client) => clientView(replay, state, places[client.actor], client));
  const link = (/** @type {number[]} */ actors, /** @type {number} */ node) => linkView(replay, state, layout, faultsOf, actors, node);
  const links = [...indices.flatMap((to) => indices.slice(0, to).flatMap((from) => unlinked.has(`${from} ${to}`) ? [] : link([from], to))),
    ...clients.flatMap((client) => client.nodes.flatMap((node) => link(client.actors, node)))];
  const sides = sidesOf(replay, faultsOf);
  const leaders = indices.filter((node) => roleOf(replay, state, node) === "leader").length;
  const alarms = [sides.length > 0 ? `split into ${sides.length} sides` : "", leaders > 1 ? `${leaders} leaders` : ""];
  const members = sides.map((side) => `side of ${[...side.nodes, ...side.clients].map((actor) => actorName(replay, actor)).join(" ")}`);
  const label = [...[...nodes, ...clients].map(({ text }) => text), ...alarms.filter(Boolean), ...members].join(", ");
  const tokens = tokensView(replay, state, layout);
  const remarks = [replay.logs && replay.queues.length > 1 && indices.length > 1
    ? `Roles are for ${shortened(replay.logs.queue, 24)}.` : "",
    indices.length > RING_MAX ? "Healthy links between nodes are hidden." : ""];
  return svg("svg", { class: `cluster${leaders > 1 ? " rivals" : ""}`, viewBox: `${-right} ${top} ${2 * right} ${bottom - top}`,
    style: `--height: ${bottom - top}px`, role: "img", "aria-label": label },
    ...bands.map((band) => zoneView(band, right)), ...islandViews(sides, places),
    ...alarms.flatMap((text, end) => text === "" ? []
      : svg("text", { class: "sign alarm", x: end ? right : -right, y: top + 14, "text-anchor": end ? "end" : "start" }, text)),
    ...links, ...[...nodes, ...clients].map(({ view }) => view), ...tokens,
    tokens.some(({ textContent }) => textContent) ? "" : svg("text", { class: "remark", y: bottom - 4 }, remarks.join(" ")));
}

// ---- the flow ----

/** The most work that waits at one queue or dependency. @param {ReplayData} replay */
export function flowPeak({ flow }) {
  const holders = flow?.stations.filter(({ kind }) => STATION_WORDS[kind][0] === "waiting") ?? [];
  return Math.max(0, ...holders.map(({ values }) => Math.max(...values.map((value, index) => index % 2 ? value + values[index - 1] : 0))));
}

/** Each number has room for its highest value, so that nothing moves while it plays.
 * @param {State} state @param {Station} station @param {number} sample @param {number} peak */
function stationView(state, { kind, name, count = 1, scales, actors: [first, end], values }, sample, peak) {
  const now = [0, 1].map((which) => values[2 * sample + which] ?? 0);
  const trouble = troubleOf(state, Array.from({ length: end - first }, (_, index) => first + index), count);
  const numbers = STATION_WORDS[kind].flatMap((word, which) => {
    const most = Math.max(...values.filter((_, index) => index % 2 === which));
    return which > 0 && most === 0 ? []
      : html("span", {}, html("b", { style: `min-width: ${String(most).length}ch` }, String(now[which])), ` ${word} `);
  });
  const fill = STATION_WORDS[kind][0] === "waiting" ? percent(now[0] + now[1], Math.max(peak, 10)) : "0%";
  return html("div", { class: `station ${kind} ${trouble.kind}`, style: `--fill: ${fill}`, title: `${kind} ${name}`,
    ...kind === "queue" ? {} : { "data-actors": `${kind} ${name}` } },
    html("strong", {}, name, scales ? ` ×${count} at most` : count > 1 ? ` ×${count}` : ""), " ", html("div", {}, ...numbers),
    trouble.text ? html("em", {}, trouble.text) : "");
}

/** The way of the messages from left to right. A station appears once, and later ways to it show only its name.
 * @param {Flow} flow @param {State} state @param {number} peak */
export function flowView({ times, stations }, state, peak) {
  const sample = times.filter((at) => at <= state.time).length - 1;
  const size = stations.length <= 3 ? "short" : stations.length <= 5 ? "medium" : "long"; // a medium one fits a line if its boxes are tall
  const seen = new Set();
  /** Producers with the same queues stand together. @param {Station} station @returns {HTMLElement[]} */
  function chainOf(station) {
    if (seen.has(station)) return [html("div", { class: "step again" }, station.name)];
    const peers = stations.filter((other) => other === station
      || (station.kind === "producer" && other.kind === "producer" && other.next.join() === station.next.join()));
    peers.forEach((peer) => seen.add(peer));
    const branches = station.next.map((next) => chainOf(stations[next]));
    return [html("div", { class: "step" }, ...peers.map((peer) => stationView(state, peer, sample, peak))),
      ...branches.length > 1 ? [html("div", { class: "fork" }, ...branches.map((steps) => html("div", { class: "chain" }, ...steps)))]
        : branches.flat()];
  }
  return html("div", { class: `flow ${size}` }, ...stations.flatMap((station) => seen.has(station) ? [] : html("div", { class: "chain" }, ...chainOf(station))));
}

// ---- the logs ----

/** By row. @param {Message} message @param {number} time */
function cellsAt([, , steps], time) {
  /** @type {string[]} */
  const cells = [];
  for (const [at, row, cell] of steps) if (at <= time) cells[row] = CELLS[cell];
  return cells;
}

/** The newest messages at this time. At the moment of a loss, the last one is a lost message.
 * @param {ReplayData} replay @param {Logs} logs @param {number} time */
function messagesAt(replay, logs, time) {
  const begun = (/** @type {number} */ at) => logs.messages.filter(([, , steps]) => steps[0]?.[0] <= at);
  const lost = begun(replay.start).filter(([, isLost]) => isLost).length;
  const width = Math.min(Math.max(18, Math.ceil(1.5 * lost)), 48);
  const messages = begun(time);
  const lastLost = time === replay.start ? messages.map(([, isLost]) => isLost).lastIndexOf(1) : -1;
  const end = lastLost >= 0 && lastLost < messages.length - width / 2 ? lastLost + 1 : messages.length;
  return { width, shown: messages.slice(Math.max(0, end - width), end) };
}

/** A label above the last series of lost messages. @param {Message[]} messages */
function braceView(messages) {
  const lost = messages.map((message) => message[1]);
  const end = lost.lastIndexOf(1) + 1;
  const first = lost.slice(0, end).lastIndexOf(0) + 1;
  return end === 0 ? "" : html("b", { style: `grid-column: ${first + 1} / ${end + 1}` }, "lost");
}

/** A queue, or one partition of a log. @param {ReplayData} replay @param {Logs} all @param {State} state @param {number} part */
function partView(replay, all, state, part) {
  const [queue, nodes] = all.parts[part];
  const logs = { ...all, messages: all.messages.filter((message) => message[3] === part) };
  const { width, shown } = messagesAt(replay, logs, state.time);
  const recorded = state.time < (logs.until ?? Infinity) && shown.length > 0;
  const columns = recorded ? shown.map((message) => ({ message, cells: cellsAt(message, state.time) })) : [];
  const count = replay.nodes.length;
  /** @param {number} row @param {string} name @param {string} role @param {string} kind */
  function rowView(row, name, role, kind) {
    const cells = columns.map(({ message: [title, lost], cells: own }) => {
      const cell = own[row] ?? "empty";
      const lacks = cell === "empty" && row < count && own[count] && lost;
      const marks = `${lost ? " lost" : ""}${title === logs.chosen ? " chosen" : ""}`;
      return html("i", { class: `${lacks ? "lacks" : cell}${marks}`, title });
    });
    const held = columns.filter((column) => column.cells[row] === "held").length;
    return html("div",
      { class: `log ${kind}`, role: "img", "aria-label": `${name} ${role}: ${held} of ${cells.length}` },
      html("span", {}, html("b", {}, name), ` ${role}`), html("div", {}, ...cells));
  }
  const replicas = nodes.map((node) => {
    const role = roleOf(replay, state, node, queue);
    return rowView(node, replay.nodes[node], role, `replica ${role}`);
  });
  const stale = logs.more && shown[shown.length - 1] === logs.messages[logs.messages.length - 1];
  const range = recorded ? html("span", { class: "range" }, `: ${shown[0][0]} to ${shown[shown.length - 1][0]}`) : ": none is recorded at this time";
  const readers = [...state.readers[queueIndex(replay, queue)] ?? []].map((actor) =>
    clientOf(replay, actor)?.count === 1 ? actorName(replay, actor) : `a member of ${clientOf(replay, actor)?.group ?? "the group"}`);
  const read = logs.groups.length === 0 ? "" : `; read by ${readers.join(" and ") || "no member"}`;
  return html("div", { class: "part", style: `--columns: ${width}` },
    html("p", {}, html("b", {}, `Messages of ${queue}`), range, recorded && stale ? "; later ones are not recorded" : "", read),
    html("div", { class: "log brace" }, html("span", {}),
      html("div", {}, braceView(columns.map(({ message }) => message)))),
    rowView(count, "confirmed", "", "answer"), ...replicas, rowView(count + 1, "delivered", "", "answer"));
}

/** @param {ReplayData} replay @param {Logs} logs @param {State} state */
export function logsView(replay, logs, state) {
  const groups = logs.groups.map((group) => {
    const leaders = replay.nodes.filter((_, node) => roleOf(replay, state, node, group) === "leader");
    return html("p", { class: "group" }, html("b", {}, `Group ${group}`),
      leaders.length > 0 ? `: coordinated by ${leaders.join(" and ")}` : ": it has no coordinator");
  });
  const discards = logs.messages.some(([, , steps]) => steps.some(([, , cell]) => CELLS[cell] === "discarded"));
  const keys = [["held", "stored"], ["removed", "done"], ...discards ? [["discarded", "discarded"]] : [],
    ...logs.messages.some(([, lost]) => lost) ? [["held lost", "lost in the end"], ["lacks", "no copy"]] : []];
  return html("div", { class: `logs${logs.parts.length > 1 ? " several" : ""}` },
    ...logs.parts.map((_, part) => partView(replay, logs, state, part)),
    html("p", { class: "keys" }, ...keys.map(([kind, text]) => html("span", {}, html("i", { class: `key ${kind}` }), text))), ...groups);
}

/** @param {ReplayData} replay @param {State} state */
function sceneView(replay, state) {
  return [replay.nodes.length > 0 ? clusterView(replay, state) : "", replay.logs ? logsView(replay, replay.logs, state) : ""];
}

// ---- the facts in words ----

/** @param {ReplayData} replay @param {number} actor */
export function actorName(replay, actor) {
  const client = clientOf(replay, actor);
  return replay.nodes[actor] ?? (client?.count === 1 ? client.name : client ? clientLabel(client) : "a client");
}

/** All messages if they are few, or else the lost ones if they are few, or else the followed one. @param {ReplayData} replay */
function messagesTold(replay) {
  const all = replay.logs?.messages ?? [];
  const lost = all.filter(([, isLost]) => isLost);
  return [all, lost].find(({ length }) => length <= FOLLOWED_MAX) ??
    all.filter(([name]) => name === replay.logs?.followed);
}

/** @param {ReplayData} replay @param {Message} message @returns {[number, string][]} */
function stepsOf(replay, [name, , steps]) {
  const verbs = ["restarts without", "has", "removed", "discarded"];
  const count = replay.nodes.length;
  return steps
    .filter(([at, row, cell]) => cell > 0 || !steps.some((step) => step[0] === at && step[1] === row && step[2] > 0))
    .map(([at, row, cell]) => [at, row < count ? `${replay.nodes[row]} ${verbs[cell]} ${name}`
      : `${name} is ${row > count ? "delivered" : "confirmed"}`]);
}

/** Adds the losses, and the steps of single messages, to the events. @param {ReplayData} replay */
function eventsOf(replay) {
  const events = [...replay.events, ...messagesTold(replay).flatMap((message) => stepsOf(replay, message))];
  for (const [sent, , from, to, , followed, text] of replay.flights ?? []) {
    if (followed) events.push([sent, `${actorName(replay, from)} → ${actorName(replay, to)}: ${text}`]);
  }
  for (const [from, to, count] of replay.losses ?? []) {
    const when = to > from ? ` between now and ${seconds(to)}` : from === replay.end ? " by the end" : "";
    const lost = messagesTold(replay).filter(([, isLost]) => isLost).map(([name]) => name);
    const named = replay.losses?.length === 1 && lost.length === count;
    events.push([from, `${lossText(count)}${when}${named ? `: ${lost.join(", ")}` : ""}`]);
  }
  return events.filter(([at]) => at <= replay.end).sort((a, b) => a[0] - b[0]);
}

/** Playing slows down at `pauses`. Stepping goes to each event, and so to the confirm of each lost message, too.
 * @param {ReplayData} replay @returns {Replay} */
export function replayOf(replay) {
  const events = eventsOf(replay);
  const told = new Set(messagesTold(replay));
  /** @type {[number, string][]} */
  const confirms = (replay.logs?.messages ?? []).filter((message) => message[1] && !told.has(message))
    .flatMap(([name, , steps]) => steps.filter(([at, row]) => row === replay.nodes.length && at <= replay.end)
      .map(([at]) => /** @type {[number, string]} */ ([at, `${name} is confirmed, and will be lost`])));
  return { ...replay, happenings: replay.events, pauses: events.map(([at]) => at),
    events: [...events, ...confirms].sort((a, b) => a[0] - b[0]) };
}

/** The steps of a message, among the events of the cluster during its life. @param {Replay} replay @param {string} name */
export function storyOf(replay, name) {
  const message = replay.logs?.messages.find(([own]) => own === name);
  /** @type {Line[]} */
  const steps = message ? stepsOf(replay, message) : [];
  const [first, last] = [steps[0]?.[0] ?? 0, message?.[1] ? replay.end : steps[steps.length - 1]?.[0] ?? 0];
  const lines = [...steps, ...replay.happenings.filter(([at]) => at > first && at <= last)].sort((a, b) => a[0] - b[0]);
  if (message?.[1]) lines.push([replay.end, `${name} was confirmed and never delivered: a loss`, true]);
  return lines;
}

/** A click on a line goes to its time.
 * @param {string} title @param {Line[]} lines @param {(time: number) => void} seek @param {() => void} close */
export function storyView(title, lines, seek, close) {
  const items = lines.map(([at, text, harm]) => {
    const button = html("button", { type: "button", class: harm ? "harm" : "" }, html("span", {}, seconds(at)), text);
    button.addEventListener("click", () => seek(at));
    return html("li", {}, button);
  });
  const closer = html("button", { type: "button" }, "Close");
  closer.addEventListener("click", close);
  return [html("p", {}, html("b", {}, title), closer), html("ol", {}, ...items)];
}

/** A click on a cell chooses its message, and so does the returned list, which a keyboard reaches.
 * @param {Element} scene @param {() => Logs | undefined} logs @param {(name: string) => void} follow */
export function followerOf(scene, logs, follow) {
  const prompt = html("option", { value: "" }, "Follow a message…");
  const list = html("select", { "aria-label": "Follow a message" }, prompt);
  const group = (/** @type {string} */ label, /** @type {number} */ lost) => {
    const names = (logs()?.messages ?? []).filter((message) => message[1] === lost).map(([name]) => name);
    return names.length > 0 ? html("optgroup", { label }, ...names.map((name) => html("option", {}, name))) : "";
  };
  list.addEventListener("focus", () => list.replaceChildren(prompt, group("lost", 1), group("others", 0)));
  list.addEventListener("change", () => list.value && follow(list.value));
  scene.addEventListener("click", ({ target }) => {
    if (target instanceof HTMLElement && target.matches(".log i")) follow(target.title);
  });
  return list;
}

/** @param {number} count */
function lossText(count) {
  return `${count} confirmed ${count === 1 ? "message is" : "messages are"} lost`;
}

/** @param {ReplayData} replay @param {State} state */
function queuesView(replay, state) {
  const longest = replay.changes.reduce((most, change) => Math.max(most, change[4]), 1);
  const heads = ["queue", "leader", "waiting", "unacked"].map((text) => html("th", { scope: "col" }, text));
  const rows = replay.queues.map((queue, index) => {
    const leaders = replay.nodes.filter((_, node) => state.roles[index][node] === LEADER).join(" and ");
    const ready = state.ready[index] ?? 0;
    const names = [html("td", {}, queue.name), html("td", {}, leaders || queue.leader)];
    if (queue.part) return html("tr", {}, ...names, html("td", { colspan: 2 }, "counted in its log"));
    return html("tr", {}, ...names,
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

/** @param {ReplayData} replay @param {State} state */
function factsView(replay, state) {
  const past = replay.events.filter(([at]) => at <= state.time);
  const present = past.filter(([at]) => at === state.time).length; // "Next event" passes them in one step
  const events = past.slice(-Math.min(Math.max(EVENTS_SHOWN, present), LIST_MAX));
  return [
    html("div", {}, ...listView("events", "Latest events", events.map(([at, text]) => `${seconds(at)}: ${text}`))),
    html("div", {}, replay.queues.length > 0 ? queuesView(replay, state) : "",
      ...listView("faults", "Active faults", state.faults.map(({ text }) => text)))];
}

// ---- the timeline ----

/** The periods of each fault, by its name. @param {ReplayData} replay */
export function faultMarks(replay) {
  /** @type {Map<string, Mark[]>} */
  const lanes = new Map();
  /** @type {Map<number, Mark>} */
  const open = new Map();
  const many = new Set(replay.faults.map(({ name }) => name)).size > FAULT_LANES;
  for (const [at, kind, subject, , value] of replay.changes) {
    if (kind !== "fault" || Boolean(value) === open.has(subject)) continue;
    const mark = open.get(subject) ?? { from: at, to: replay.end, text: replay.faults[subject].text };
    const name = many ? "faults" : `fault ${replay.faults[subject].name}`;
    if (open.delete(subject)) {
      mark.to = at;
    } else {
      open.set(subject, mark);
      (lanes.get(name) ?? lanes.set(name, []).get(name))?.push(mark);
    }
  }
  return lanes;
}

/** Outages are pale, and their stops are drawn over them. An older result has no stops.
 * @param {ReplayData} replay @param {string} side @returns {Mark[]} */
function outageMarks(replay, side) {
  const marks = (/** @type {ReplayData["outages"]} */ periods, /** @type {string} */ text, late = false) =>
    periods.filter((period) => period[2] === side).map(([from, to]) => ({ from, to, text, late }));
  return [...marks(replay.outages, `${side} outage${replay.exact ? "" : ", in whole windows"}`, replay.stops !== undefined),
    ...marks(replay.stops ?? [], `${side === "publish" ? "publishing" : side} stopped`)];
}

/** @param {ReplayData} replay @returns {[kind: string, name: string, marks: Mark[]][]} */
export function lanesOf(replay) {
  const elections = replay.changes.filter(([at, kind, , , value]) => kind === "role" && value === LEADER && at > 0)
    .map(([at, , queue, node]) => ({ from: at, to: at, text: `${replay.nodes[node]} leads ${replay.queues[queue].name}` }));
  const losses = (replay.losses ?? (replay.lost ? [[replay.end, replay.end, replay.lost]] : []))
    .map(([from, to, count]) => ({ from, to, text: `${lossText(count)}${from === replay.end ? " by the end" : ""}` }));
  /** @type {[string, string, Mark[]][]} */
  const lanes = [["publish", "publish outage", outageMarks(replay, "publish")],
    ["delivery", "delivery outage", outageMarks(replay, "delivery")],
    ["election", "new leader", elections], ["loss", "lost messages", losses]];
  lanes.unshift(...[...faultMarks(replay)]
    .map(([name, marks]) => /** @type {typeof lanes[0]} */ (["fault", name, marks])));
  return lanes.filter(([, , marks]) => marks.some(({ from }) => from <= replay.end));
}

/** The waiting messages of the shown queues: the highest number in each step of the slider.
 * @param {ReplayData} replay @returns {number[]} */
export function backlogOf(replay) {
  const ready = replay.queues.map(() => 0);
  const highest = Array(STEPS + 1).fill(0);
  let step = 0;
  let sum = 0;
  for (const [at, kind, queue, , value] of replay.changes) {
    if (kind !== "length" || at > replay.end) continue;
    while (step < Math.floor(STEPS * at / replay.end)) highest[++step] = sum;
    sum += value - ready[queue];
    ready[queue] = value;
    highest[step] = Math.max(highest[step], sum);
  }
  return highest.fill(sum, step + 1);
}

/** @param {number[]} highest @param {number} most the height of the picture */
export function waitingView(highest, most = Math.max(...highest)) {
  const d = `M0 0${highest.map((count, x) => `V${-count}H${Math.min(x + 1, STEPS)}`).join("")}V0z`;
  return most === 0 ? [] : [html("span", {}, "waiting", html("small", {}, `up to ${most}`)),
    svg("svg", { class: "waiting", viewBox: `0 ${-most} ${STEPS} ${most}`, preserveAspectRatio: "none" },
      svg("path", { d }))];
}

/** @param {number} time @param {number} end */
export function percent(time, end) {
  return `${(100 * Math.min(time, end) / end).toFixed(2)}%`;
}

/** @param {ReturnType<typeof lanesOf>[0]} lane @param {number} end */
export function laneView([kind, name, marks], end) {
  const apart = new Map(marks.filter(({ from }) => from <= end)
    .map((mark) => [[mark.from, mark.to].map((at) => Math.round(STEPS * at / end)).join(), mark]));
  const words = (/** @type {Mark} */ { from, to, text }) =>
    `${text} ${from === to ? "at" : "from"} ${seconds(from)}${from === to ? "" : ` to ${seconds(to)}`}`;
  const label = `${name}: ${marks.slice(0, LIST_MAX).map(words).join("; ")}`;
  return html("div", { class: `lane ${kind}`, role: "img", "aria-label": label },
    ...[...apart.values()].map((mark) => html("i", { "data-from": mark.from, "data-to": mark.to, "data-text": words(mark),
      class: mark.late ? "late" : "",
      style: `left: ${percent(mark.from, end)}; width: ${percent(Math.min(mark.to, end) - mark.from, end)}` })));
}

/** @param {number} end */
export function axisView(end) {
  const power = 10 ** Math.floor(Math.log10(end / 5));
  const step = power * ([1, 2, 5].find((factor) => end / power / factor <= 6) ?? 10);
  const ticks = Array.from({ length: Math.floor(0.95 * end / step) + 1 }, (_, index) =>
    html("span", { style: `left: ${percent(index * step, end)}` }, `${Number((index * step).toPrecision(6))} s`));
  return [html("span", {}), html("div", { class: "axis", "aria-hidden": "true" }, ...ticks)];
}

/** The marks of the lanes at the height of the pointer, within a few pixels of it.
 * @param {Element} over lies on the lanes @param {MouseEvent} event @param {number} time @param {number} end */
function marksNear(over, { clientY }, time, end) {
  const reach = 8 * end / over.getBoundingClientRect().width;
  const marks = [...over.parentElement?.querySelectorAll(".lane") ?? []].filter((lane) => {
    const { top, bottom } = lane.getBoundingClientRect();
    return clientY >= top && clientY <= bottom;
  }).flatMap((lane) => [...lane.querySelectorAll("i")])
    .map(({ dataset }) => ({ from: Number(dataset.from), to: Number(dataset.to), text: dataset.text ?? "" }))
    .filter(({ from, to }) => from - reach < time && time < to + reach);
  const edges = marks.flatMap(({ from, to }) => [from, to]).filter((at) => at <= end && Math.abs(at - time) < reach);
  return { marks, edge: edges.sort((a, b) => Math.abs(a - time) - Math.abs(b - time))[0] };
}

/** @param {ReplayData} replay @param {number} time */
function valuesText(replay, time) {
  const state = stateAt(replay, time);
  const sum = (/** @type {number[]} */ counts) => counts.reduce((all, count) => all + count, 0);
  const unacked = sum(state.held) < 0 ? "" : `, ${sum(state.held)} unacked`;
  return replay.queues.length === 0 ? "" : `${replay.run}: ${sum(state.ready)} waiting${unacked}`;
}

// ---- playing ----

/** Returns a function that gives the time of the run after some seconds of playing. The way from one stop to the next
 * takes a least time, and is slowest at its ends. @param {number[]} stops ascending, from 0 to the end */
function pace(stops) {
  const end = stops[stops.length - 1];
  const least = Math.min(STOP_SECONDS, STOPS_SECONDS / stops.length);
  return (/** @type {number} */ time, /** @type {number} */ played) => {
    let now = time;
    let left = played;
    for (let next = stops.findIndex((at) => at > time); next > 0 && next < stops.length; next++) {
      const [from, gap] = [stops[next - 1], stops[next] - stops[next - 1]];
      const lasts = least + PLAY_SECONDS * gap / end;
      const done = lasts * Math.acos(1 - 2 * (now - from) / gap) / Math.PI + left;
      if (done < lasts) return from + gap * (1 - Math.cos(Math.PI * done / lasts)) / 2;
      [now, left] = [stops[next], done - lasts];
    }
    return end;
  };
}

/** @param {number} speed seconds of the run in a second */
function speedText(speed) {
  const factor = Number((speed < 1 ? 1 / speed : speed).toPrecision(1));
  return factor === 1 || !isFinite(factor) ? "" : `${factor.toLocaleString("en")} × ${speed < 1 ? "slower" : "faster"}`;
}

/** The clock of one or more replays, with its buttons and the slider that lies over a timeline. */
export class Transport {
  /** @param {(time: number) => void} draw */
  constructor(draw) {
    this.draw = draw;
    this.now = 0;
    this.end = 1;
    this.frame = 0; // 0: paused
    /** @type {Replay[]} */
    this.replays = [];
    /** @type {number[]} */
    this.times = [];
    this.after = pace([0, 1]);
    this.clock = html("output", {});
    this.speed = html("span", { class: "speed" });
    this.factor = html("select", { "aria-label": "Speed" }, ...SPEEDS.map((value) =>
      html("option", value === 1 ? { value, selected: "" } : { value }, `Speed ${value} ×`)));
    this.slider = html("input", { type: "range", min: 0, max: STEPS, "aria-label": "Time in the run" });
    this.head = html("div", { class: "head" });
    this.tip = html("div", { class: "tip", hidden: "" });
    this.play = html("button", { type: "button" }, "Play");
    this.previous = html("button", { type: "button" }, "Previous event");
    this.next = html("button", { type: "button" }, "Next event");
    this.controls = html("div", { class: "controls" }, this.play, this.previous, this.next, this.factor, this.speed,
      this.clock);
    this.over = html("div", { class: "over" }, this.slider, this.head, this.tip);
    this.listen();
  }

  listen() {
    const { slider, play, previous, next } = this;
    play.addEventListener("click", () => this.frame ? this.pause(this.now) : this.start(this.now));
    previous.addEventListener("click", () => this.pause(this.times.filter((at) => at < this.now).pop() ?? this.now));
    next.addEventListener("click", () => this.pause(this.times.find((at) => at > this.now) ?? this.now));
    slider.addEventListener("input", () => this.pause(Number((this.end * slider.valueAsNumber / STEPS).toFixed(9))));
    slider.addEventListener("click", (event) => // a click beside a mark means the mark
      this.pause(marksNear(this.over, event, this.now, this.end).edge ?? this.now));
    slider.addEventListener("pointermove", (event) => this.point(event));
    slider.addEventListener("pointerleave", () => { this.tip.hidden = true; });
    slider.addEventListener("keydown", (event) => {
      const button = { " ": play, PageUp: previous, PageDown: next }[event.key];
      button?.click();
      if (button) event.preventDefault();
    });
    addEventListener("beforeprint", () => this.pause(this.now));
  }

  /** @param {Replay[]} replays @param {number} end */
  load(replays, end) {
    const ascending = (/** @type {number[]} */ times) => [...new Set(times)].sort((a, b) => a - b);
    const flights = replays.flatMap((replay) => replay.flights ?? []).flatMap(([sent, ended]) => [sent, ended]);
    this.replays = replays;
    this.end = end;
    this.times = ascending(replays.flatMap(({ events }) => events.map(([at]) => at)));
    this.after = pace(ascending([0, ...replays.flatMap(({ pauses }) => pauses), ...flights.filter((at) => at < end), end]));
  }

  /** Shows the values under the pointer. @param {PointerEvent} event */
  point(event) {
    const { left, width } = this.over.getBoundingClientRect();
    const share = Math.min(Math.max((event.clientX - left) / width, 0), 1);
    const time = Number((share * this.end).toFixed(3));
    const marks = marksNear(this.over, event, time, this.end).marks.slice(0, EVENTS_SHOWN).map(({ text }) => text);
    const lines = [...this.replays.map((replay) => valuesText(replay, time)), ...marks];
    this.tip.replaceChildren(html("b", {}, seconds(time)), ...lines.map((line) => html("div", {}, line)));
    this.tip.style.cssText = `left: ${100 * share}%; translate: ${-100 * share}%`;
    this.tip.hidden = false;
  }

  /** @param {number} time */
  show(time) {
    this.now = time;
    this.clock.value = `${this.frame ? `${time.toFixed(3)} s` : seconds(time)} of ${Number(this.end.toFixed(6))} s`;
    this.slider.valueAsNumber = Math.round(STEPS * time / this.end);
    this.slider.setAttribute("aria-valuetext", seconds(time));
    this.head.style.left = `${100 * time / this.end}%`;
    this.previous.setAttribute("aria-disabled", String(!this.times.some((at) => at < time)));
    this.next.setAttribute("aria-disabled", String(!this.times.some((at) => at > time)));
    this.draw(time);
  }

  /** It draws nothing, so the part of the picture under the pointer stays for its click. */
  stop() {
    cancelAnimationFrame(this.frame);
    this.frame = 0;
    this.play.textContent = "Play";
    this.speed.textContent = "";
    this.clock.removeAttribute("aria-live");
  }

  /** @param {number} time */
  pause(time) {
    this.stop();
    this.show(time);
  }

  /** With reduced motion, it shows only the events, one after the other. @param {number} time */
  start(time) {
    let last = performance.now();
    const tick = () => {
      const played = (performance.now() - last) / 1000;
      const factor = Number(this.factor.value);
      this.frame = requestAnimationFrame(tick);
      if (played < (calm.matches ? 1.5 * STOP_SECONDS / factor : 0.01)) return;
      const step = Math.min(played, 0.1); // a hidden page gets no frames
      const later = calm.matches ? this.times.find((at) => at > this.now) ?? this.end : this.after(this.now, step * factor);
      last = performance.now();
      this.speed.textContent = calm.matches ? "" : speedText((later - this.now) / step);
      if (later < this.end) this.show(later);
      else this.pause(later);
    };
    this.pause(time < this.end ? time : 0);
    this.play.textContent = "Pause";
    this.clock.setAttribute("aria-live", "off");
    this.frame = requestAnimationFrame(tick);
  }
}

/** Returns a function that plays from a time. @param {Element} box @param {Replay} replay */
function playerAdd(box, replay) {
  const [scene, facts, story] = ["scene", "facts", "story"].map((name) => html("div", { class: name }));
  const peak = flowPeak(replay);
  const transport = new Transport((time) => {
    const state = stateAt(replay, time);
    scene.replaceChildren(...sceneView(replay, state));
    facts.replaceChildren(replay.flow ? flowView(replay.flow, state, peak) : "", ...factsView(replay, state));
  });
  const follow = (/** @type {string | undefined} */ name) => {
    if (replay.logs) replay.logs.chosen = name;
    story.replaceChildren(...name === undefined ? [] : storyView(`Trace of ${name}`, storyOf(replay, name),
      (time) => transport.pause(time), () => follow(undefined)));
    transport.pause(transport.now);
  };
  const lanes = lanesOf(replay).flatMap((lane) => [html("span", {}, lane[1]), laneView(lane, replay.end)]);
  if (replay.logs) transport.factor.after(followerOf(scene, () => replay.logs, follow));
  scene.addEventListener("pointerdown", () => transport.stop());
  box.append(scene, transport.controls,
    html("div", { class: "timeline" }, ...waitingView(backlogOf(replay)), ...lanes,
      ...axisView(replay.end), transport.over), story, facts);
  transport.load([replay], replay.end);
  transport.pause(replay.start);
  return (/** @type {number} */ time) => {
    box.closest("details")?.setAttribute("open", "");
    box.scrollIntoView();
    transport.play.focus({ preventScroll: true });
    transport.start(time);
  };
}

/** @param {Element} poster @param {ReplayData} replay @param {(time: number) => void} playFrom */
function posterFill(poster, replay, playFrom) {
  const watch = html("button", { type: "button" }, "Watch it happen");
  const sent = (replay.flights ?? []).filter((flight) => flight[5]).map(([at]) => at);
  watch.addEventListener("click", () => playFrom(Math.min(replay.start, ...sent)));
  poster.append(html("div", { class: "scene" }, ...sceneView(replay, stateAt(replay, replay.start))),
    html("div", { class: "controls" }, watch,
      html("span", { class: "note" }, `${replay.run}, paused at ${seconds(replay.start)}. Each column is one message.`)));
}

for (const box of document.querySelectorAll(".film")) {
  const replay = replayOf(JSON.parse(box.querySelector("script")?.text ?? ""));
  const playFrom = playerAdd(box, replay);
  const poster = document.querySelector(`.poster[data-report="${box.closest("article")?.id}"]`);
  if (poster) posterFill(poster, replay, playFrom);
}

// ---- the table of failures ----

/** @param {Element} code */
export function copyButton(code) {
  const button = html("button", { type: "button", "aria-live": "polite" }, "Copy the command");
  button.addEventListener("click", async () => {
    const copied = await navigator.clipboard?.writeText(code.textContent ?? "").then(() => true, () => false); // plain HTTP has no clipboard
    if (!copied) getSelection()?.selectAllChildren(code);
    button.textContent = copied ? "Copied" : "Selected: now copy it";
  });
  return button;
}

/** A popover lets the focus move behind it, so a cell opens as a modal dialog. @param {HTMLDialogElement} dialog */
function cellDialogBegin(dialog) {
  dialog.removeAttribute("popover");
  for (const button of document.querySelectorAll(`[popovertarget="${dialog.id}"]`)) {
    button.removeAttribute("popovertarget");
    button.addEventListener("click", () => dialog.open ? dialog.close() : dialog.showModal());
  }
  dialog.addEventListener("click", ({ target }) => target === dialog && dialog.close()); // a click outside it
  const code = dialog.querySelector("pre");
  code?.after(copyButton(code));
}

/** Names the variants that a narrow screen hides. @param {Element} scroll */
function hiddenColumnsBegin(scroll) {
  const sign = html("p", { class: "more" });
  const [names, ...heads] = scroll.querySelectorAll("thead tr:first-child th");
  const listed = (/** @type {(box: DOMRect) => boolean} */ isHidden) =>
    heads.filter((head) => isHidden(head.getBoundingClientRect())).map((head) => head.firstChild?.textContent).join(", ");
  const fill = () => {
    const before = listed(({ left }) => left < names.getBoundingClientRect().right - 8);
    const after = listed(({ right }) => right > scroll.getBoundingClientRect().right + 8);
    sign.textContent = `Scroll for ${[before && `← ${before}`, after && `${after} →`].filter(Boolean).join(" or ")}`;
    sign.hidden = scroll.scrollWidth <= scroll.clientWidth || !(before || after);
  };
  scroll.before(sign);
  scroll.addEventListener("scroll", fill);
  new ResizeObserver(fill).observe(scroll);
}

for (const dialog of document.querySelectorAll("dialog")) {
  if (dialog.matches(".cell")) cellDialogBegin(dialog);
}
document.querySelectorAll(".matrix .scroll").forEach(hiddenColumnsBegin);

// Paper cannot unfold a section. A study prints its overview, and only the sections that the reader has opened.
addEventListener("beforeprint", () => {
  const folded = [...document.querySelectorAll("details")]
    .filter((section) => !section.open && section.matches("article:not(:has(.overview)) details"));
  folded.forEach((section) => { section.open = true; });
  addEventListener("afterprint", () => folded.forEach((section) => { section.open = false; }), { once: true });
});
