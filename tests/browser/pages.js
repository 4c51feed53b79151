// Tests the reports and figures in the current directory. tests/browser/run writes them.
const assert = require("node:assert/strict");
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const { test, before, after } = require("node:test");
const { pathToFileURL } = require("node:url");
const { DESKTOP, PHONE, assertFits, assertReadable, browserLaunch, noiseOf, pasted, printed } = require("./tools.js");

const PAPER = { width: 680, height: 1000 }; // A4 without its margins
const { CRASHQ, HOSTILE, SHOTS } = process.env;
const files = (ending) => fs.readdirSync(".").filter((file) => file.endsWith(ending));
let browser;

before(async () => {
  browser = await browserLaunch();
});
after(() => browser.close());

// Each test also fails on a message in the console, an exception, a dialog or a request.
function pageTest(name, file, body) {
  test(name, async () => {
    const page = await browser.newPage({ viewport: DESKTOP });
    const address = pathToFileURL(file).href;
    const noise = noiseOf(page, (url) => url === address);
    try {
      await page.goto(address);
      await body(page);
      assert.deepEqual(noise, []);
    } finally {
      await page.close();
    }
  });
}

pageTest("three studies print as three pages, each with its plot", "classic.html", async (page) => {
  const pdf = await page.pdf({ format: "A4" });
  assert.equal(pdf.toString("latin1").match(/\/Type \/Page\b/g).length, 3);
  await page.emulateMedia({ media: "print" });
  assert.equal(await page.locator("figure:visible").count(), 3);
});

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
    await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
    assert.equal(await page.locator("article:not(:has(.overview)) details:not([open])").count(), 0);
    await page.locator("details").evaluateAll((sections) => sections.forEach((section) => { section.open = true; }));
    for (const replay of await page.locator(".film").all()) {
      await replay.locator("input").press("End");
      const [now, end] = (await replay.locator("output").innerText()).match(/[\d.]+/g).map(Number);
      assert.ok(Math.abs(now - end) < 1e-6);
      await replay.locator("input").fill("400");
    }
    await assertReadable(page);
    await page.emulateMedia({ colorScheme: "dark" });
    await assertReadable(page, { runOnly: ["color-contrast"] });
    await page.emulateMedia({ media: "print" });
    await assertFits(page, PAPER);
  });
}

// Moves the slider to the first position from this time on.
async function clusterAt(page, time) {
  const end = Number((await page.locator("output").innerText()).match(/of ([\d.]+)/)[1]);
  await page.locator(".film input").fill(String(Math.ceil(1000 * time / end - 1e-9)));
  const [, leader, waiting] = await page.locator(".facts td").allTextContents();
  return {
    leader,
    waiting: Number(waiting),
    down: await page.locator(".film .node.down .name").allTextContents(),
    cut: await page.locator(".film .cluster .cut").count(),
    faults: await page.locator(".faults li").allTextContents(),
  };
}

const clusterText = (page) => page.locator(".film .cluster").getAttribute("aria-label");
const clockOf = async (page) => parseFloat(await page.locator("output").innerText());

// The length at the end of the window that begins at this time.
function storedLength(time) {
  const [head, ...rows] = fs.readFileSync("run/timeline.csv", "utf8").split("\n").map((line) => line.split(","));
  return Number(rows.find((row) => Number(row[1]) === time)[head.indexOf("queue_length")]);
}

pageTest("the player shows leaders, dead nodes, cut links and lengths", "run.html", async (page) => {
  const stalled = await clusterAt(page, 1.4);
  assert.ok(stalled.waiting > 10);
  assert.deepEqual(stalled, { leader: "n1", waiting: storedLength(1.3), down: [], cut: 0, faults: ["'backlog': stall of c.1"] });

  await clusterAt(page, 1.496);
  while (await clockOf(page) < 1.5) await page.getByText("Next event").click(); // past the confirms of lost messages
  assert.match(await page.locator("output").innerText(), /^1\.500 s/);
  assert.match(await clusterText(page), /^n1: down, n2: follower, n3: follower,/);
  await page.getByText("Previous event").click();
  assert.match(await clusterText(page), /^n1: leader, n2: follower, n3: follower, p.1: connected to n1, c.1: connected to n1$/);

  const replaced = await clusterAt(page, 2.4);
  assert.match(replaced.leader, /^n[23]$/);
  assert.deepEqual([replaced.down, replaced.faults], [["n1"], ["'death': kill of n1"]]);
  assert.match(await clusterText(page), /p.1: connected to n[23], c.1: connected to n[23]$/);
  const cut = await clusterAt(page, 3.2);
  assert.deepEqual([cut.down, cut.cut, cut.faults], [[], 1, ["'wire': link n2 → n3 is cut"]]);
  await assertReadable(page);
  const healed = await clusterAt(page, 3.8);
  assert.deepEqual([healed.cut, healed.faults], [0, ["none"]]);
});

