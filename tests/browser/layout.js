// Tests that the page of `crashq explore` shows its moving parts without overlaps, in Chromium and Firefox, on a laptop and a phone.
const assert = require("node:assert/strict");
const path = require("node:path");
const { describe, test, before, after } = require("node:test");
const { PHONE, exploreStart } = require("./tools.js");
const { launch, press, settled, shows, siteStart } = require("./web_tools.js");

const SCREENS = { laptop: { width: 1366, height: 768 }, phone: PHONE };
const LESSONS = ["1 Active or passive", "2 A confirm can lie", "3 Split brain", "4 Short heartbeat", "5 Slow consumer", "6 Retry storm",
  "7 A lost site"];
const FILES = [["cases/zones-pipeline.yaml", "checkout"], ["../../scenarios/questions/acks-1-or-all.yaml", "acks=1"],
  ["../../scenarios/questions/killed-worker.yaml", "Kafka group"], ["cases/large.yaml", "64 nodes"]];

// Runs in the page, and lists the parts that are off the screen, covered or cut off.
function hiddenParts(selector) {
  const parts = [...document.querySelectorAll(selector)].filter((part) => !part.closest("[hidden]"));
  return parts.length === 0 ? [`no ${selector}`] : parts.filter((part) => {
    const { left, right, top, bottom } = part.getBoundingClientRect();
    return bottom - top < 8 || [top + 2, bottom - 2].some((y) => !part.contains(document.elementFromPoint((left + right) / 2, y)));
  }).map((part) => `${part.getAttribute("class")} ${part.textContent.slice(0, 30)}`);
}

// Runs in the page, and lists the boxes that overlap, the labels that leave their shapes, and the links that pass behind a shape.
function overlaps() {
  const found = document.documentElement.scrollWidth > innerWidth ? ["the page is too wide"] : [];
  const boxesOf = (root, selector) => [...root.querySelectorAll(selector)].map((part) => ({ part, box: part.getBoundingClientRect() }));
  const meet = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
  const apart = (boxes) => boxes.forEach((a, index) => boxes.slice(index + 1).forEach((b) =>
    meet(a.box, b.box) && found.push(`${a.part.textContent.slice(0, 30)} overlaps ${b.part.textContent.slice(0, 30)}`)));
  apart(boxesOf(document, "h1, #lessons, .tools button, #question, #hint, #steps button, .title > *, .headline div, .words, .stations, " +
    ".picture, .shelf, .foot > *, .timeline, .legend"));
  apart(boxesOf(document, ".controls > *"));
  for (const flow of document.querySelectorAll(".flow")) apart(boxesOf(flow, ".station, .again"));
  for (const cluster of document.querySelectorAll(".cluster")) {
    const shapes = [...cluster.querySelectorAll(".node circle, .client rect")];
    apart([...cluster.querySelectorAll(".client rect, .node .name, .zone text, .alarm, .remark")].map((part) => ({ part, box: part.getBoundingClientRect() })));
    for (const shape of shapes) {
      const labels = [...shape.parentElement.querySelectorAll("text")];
      found.push(...labels.filter((text) => text.getBBox().width > shape.getBBox().width).map((text) => `${text.textContent} is too wide`));
    }
    for (const link of cluster.querySelectorAll(".node").length > 9 ? [] : cluster.querySelectorAll(".link")) {
      const points = Array.from({ length: 41 }, (_, step) => link.getPointAtLength(link.getTotalLength() * step / 40));
      const crossed = shapes.filter((shape) => points.some((point) => shape.isPointInFill(point)));
      if (crossed.length !== 2) found.push(`a link touches ${crossed.map((shape) => shape.parentElement.textContent)}`);
    }
  }
  return found;
}

// Runs in the page, and returns what differs between several frames of playing.
async function motion() {
  const [places, clocks] = [new Set(), new Set()];
  for (const began = performance.now(); clocks.size < 4 || performance.now() - began < 300;) {
    await new Promise(requestAnimationFrame);
    const { x, y } = document.querySelector("#dock button").getBoundingClientRect();
    places.add(`${x} ${y}`);
    clocks.add(document.querySelector("#dock output").value);
  }
  return { places: places.size, long: [...clocks].filter((clock) => /\.\d{4}.* of/.test(clock)) };
}

for (const name of ["chromium", "firefox"]) describe(name, () => {
  let browser, native, page;

  before(async () => {
    native = await exploreStart();
    browser = await launch(name, await siteStart(), process.cwd());
    page = await browser.newPage();
    page.setDefaultTimeout(120000);
    await page.goto(native.address);
    await settled(page);
  });
  after(() => Promise.all([browser?.close(), native?.server.kill()]));

  // A phone has room for the moving parts of both sides of a lesson, and of one side of a larger system.
  async function assertLayout(title, isLesson) {
    const problems = [];
    await settled(page);
    for (const [screen, viewport] of Object.entries(SCREENS)) {
      const shot = (state) => process.env.SHOTS && page.screenshot({ path: `${process.env.SHOTS}/${name}-${screen}-${title}-${state}.png` });
      const sides = screen === "laptop" || isLesson ? ".side" : ".side:first-child";
      const moving = `${sides} :is(.station, .cluster, .part:first-child .replica), #dock .controls button`;
      await page.setViewport(viewport);
      await page.evaluate(() => scrollTo(0, 0));
      await shot("first");
      const first = await page.evaluate(hiddenParts, `#share, #question, #hint, .side :is(.title, .headline)${screen === "laptop" ? `, ${moving}, .legend` : ""}`);
      const still = await page.evaluate(overlaps);
      const time = await page.$eval("#dock input", ({ value }) => value);
      await press(page, "Watch it");
      const { places, long } = await page.evaluate(motion);
      await press(page, "Pause");
      await shot("playing");
      const playing = [...await page.evaluate(hiddenParts, moving), ...await page.evaluate(overlaps), ...long, ...places > 1 ? ["Pause moves"] : []];
      problems.push(...[...first, ...still].map((text) => `${screen}: ${text}`), ...playing.map((text) => `${screen}, playing: ${text}`));
      await page.$eval("#dock input", (slider, value) => Object.assign(slider, { value }).dispatchEvent(new Event("input")), time);
    }
    assert.deepEqual(problems, []);
  }

  for (const lesson of LESSONS) test(`${name}: lesson ${lesson}`, async () => {
    await press(page, lesson);
    await shows(page, ".tab[aria-current=true]", lesson);
    await page.$eval("#steps .call", (button) => button.click());
    await shows(page, "#steps", "Watch it");
    await assertLayout(lesson[0], true);
  });

  for (const [file, words] of FILES) test(`${name}: ${path.basename(file)}`, async () => {
    await (await page.$("#chooser")).uploadFile(path.join(__dirname, file));
    await shows(page, "#question", words);
    await assertLayout(path.basename(file, ".yaml"), false);
  });
});
