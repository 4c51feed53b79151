// Tests the reports and figures in the current directory. tests/browser/run writes them.
const assert = require("node:assert/strict");
const fs = require("node:fs");
const { test, before, after } = require("node:test");
const { pathToFileURL } = require("node:url");
const axe = require("axe-core");
const { chromium } = require("playwright-core");

const DESKTOP = { width: 1100, height: 900 };
const PHONE = { width: 360, height: 740 };
const PAPER = { width: 680, height: 1000 }; // A4 without its margins
const OFFLINE = [
  "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
  "--disable-sync", "--host-resolver-rules=MAP * ~NOTFOUND",
];
const { CHROMIUM, HOSTILE, SHOTS } = process.env;
const files = (ending) => fs.readdirSync(".").filter((file) => file.endsWith(ending));
let browser;

before(async () => {
  browser = await chromium.launch({ executablePath: CHROMIUM, args: OFFLINE });
});
after(() => browser.close());

// Each test also fails on a message in the console, an exception, a dialog or a request.
function pageTest(name, file, body) {
  test(name, async () => {
    const page = await browser.newPage({ viewport: DESKTOP });
    const address = pathToFileURL(file).href;
    const noise = [];
    page.setDefaultTimeout(120000);
    page.on("console", (message) => noise.push(message.text()));
    page.on("pageerror", (error) => noise.push(error.message));
    page.on("dialog", (dialog) => noise.push("a dialog") && dialog.dismiss());
    page.on("request", (request) => request.url() === address || noise.push(request.url()));
    try {
      await page.goto(address);
      await body(page);
      assert.deepEqual(noise, []);
    } finally {
      await page.close();
    }
  });
}

async function assertReadable(page) {
  await page.evaluate(axe.source);
  const findings = await page.evaluate(async () => {
    const { violations } = await window.axe.run({ resultTypes: ["violations"] });
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 200)}`);
  });
  assert.deepEqual(findings, []);
  await page.evaluate(() => Promise.all([...document.images].map((image) => image.decode())));
}

async function assertFits(page, viewport) {
  await page.setViewportSize(viewport);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), viewport.width);
}

for (const file of files(".html")) {
  pageTest(`${file} is accessible, and fits a desktop, a phone and paper`, file, async (page) => {
    assert.ok(await page.locator(".conclusion li").count() > 0);
    assert.equal(await page.locator("img:not(picture img), script:not([type])").count(), 0);
    assert.doesNotMatch(await page.locator("main").innerText(), /\b(nan|NaN|undefined)\b|\(null\)/);
    if (SHOTS) await page.pdf({ path: `${SHOTS}/${file}.pdf`, format: "A4" });
    for (const [name, viewport] of Object.entries({ desktop: DESKTOP, phone: PHONE })) {
      await assertFits(page, viewport);
      if (SHOTS) await page.screenshot({ path: `${SHOTS}/${file}-${name}.png`, fullPage: true });
    }
    for (const film of await page.locator(".film").all()) {
      await film.locator("input").press("End");
      const [now, end] = (await film.locator("output").innerText()).match(/[\d.]+/g).map(Number);
      assert.ok(Math.abs(now - end) < 1e-6);
      await film.locator("input").fill("400");
    }
    await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
    assert.equal(await page.locator("details:not([open])").count(), 0);
    await assertReadable(page);
    await page.emulateMedia({ media: "print" });
    await assertFits(page, PAPER);
  });
}

// Moves the slider to the first position from this time on.
async function clusterAt(page, time) {
  const end = Number((await page.locator("output").innerText()).match(/of ([\d.]+)/)[1]);
  await page.locator(".film input").fill(String(Math.ceil(1000 * time / end - 1e-9)));
  const [, leader, waiting] = await page.locator(".stage td").allTextContents();
  return {
    leader,
    waiting: Number(waiting),
    down: await page.locator(".cluster .down .name").allTextContents(),
    cut: await page.locator(".cluster .cut").count(),
    faults: await page.locator(".faults li").allTextContents(),
  };
}

// The length at the end of the window that begins at this time.
function storedLength(time) {
  const [head, ...rows] = fs.readFileSync("run/timeline.csv", "utf8").split("\n").map((line) => line.split(","));
  return Number(rows.find((row) => Number(row[1]) === time)[head.indexOf("queue_length")]);
}

pageTest("the slider shows leaders, dead nodes, cut links and lengths", "run.html", async (page) => {
  const stalled = await clusterAt(page, 1.4);
  assert.ok(stalled.waiting > 10);
  assert.deepEqual(stalled, { leader: "n1", waiting: storedLength(1.3), down: [], cut: 0, faults: ["'backlog': stall of c.1"] });

  await page.getByText("Next event").click();
  assert.match(await page.locator("output").innerText(), /^1\.500 s/);
  assert.equal(await page.locator(".cluster").getAttribute("aria-label"), "n1: down, n2: up, n3: up");
  await page.getByText("Previous event").click();
  assert.equal(await page.locator(".cluster").getAttribute("aria-label"), "n1: leader, n2: up, n3: up");

  const replaced = await clusterAt(page, 2.4);
  assert.match(replaced.leader, /^n[23]$/);
  assert.deepEqual([replaced.down, replaced.faults], [["n1"], ["'death': kill of n1"]]);
  const cut = await clusterAt(page, 3.2);
  assert.deepEqual([cut.down, cut.cut, cut.faults], [[], 1, ["'wire': link n2 → n3 is cut"]]);
  await assertReadable(page);
  const healed = await clusterAt(page, 3.8);
  assert.deepEqual([healed.cut, healed.faults], [0, ["none"]]);
});

pageTest("without a repetition, the slider shows only stored values", "stored.html", async (page) => {
  assert.deepEqual(await clusterAt(page, 1.4),
    { leader: "unknown", waiting: storedLength(1.3), down: [], cut: 0, faults: ["'backlog': c.1"] });
});

pageTest("the slider of a real run follows its history", "live.html", async (page) => {
  assert.deepEqual((await clusterAt(page, 2)).down, ["n1"]);
  assert.deepEqual((await clusterAt(page, 3)).down, []);
});

pageTest("hostile names stay text", "hostile.html", async (page) => {
  assert.equal(await page.locator("h1").textContent(), HOSTILE);
  assert.ok((await page.title()).startsWith(HOSTILE));
  assert.ok((await page.locator("td").allTextContents()).includes(HOSTILE));
  assert.deepEqual((await clusterAt(page, 2.4)).faults, [`'${HOSTILE}': kill of n1`]);
});

for (const file of files(".svg")) {
  pageTest(`no label of ${file} is cut off at 88 mm`, file, async (page) => {
    const { width, outside } = await page.evaluate(() => {
      const frame = document.documentElement.getBoundingClientRect();
      const cut = [...document.querySelectorAll("text")].filter((text) => {
        const box = text.getBoundingClientRect();
        return text.textContent.includes("…") ||
          (box.width > 0 && (box.left < -1 || box.top < -1 || box.right > frame.right + 1 || box.bottom > frame.bottom + 1));
      });
      return { width: frame.width, outside: cut.map((text) => text.textContent) };
    });
    if (SHOTS) await page.locator("svg").screenshot({ path: `${SHOTS}/${file}.png` });
    assert.equal(Math.round(width / 96 * 25.4), 88);
    assert.deepEqual(outside, []);
  });
}