const result = JSON.parse(fs.readFileSync("run/result.json", "utf8"));
const trace = fs.readFileSync("run.jsonl", "utf8").trim().split("\n").map((line) => JSON.parse(line));
const traced = (kind) => trace.filter(({ event }) => event === kind);
const named = (kind) => new Set(traced(kind).map(({ message }) => message));
const lostNames = [...named("answered")].filter((name) => !named("delivered").has(name));
const killed = traced("killed")[0].time;
const elected = traced("elected").find(({ time }) => time > killed);

// The messages that a node has at a time, or had when it crashed.
function tracedLog(node, at) {
  const log = new Set();
  for (const { event, message } of trace.filter(({ time, actor }) => time <= at && actor === node)) {
    if (["appended", "replicated", "recovered"].includes(event)) log.add(message);
    else if (["removed", "discarded"].includes(event)) log.delete(message);
    else if (event === "restarted") log.clear();
  }
  return log;
}

const titles = (cells) => cells.evaluateAll((all) => all.map(({ title }) => title));

async function assertLogs(box, time) {
  const columns = await titles(box.locator(".replica").first().locator("i"));
  assert.ok(columns.length >= 18);
  for (const [row, node] of ["n1", "n2", "n3"].entries()) {
    const log = tracedLog(node, time);
    assert.deepEqual(await titles(box.locator(".replica").nth(row).locator(".held")), columns.filter((name) => log.has(name)));
  }
  for (const [row, kind] of ["confirmed", "delivered"].entries()) {
    const done = traced(kind).filter((event) => event.time <= time).map(({ message }) => message);
    assert.deepEqual(await titles(box.locator(".answer").nth(row).locator(".held")), columns.filter((name) => done.includes(name)));
  }
}

pageTest("the logs of the replicas are those of the trace", "run.html", async (page) => {
  for (const time of [0.6, 1.2, 1.48, 1.6, 2.2, 2.6, 3.2, 4]) {
    await clusterAt(page, time);
    await assertLogs(page.locator(".film"), await clockOf(page));
  }
});

for (const [file, begin] of [["run.html", "The"], ["comparison.html", "With lazy, the"], ["several.html", "With lazy, the"]]) {
  pageTest(`${file} shows the moment of the loss first, or within a screen of its answer`, file, async (page) => {
    const poster = page.locator(".poster").first();
    assert.equal(lostNames.length, result.messages.lost);
    assert.equal(await poster.locator(".lead").innerText(), `${begin} leader n1 was killed after it had confirmed ` +
      `${lostNames.length} messages that no follower had yet; ${elected.actor} took over without them, so they are lost.`);
    await assertLogs(poster, killed);
    assert.deepEqual(await titles(poster.locator(".replica.down .held.lost")), lostNames);
    assert.deepEqual(await titles(poster.locator(".follower .lacks")), [...lostNames, ...lostNames]);
    for (const [name, viewport] of Object.entries({ desktop: DESKTOP, phone: PHONE })) {
      await page.setViewportSize(viewport);
      const { y, height } = await poster.locator(".replica").last().boundingBox();
      const answer = await page.locator(".conclusion + :is(.table, .overview)").first().boundingBox();
      assert.ok(y + height < viewport.height + (answer.y < y ? answer.y + answer.height : 0));
      if (SHOTS) await page.screenshot({ path: `${SHOTS}/${file}-first-${name}.png` });
    }
  });
}

pageTest("a run without a loss has logs, and no picture of a loss", "runs.html", async (page) => {
  assert.equal(await page.locator(".poster, .lost, .lacks, .lane.loss, .token.followed").count(), 0);
  assert.ok(await page.locator(".replica.leader .held").count() > 10);
});

// Clicks a button with the clock of the page stopped, and returns what the player shows in each tenth of a second.
async function watch(page, button, tenths) {
  const seen = [];
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(3600000);
  await button.dispatchEvent("click");
  while (seen.length < tenths) {
    seen.push(await page.locator(".film").evaluate((replay) => ({
      time: parseFloat(replay.querySelector("input").getAttribute("aria-valuetext")),
      head: parseFloat(replay.querySelector(".head").style.left),
      candidate: replay.querySelector(".node.candidate .name")?.textContent,
      flying: replay.querySelector(".flying text")?.textContent ?? "",
      letter: replay.querySelector(".flying.followed")?.getAttribute("transform"),
    })));
    await page.clock.fastForward(100);
  }
  return seen;
}

