// See tests/browser/bench.
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const { DESKTOP, browserLaunch, exploreStart } = require("./tools.js");

const { CRASHQ, TURNS = 15, ACTIONS = 1000 } = process.env;
const STARTERS = ["scenarios/one-node.yaml", "scenarios/two-primaries.yaml", "scenarios/start-here/primary-crash.yaml"];
const median = (values) => values.sort((a, b) => a - b)[values.length >> 1];

// Runs in the page: changes the prefetch, and returns the milliseconds until the frames with the answer and with the replay.
async function action(value) {
  const side = document.querySelector(".side");
  const list = document.querySelector("select[aria-label^=Prefetch]");
  const until = (fact) => new Promise((resolve) => new MutationObserver((_, observer) => {
    if (fact()) resolve(observer.disconnect());
  }).observe(side, { attributes: true }));
  const began = performance.now();
  const painted = () => new Promise((resolve) => requestAnimationFrame(() => resolve(performance.now() - began)));
  list.value = value;
  list.dispatchEvent(new Event("change"));
  await until(() => side.classList.contains("stale"));
  return Promise.all([until(() => !side.classList.contains("stale")).then(painted),
    until(() => side.getAttribute("aria-busy") === "false").then(painted)]);
}

// `crashq run` simulates one variant, so the page shows one side. The two take turns.
async function timesMeasure(browser, file, out) {
  const { server, address } = await exploreStart(file);
  const page = await browser.newPage({ viewport: DESKTOP });
  await page.goto(address);
  await page.locator(".side[aria-busy=false]").first().waitFor();
  if (await page.locator(".side:visible").count() > 1) await page.getByRole("button", { name: /^Hide/ }).last().click();
  await page.waitForFunction(() => document.querySelector(".side[aria-busy=false] + .side[hidden]"));
  const words = (await page.locator("#commands pre").innerText()).split(" ").slice(3);
  const turns = [];
  for (let turn = 0; turn < TURNS; turn++) {
    const value = ["1000", "100"][turn % 2];
    const began = performance.now();
    spawnSync(CRASHQ, ["run", file, ...words, "--set", `consumers.worker.prefetch=${value}`, "--out", out, "--force"]);
    turns.push([performance.now() - began, ...await page.evaluate(action, value)]);
  }
  const [run, answer, replay] = [0, 1, 2].map((column) => median(turns.map((times) => times[column])));
  console.log(`${file}: run ${run.toFixed(0)} ms; answer ${answer.toFixed(0)} ms, ${(answer / run).toFixed(2)} times ` +
    `(target: 1.5); player ${replay.toFixed(0)} ms, ${(replay / run).toFixed(2)} times`);
  server.kill();
  await page.close();
}

async function memoryMeasure() {
  const { server, address } = await exploreStart();
  const text = "duration: 1s\nqueues: {q: {}}\nproducers: {p: {queue: q, rate: 10/s}}\nconsumers: {c: {queue: q}}\n";
  const memory = () => fs.readFileSync(`/proc/${server.pid}/status`, "utf8").match(/RssAnon:\s*(.*)/)[1];
  let early;
  for (let count = 1; count <= ACTIONS; count++) {
    const edits = [{ action: "strike", name: "kill", target: "n1", at: `${count % 1000}ms` }];
    await (await fetch(`${address}run`, { method: "POST", body: JSON.stringify({ text, edits }) })).text();
    if (count === 20) early = memory();
  }
  console.log(`memory of the server: ${early} after 20 actions, ${memory()} after ${ACTIONS} (target: no growth)`);
  server.kill();
}

(async () => {
  const folder = fs.mkdtempSync(`${os.tmpdir()}/bench-`);
  const browser = await browserLaunch();
  for (const file of STARTERS) await timesMeasure(browser, file, `${folder}/result`);
  await browser.close();
  fs.rmSync(folder, { recursive: true });
  await memoryMeasure();
})();