pageTest("playing shows the lost message on its way, and slows down for the election", "run.html", async (page) => {
  const seen = await watch(page, page.getByText("Watch it happen"), 170);
  const [published, appended] = ["published", "appended"].map((kind) => traced(kind).find(({ message }) => message === lostNames[0]));
  const travelling = seen.filter(({ letter }) => letter);
  assert.ok(new Set(travelling.map(({ letter }) => letter)).size >= 5);
  assert.ok(travelling.every(({ time, flying }) =>
    flying.includes(lostNames[0]) && time >= published.time - 1e-6 && time <= appended.time + 1e-6));
  assert.ok(elected.time - killed < 0.005);
  assert.ok(seen.filter(({ candidate }) => candidate === elected.actor).length >= 10);
  assert.ok(seen.some(({ flying }) => flying === "votes for it"));
  assert.ok(seen.every(({ time, head }, i) => time >= (seen[i - 1]?.time ?? 0) && Math.abs(head - 25 * time) < 0.01));

  await page.getByRole("button", { name: "Pause" }).dispatchEvent("click");
  const paused = await clockOf(page);
  await page.clock.runFor(1000);
  assert.equal(await clockOf(page), paused);
  await assertLogs(page.locator(".film"), paused);
});

pageTest("the keyboard steps and plays, and playing stops at the end", "run.html", async (page) => {
  const slider = page.locator(".film input");
  await slider.press("PageDown");
  assert.ok(Math.abs(await clockOf(page) - traced("leaderless").find(({ time }) => time > killed).time) < 1e-6);
  await slider.press("PageUp");
  assert.equal(await clockOf(page), killed);
  await slider.press("End");
  await slider.press("ArrowLeft");
  assert.equal(await clockOf(page), 3.996);
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(3600000);
  await slider.press(" ");
  assert.equal(await page.locator(".film button").first().innerText(), "Pause");
  await page.clock.runFor(2000);
  assert.deepEqual([await clockOf(page), await page.locator(".film button").first().innerText()], [4, "Play"]);
});

pageTest("with reduced motion, playing shows only events", "run.html", async (page) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  const times = new Set((await watch(page, page.getByText("Play", { exact: true }), 62)).map(({ time }) => time));
  assert.equal(times.size, 5);
  for (const time of times) assert.ok(trace.some((event) => Math.abs(event.time - time) < 1e-6));
});

pageTest("the timeline marks faults, outages, elections and losses, and a click seeks", "run.html", async (page) => {
  const marks = (kind) => page.locator(`.lane.${kind} i`).evaluateAll((all) =>
    all.map(({ style }) => [parseFloat(style.left), parseFloat(style.width)].map((share) => Math.round(share * 4))));
  const hundredths = (start, end) => [Math.round(100 * start), Math.round(100 * (end - start))];
  assert.deepEqual(await marks("fault"), [[100, 100], [150, 100], [300, 50]]);
  assert.deepEqual(await marks("election"), [hundredths(elected.time, elected.time)]);
  assert.ok(result.outage.delivery.periods.length > 0);
  for (const side of ["publish", "delivery"]) {
    const { periods, stops } = result.outage[side];
    const spans = [...periods, ...stops].map(({ start, end }) => String(hundredths(start, end)));
    assert.deepEqual(new Set((await marks(side)).map(String)), new Set(spans));
    assert.equal(await page.locator(`.lane.${side} i:not(.late)`).count(), stops.length);
  }
  assert.equal(await page.locator(".lane.loss").getAttribute("aria-label"),
    `lost messages: ${lostNames.length} confirmed messages are lost at 1.500 s`);
  const lane = page.locator(".lane.election");
  await lane.scrollIntoViewIfNeeded();
  const { x, y, width } = await lane.boundingBox();
  await page.mouse.click(x + 0.7 * width, y + 5);
  assert.ok(Math.abs(await clockOf(page) - 2.8) < 0.01);
  await page.mouse.click(x + width * elected.time / 4 + 4, y + 5);
  assert.ok(Math.abs(await clockOf(page) - elected.time) < 1e-6);
  await assertLogs(page.locator(".film"), elected.time);
});

pageTest("without a repetition, the player shows only stored values", "stored.html", async (page) => {
  assert.deepEqual(await clusterAt(page, 1.4),
    { leader: "unknown", waiting: storedLength(1.3), down: [], cut: 0, faults: ["'backlog': c.1"] });
  assert.equal(await page.locator(".poster, .logs").count(), 0);
  assert.equal(await page.locator(".lane.fault").count(), 3);
  assert.ok((await watch(page, page.getByText("Play", { exact: true }), 20)).pop().time > 1.5);
});

pageTest("the player of a real run follows its history", "live.html", async (page) => {
  assert.deepEqual((await clusterAt(page, 2)).down, ["n1"]);
  assert.deepEqual((await clusterAt(page, 3)).down, []);
});

pageTest("stepping shows each of six messages, and no label covers a name", "six.html", async (page) => {
  await page.locator(".film input").press("Home");
  const { told, covered, labels } = await page.locator(".film").evaluate((replay) => {
    const next = [...replay.querySelectorAll("button")].pop();
    const seen = { told: [], covered: [], labels: 0 };
    const boxes = (selector) => [...replay.querySelectorAll(selector)].filter((part) => part.tagName !== "text" || part.textContent)
      .map((part) => part.getBoundingClientRect());
    while (next.getAttribute("aria-disabled") === "false") {
      next.click();
      const now = replay.querySelector("output").value.split(" of ")[0];
      seen.told.push(...[...replay.querySelectorAll(".events li")].map((item) => item.textContent).filter((text) => text.startsWith(now)));
      seen.labels += boxes(".flying text").length;
      for (const a of boxes(".token > *")) {
        if (boxes(".name").some((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)) seen.covered.push(now);
      }
    }
    return seen;
  });
  for (const number of [1, 2, 3, 4, 5, 6]) assert.ok(told.some((text) => text.endsWith(`alice.1/${number} is confirmed`)), number);
  assert.ok(told.some((text) => /2 confirmed messages are lost: alice\.1\/\d, alice\.1\/\d$/.test(text)));
  assert.ok(labels > 0);
  assert.deepEqual(covered, []);
});

pageTest("a click on a message tells its story, and the pointer shows values", "run.html", async (page) => {
  await page.locator(`.film .replica [title="${lostNames[1]}"]`).first().click();
  const story = await page.locator(".story li").allTextContents();
  assert.ok([`n1 has ${lostNames[1]}`, "killed", "never delivered"].every((words) => story.some((line) => line.includes(words))));
  await page.locator(".story li button").first().click();
  assert.ok(Math.abs(await clockOf(page) - traced("appended").find(({ message }) => message === lostNames[1]).time) < 1e-6);
  const { width } = await page.locator(".over").boundingBox();
  await page.locator(".film input").hover({ position: { x: width * 1.4 / 4, y: 5 } });
  const [time, waiting] = (await page.locator(".tip").innerText()).match(/^([\d.]+) s\n.*: (\d+) waiting/).slice(1).map(Number);
  assert.ok(Math.abs(time - 1.4) < 0.01 && Math.abs(waiting - storedLength(1.3)) < 5);
});

pageTest("a higher speed plays further", "run.html", async (page) => {
  await page.getByLabel("Speed").selectOption("8");
  assert.equal((await watch(page, page.getByText("Play", { exact: true }), 60)).pop().time, 4);
});

pageTest("the player shows each partition with its group, and steps to each lost message", "log.html", async (page) => {
  const { messages } = JSON.parse(fs.readFileSync("log/result.json", "utf8"));
  await page.locator(".film input").fill("300");
  const heads = await page.locator(".film .part > p:first-child").allInnerTexts();
  assert.deepEqual(heads.map((head) => /web\.1p(\d).* read by worker\.\d$/.exec(head)?.[1]), ["0", "1", "2"]);
  assert.match(await page.locator(".film .group").innerText(), /coordinated by n\d$/);
  await page.locator(".film input").press("Home");
  const told = await page.locator(".film").evaluate((replay) => {
    const [next, lines] = [[...replay.querySelectorAll("button")].pop(), new Set()];
    for (; next.getAttribute("aria-disabled") === "false"; next.click()) {
      replay.querySelectorAll(".events li").forEach((item) => lines.add(item.textContent));
    }
    return [...lines].filter((line) => line.includes("is confirmed")).length;
  });
  assert.deepEqual([told, told > 12], [messages.lost, true]);
});

const splitCell = (page) => page.locator(".matrix tr", { hasText: "producers-split" }).locator("button").nth(1);

pageTest("the demo's table prints the numbers of the terminal", "demo.html", async (page) => {
  const text = String(spawnSync(CRASHQ, ["report", "demo"]).stdout);
  const rows = [...text.slice(text.indexOf("\nno failure")).matchAll(/^\S.*?((?: +(?:lost )?[\d.]+){4})(?: {2}|$)/gm)];
  const paper = (await printed(page)).replace(/\s+/g, " ");
  assert.equal(rows.length, 12);
  for (const [row, cells] of rows) assert.ok(paper.includes(cells.replace(/ +/g, " ")), row);
  assert.match(paper, /To lose nothing.* Loss .* Availability .* Latency .* Cost .*Longest wait/);
});

pageTest("the demo opens with its decision and its plot", "demo.html", async (page) => {
  for (const viewport of [DESKTOP, PHONE]) {
    await page.setViewportSize(viewport);
    const [decision, plot, table] = await Promise.all([".conclusion", "figure", ".matrix"].map((part) => page.locator(part).first().boundingBox()));
    assert.ok(decision.y < plot.y && plot.y - decision.y < viewport.height && plot.y < table.y);
  }
});

pageTest("a cell's command gives the numbers of its worst seed in an empty folder", "demo.html", async (page) => {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await splitCell(page).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("button", { name: "Copy the command" }).click();
  await dialog.getByText("Copied").waitFor();
  const { seed, scorecard } = pasted(await page.evaluate(() => navigator.clipboard.readText()));
  assert.ok(scorecard.lost.value > 0);
  assert.match(await dialog.innerText(), new RegExp(`95 % interval.\\sseed ${seed}\\n(longest .*\\n)+lost\\t.*\\t${scorecard.lost.value}\\n`));
});

pageTest("a keyboard opens a cell, stays in it, and returns to it", "demo.html", async (page) => {
  assert.equal(await page.locator("dialog:visible").count(), 0);
  await splitCell(page).press("Enter");
  if (SHOTS) await page.screenshot({ path: `${SHOTS}/cell.png` });
  await assertReadable(page);
  for (let presses = 0; presses < 8; presses++) {
    await page.keyboard.press("Tab");
    assert.ok(await page.evaluate(() => document.activeElement.matches("body, dialog[open], dialog[open] *")));
  }
  await page.getByRole("button", { name: "Close" }).press("Enter");
  assert.equal(await page.locator("dialog:visible").count(), 0);
  assert.ok(await splitCell(page).evaluate((cell) => cell === document.activeElement));
});

pageTest("a dark phone names the hidden designs, and keeps the names of the rows", "demo.html", async (page) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await assertFits(page, { width: 390, height: 844 });
  for (const [index, row] of ["failures that lost messages", "producers-split"].entries()) {
    const table = page.locator(".matrix").nth(index);
    await table.getByText(/^Scroll for .*quorum.* →$/).waitFor();
    await table.locator(".scroll").evaluate((scroll) => { scroll.scrollLeft = scroll.scrollWidth; });
    await table.getByText(/^Scroll for ← active[^→]*$/).waitFor();
    assert.ok((await table.getByRole("rowheader", { name: row }).boundingBox()).x >= 0);
    if (SHOTS) await table.screenshot({ path: `${SHOTS}/table-${index + 1}-phone.png` });
  }
  await assertReadable(page, { runOnly: ["color-contrast"] });
});

pageTest("the page of a comparison and a check is short, and has each picture once", "designs.html", async (page) => {
  assert.ok(await page.evaluate(() => document.documentElement.scrollHeight) <= 6000);
  const pictures = await page.evaluate(() => [...document.images].map(({ src }) => src));
  assert.equal(new Set(pictures).size, pictures.length);
  assert.equal(await page.locator(".cluster:visible").count(), 1);
  await page.getByText("Watch it happen").click();
  assert.ok(await page.locator(".film .cluster").isVisible());
});

pageTest("hostile names stay text", "hostile.html", async (page) => {
  assert.equal(await page.locator("h1").textContent(), HOSTILE);
  assert.ok((await page.title()).startsWith(HOSTILE));
  assert.ok((await page.locator("td").allTextContents()).includes(HOSTILE));
  assert.deepEqual((await clusterAt(page, 2.4)).faults, [`'${HOSTILE}': kill of n1`]);
  assert.ok((await page.locator(".timeline > span").allTextContents()).includes(`fault ${HOSTILE}`));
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
