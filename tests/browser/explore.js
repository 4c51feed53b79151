// Tests the page of `crashq explore`, with the scenarios that tests/browser/run has written to the current directory.
const assert = require("node:assert/strict");
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const { test, before, after } = require("node:test");
const { DESKTOP, PHONE, assertFits, assertReadable, browserLaunch, exploreStart, noiseOf, pasted, printed } = require("./tools.js");

const { CRASHQ, HOSTILE, SHOTS } = process.env;
let browser;

before(async () => {
  browser = await browserLaunch();
});
after(() => browser.close());

const settled = (page) => page.waitForFunction(() =>
  document.querySelector(".side[aria-busy=false]") && !document.querySelector(".side[aria-busy=true]:not([hidden])"));
const yaml = (page) => page.locator("#yaml").inputValue();
const lost = async (page) => (await page.locator(".result:visible .measures div:first-child dd").allTextContents()).map(Number);
const named = (page, name) => page.getByRole("button", { name, exact: true }).first();

// Acts, and waits until the text matches and its results are there.
async function causes(page, pattern, act) {
  await act();
  await page.waitForFunction((wanted) => wanted.test(document.querySelector("#yaml").value), pattern);
  await settled(page);
}

async function downloaded(page, act) {
  const [download] = await Promise.all([page.waitForEvent("download"), act()]);
  const file = `downloads/${download.suggestedFilename()}`;
  await download.saveAs(file);
  return fs.readFileSync(file, "latin1");
}

function exploreTest(name, { viewport = DESKTOP, file }, body) {
  test(name, async () => {
    const { server, address } = await exploreStart(...file ? [file] : []);
    const page = await browser.newPage({ viewport });
    const noise = noiseOf(page, (url) => url.startsWith(address));
    try {
      await page.goto(address);
      await settled(page);
      await body(page);
      assert.deepEqual(noise, []);
    } finally {
      server.kill();
      await page.close();
    }
  });
}

const pointer = { press: (control) => control.click(), choose: (list, value) => list.selectOption(value) };
const keyboard = {
  async reach(control) {
    await control.evaluate((target) => { window.sought = target; });
    const page = control.page();
    const place = () => page.evaluate(() => window.sought.compareDocumentPosition(document.activeElement));
    for (let presses = 0, where; (where = await place()) !== 0; presses++) {
      assert.ok(presses < 200, "Tab does not reach it");
      await page.keyboard.press(where & 4 ? "Shift+Tab" : "Tab");
    }
    return page.keyboard;
  },
  press: async (control) => (await keyboard.reach(control)).press("Enter"),
  choose: async (list, value) => (await keyboard.reach(list)).press(value[0]),
};

for (const [way, viewport, user] of [["desktop", DESKTOP, pointer], ["phone", PHONE, pointer], ["keyboard", DESKTOP, keyboard]]) {
  exploreTest(`${way}: a strike, a setting, 30 seeds, downloads and a reload`, { viewport }, async (page) => {
    assert.deepEqual(await lost(page), [0, 0]);
    await user.press(named(page, "Inject a fault into n1 leader"));
    await causes(page, /at: 5s, kill: n1/, () => user.press(page.locator("#menu button").first()));
    const [passive, active] = await lost(page);
    assert.deepEqual([passive > 0, active], [true, 0]);
    assert.match(await page.locator(".why").innerText(), new RegExp(`confirmed ${passive} messages that no follower had`));
    assert.equal(await page.locator(".headline .worse").first().innerText(), `lost in the whole run\n${passive}`);

    await causes(page, /fsync: never/, () => user.choose(page.getByLabel("Fsync, active"), "never"));
    assert.match(await yaml(page), /# a burst leaves/);
    await user.press(named(page, "Run 30 seeds"));
    await page.locator("#study img").waitFor();
    assert.match(await page.locator("#study li").first().innerText(), /passive.* lost/i);
    assert.match(await page.locator("#study tbody tr").first().innerText(), /^lost\s+[\d.]+ ± [\d.]+/);
    assert.match(await downloaded(page, () => user.press(named(page, "Download SVG"))), /<svg/);

    const [text, fingerprints] = [await yaml(page), await page.locator(".fingerprint").allInnerTexts()];
    assert.equal(await downloaded(page, () => user.press(named(page, "Download the scenario"))), text);
    const repeated = (await page.locator("#commands pre").allTextContents()).map((command) => pasted(command).fingerprint);
    assert.deepEqual([repeated, new Set(repeated).size], [fingerprints, 2]);
    if (user === pointer) await assertReadable(page);
    await assertFits(page, viewport);
    if (SHOTS) await page.screenshot({ path: `${SHOTS}/explore-${way}.png`, fullPage: true });

    await page.reload();
    await settled(page);
    assert.deepEqual([await yaml(page), await page.locator(".fingerprint").allInnerTexts()], [text, fingerprints]);
    await causes(page, /^(?![^]*fsync)/, () => user.press(named(page, "Undo")));
  });
}

exploreTest("the first click answers the first question, and the second gives a figure", {}, async (page) => {
  assert.match(await page.locator("#hint").innerText(), /^There are no faults yet/);
  await causes(page, /kill: n1/, () => named(page, "Kill n1").click());
  assert.match(await page.locator("#hint").innerText(), /^\s*Passive replication does/);
  assert.equal(await page.locator("#sides .measures div:visible, #results .measures div:visible").count(), 6);
  if (SHOTS) await page.screenshot({ path: `${SHOTS}/explore.png` }); // plots/gallery/explore.png
  await page.emulateMedia({ colorScheme: "dark" });
  await assertReadable(page, { runOnly: ["color-contrast"] });
  await named(page, "Get a plot").click();
  assert.match(await downloaded(page, () => named(page, "Download PDF").click()), /^%PDF/);
  assert.match(await downloaded(page, () => named(page, "Download the report").click()), /class="film"/);
  await page.locator(".side .replica .held.lost").last().click();
  await page.locator(".story img").evaluate((image) => image.decode());
  assert.match(decodeURIComponent(await page.locator(".story img").getAttribute("src")), /<svg[^]*web\.1\/\d+/);
  if (SHOTS) await page.screenshot({ path: `${SHOTS}/explore-trace.png` });
  await page.getByText(/is lost: only n1 had it/).click();
  assert.match(await page.locator(".side .cluster").first().getAttribute("aria-label"), /^n1: down.*: leader/);
});

exploreTest("a lesson answers only for its own fault, however it was injected", {}, async (page) => {
  const kill = (node) => async () => {
    await page.getByRole("button", { name: `Inject a fault into ${node} ` }).first().click();
    await page.locator("#menu button").first().click();
  };
  await causes(page, /kill: n2/, kill("n2"));
  assert.deepEqual(await lost(page), [0, 0]);
  assert.match(await page.locator("#hint").innerText(), /^These are the results of your own faults/);
  assert.ok(await named(page, "Kill n1").isVisible());
  await causes(page, /^(?![^]*kill: n2)/, () => named(page, "Undo").click());
  await causes(page, /at: 5s, kill: n1/, kill("n1"));
  assert.match(await page.locator("#hint").innerText(), /^\s*Passive replication does/);
});

exploreTest("a click adds a delay and a partition, and paper keeps the settings", { viewport: PHONE }, async (page) => {
  for (const [label, pattern] of [["Delay every link", /delay: 200ms/], ["Partition with the producers", /\[n1, producer web\]/]]) {
    await named(page, "Inject a fault into n1 leader").click();
    if (SHOTS) await page.screenshot({ path: `${SHOTS}/explore-menu.png` });
    await causes(page, pattern, () => page.locator("#menu button", { hasText: label }).click());
    assert.doesNotMatch(await page.locator("#screen, #results").allInnerTexts().then(String), /UNSURE/);
  }
  assert.match(await printed(page), /Confirm after[^]{0,200}\bprimary\s+all\b/);
});

const pictures = (page) => page.locator(".side:visible .cluster").evaluateAll((all) => all.map((each) => each.ariaLabel));

exploreTest("a projector shows the sides of a partition and two leaders", { viewport: { width: 1920, height: 1080 } }, async (page) => {
  await causes(page, /network splits/, () => named(page, "3 Split brain").click());
  assert.doesNotMatch((await pictures(page)).join(), /side|leaders/);
  await causes(page, /partition: /, () => named(page, "Split the network").click());
  if (SHOTS) await page.screenshot({ path: `${SHOTS}/explore-split.png` });
  const [ignores, pauses] = await pictures(page);
  assert.match(ignores, /2 sides, 2 leaders, side of n1 here.1, side of n2 n3 there.1 worker.1$/);
  assert.match(pauses, /2 sides, side of n1 here.1/);
  assert.ok((await page.locator(".node circle").first().boundingBox()).height >= 65);
});

exploreTest("another crashq opens the picture of an address", { file: "six.yaml" }, async (page) => {
  const seen = async (own) => [await yaml(own), await pictures(own), await own.locator(".fingerprint, #dock output").allInnerTexts()];
  const typed = `${await yaml(page)}seed: 7 # größer?\nexpect: {lost: 0}\n`;
  await page.locator("#yaml").fill(typed);
  await page.waitForURL(/seed=7$/);
  await settled(page);
  assert.equal(await page.locator(".side .verdict").innerText(), "FAIL");
  await named(page, "Next event").click();
  await named(page, "Share").click();
  const fragment = (await page.locator("#shared pre").innerText()).split("'")[1];
  await page.waitForURL(({ hash }) => hash === fragment);
  const { server, address } = await exploreStart(page.url());
  const other = await browser.newPage({ viewport: DESKTOP });
  const noise = noiseOf(other, (url) => url.startsWith(address.split("#")[0]));
  try {
    await other.goto(address);
    await settled(other);
    assert.deepEqual(await seen(other), await seen(page));
    if (SHOTS) await other.screenshot({ path: `${SHOTS}/explore-shared.png` });
    await causes(other, /seed: 8/, () => other.goto(address.replace(/7$/, "8")));
    await other.goto(address.slice(0, -100));
    await other.getByText("The address is incomplete").waitFor();
    const reading = Buffer.from(typed.replace("every: 1s", "arrivals: six.yaml")).toString("base64url");
    await other.goto(address.replace(/scenario=[\w-]+/, `scenario=${reading}`));
    await other.getByText(/does not load: cannot read/).waitFor();
    assert.deepEqual(noise, []);
  } finally {
    server.kill();
    await other.close();
  }
});

// Opens the shared view in a browser that has never seen the page, and returns its description.
async function sharedHint(page, act = () => {}) {
  await named(page, "Share").click();
  const fragment = (await page.locator("#shared pre").innerText()).split("'")[1];
  await named(page, "Close").click();
  const other = await browser.newPage({ viewport: DESKTOP });
  await other.goto(page.url().split("#")[0] + fragment);
  await settled(other);
  await act(other);
  const hint = await other.locator("#hint").innerText();
  await other.close();
  return hint;
}

exploreTest("a shared lesson has its answer, and says if the scenario has changed since", {}, async (page) => {
  const kill = (own) => causes(own, /kill: n1/, () => named(own, "Kill n1").click());
  assert.match(await page.locator("h1").innerText(), new RegExp(String(spawnSync(CRASHQ, ["--version"]).stdout).match(/\d+\.\d+\.\d+/)[0]));
  assert.match(await sharedHint(page, kill), /^\s*Passive replication does/);
  await kill(page);
  assert.match(await sharedHint(page), /^\s*Passive replication does/);
  await causes(page, /fsync: never/, () => page.getByLabel("Fsync, active").selectOption("never"));
  assert.match(await sharedHint(page), /^The scenario has changed since this was written: Passive/);
});

exploreTest("lost messages win no measure of delivery", {}, async (page) => {
  await causes(page, /lazy/, () => page.locator("#yaml").fill(`duration: 10s
cluster: {nodes: 3}
queues: {orders: {replication: passive, confirm-after: primary}}
producers: {web: {queue: orders, rate: 10/s}}
consumers: {worker: {queue: orders, prefetch: 1, service: 130ms}}
faults: [{at: 5s, kill: n1, restart: 3s}]
variants: {lazy: {queues.orders.ship: {every: 2s}}, eager: {}}
`));
  await page.getByRole("article", { name: "Side 2: eager" }).waitFor();
  await settled(page);
  await named(page, "All measures").click();
  const backlogs = page.locator(".result .measures div", { hasText: "peak backlog" });
  const [[lazy, eager], losses] = [(await backlogs.locator("dd").allInnerTexts()).map(Number), await lost(page)];
  assert.ok(lazy < 0.9 * eager && losses[0] > losses[1]);
  assert.equal(await backlogs.and(page.locator(".differs")).count(), 0);
});

exploreTest("a question is found, and opens with its answer and the variants that differ most", {}, async (page) => {
  await named(page, "Questions…").click();
  await page.keyboard.type("no such words");
  assert.match(await page.locator("#found").innerText(), /^0 of \d\d questions/);
  await page.getByLabel("Search the questions").fill("Kafka ACKS");
  await assertReadable(page);
  if (SHOTS) await page.screenshot({ path: `${SHOTS}/explore-questions.png` });
  await causes(page, /acks=1 or acks=all/, () => page.locator("#matches button").first().click());
  assert.match(await page.locator("#hint").innerText(), /^\s*Use acks=all unless/);
  assert.deepEqual(await page.locator(".title select").evaluateAll((all) => all.map(({ value }) => value)), ["all-cut-off", "one-cut-off"]);
  assert.equal(await page.locator(".side").first().locator(".node.controller").count(), 3);
});

exploreTest("a pipeline shows every stage and every client", { file: `${__dirname}/cases/zones-pipeline.yaml` }, async (page) => {
  const names = (selector) => page.locator(".side").first().locator(selector).allTextContents();
  assert.deepEqual(await names(".station strong"), ["api ×3", "orders", "checkout ×3", "payments", "billing ×2", "emails", "mailer ×2"]);
  assert.deepEqual(await names(".client .name"),
    ["api.1", "api.2", "api.3", "checkout.1", "checkout.2", "checkout.3", "billing.1", "billing.2", "mailer.1", "mailer.2"]);
});

exploreTest("a dependency shows its line as it grows, and takes a fault", {}, async (page) => {
  await causes(page, /database/, () => named(page, "6 Retry storm").click());
  await causes(page, /slow-cpu/, () => named(page, "Slow down the database").click());
  const lines = async (position) => {
    await page.locator("#dock input").fill(position);
    return (await page.locator(".dependency span:first-child b").allInnerTexts()).map(Number);
  };
  const [[early], [late, shed]] = [await lines("400"), await lines("800")];
  assert.ok(early > 100 && late > early + 100 && shed <= 10, String([early, late, shed]));
  await page.getByRole("button", { name: "Inject a fault into dependency db" }).first().click();
  await causes(page, /kill: dependency db/, () => page.locator("#menu button").first().click());
  assert.deepEqual(await page.locator(".dependency em").allInnerTexts(), ["kill", "kill"]);
});

exploreTest("a fault is moved, stretched and deleted with the pointer and with keys", {}, async (page) => {
  const bar = page.locator(".bar");
  const drag = async (part, by) => {
    const [{ x, y }, { width }] = [await part.boundingBox(), await page.locator(".rail").boundingBox()];
    const end = Number(await bar.getAttribute("aria-valuemax"));
    await page.mouse.move(x + 6, y + 8);
    await page.mouse.down();
    await page.mouse.move(x + 6 + by * width / end, y + 8, { steps: 2 });
    await page.mouse.up();
  };
  await named(page, "Inject a fault into the link n2 ↔ n3").click();
  await causes(page, /at: 5s, cut: n2 <-> n3, for: 3s/, () => page.locator("#menu button").first().click());
  await causes(page, /at: 3s, cut: n2 <-> n3, for: 3s/, () => drag(bar, -2));
  await causes(page, /at: 3s, cut: n2 <-> n3, for: 4s/, () => drag(page.locator(".grip"), 1));
  await causes(page, /at: 3\.\ds, .* for: 4s/, () => bar.press("ArrowRight"));
  await causes(page, /for: 3\.\ds/, () => page.keyboard.press("Shift+ArrowLeft"));
  await causes(page, /^(?![^]*faults)/, () => page.keyboard.press("Delete"));
  await causes(page, /cut: n2/, () => page.keyboard.press("Control+z"));
  await causes(page, /^(?![^]*faults)/, () => named(page, "Redo").click());
});

exploreTest("typed text with an error survives Undo and a strike, and can be downloaded", { file: "six.yaml" }, async (page) => {
  const typed = `${await yaml(page)}# mine\nsede: 3\n`;
  await page.locator("#yaml").fill(typed);
  assert.equal(await downloaded(page, () => named(page, "Download the text as typed").click()), typed);
  await causes(page, /^(?![^]*sede)/, () => named(page, "Undo").click());
  assert.ok(await page.locator("#outdated").isHidden());
  await causes(page, /fsync: never/, () => page.getByLabel("Fsync, base").selectOption("never"));
  await causes(page, /# mine\nsede/, () => named(page, "Redo").click());
});

exploreTest("a replication that is switched and switched back keeps its keys, comments and name", { file: "six.yaml" }, async (page) => {
  const choose = (side, value) => page.getByLabel(`Replication, ${side}`).selectOption(value);
  const own = await yaml(page);
  await causes(page, /quorum/, () => choose("base", "quorum"));
  assert.match(await page.locator("#notice").innerText(), /removed these keys: confirm-after, ship/);
  await causes(page, /passive/, () => choose("base", "passive"));
  assert.equal(await yaml(page), own);

  await causes(page, /Which replication/, () => named(page, "1 Active or passive").click());
  await causes(page, /kill: n1/, () => named(page, "Kill n1").click());
  const [lesson, losses] = [await yaml(page), await lost(page)];
  await causes(page, /quorum/, () => choose("passive", "quorum"));
  await choose("quorum", "passive");
  await page.getByLabel("Replication, passive").waitFor();
  await settled(page);
  assert.deepEqual([await lost(page), (await yaml(page)).match(/#.*/g)], [losses, lesson.match(/#.*/g)]);
  await causes(page, /rabbitmq-4.2/, () => page.getByLabel("Broker profile, active").selectOption("rabbitmq-4.2"));
  assert.match(await page.locator(".result .caveat:visible").innerText(), /has no 'replication: active'/);
  if (SHOTS) await page.screenshot({ path: `${SHOTS}/explore-caveat.png` });
});

exploreTest("on a phone, the player does not cover the verdict", { viewport: PHONE }, async (page) => {
  await causes(page, /kill: n1/, () => named(page, "Kill n1").click());
  const [words, player] = await Promise.all([".words", "#dock .controls"].map((part) => page.locator(part).first().boundingBox()));
  if (SHOTS) await page.screenshot({ path: `${SHOTS}/explore-verdict.png` });
  assert.ok(words.y + words.height <= player.y);
});

// This test replaces six.yaml.
exploreTest("an error is shown at its line, and the last good result stays", { file: "six.yaml" }, async (page) => {
  const good = await yaml(page);
  await page.locator("#yaml").fill(good.replace("nodes", "noodles"));
  await named(page, "Line 3").waitFor();
  await page.reload();
  await named(page, "Line 3").waitFor();
  await settled(page);
  assert.deepEqual([await page.locator("#lines .wrong").first().innerText(), await lost(page)], ["3", [2]]);
  await causes(page, /nodes/, () => named(page, "Undo").click());
  await page.getByLabel("Nodes, base", { exact: true }).selectOption("1");
  await page.getByText(/Not changed: a replicated queue needs more than one node/).waitFor();
  assert.deepEqual([await yaml(page), await page.getByLabel("Nodes, base", { exact: true }).inputValue()], [good, "3"]);

  await causes(page, /variants/, () => named(page, "Compare active with passive").click());
  assert.deepEqual(await lost(page), [0, 2]);
  await named(page, "Hunt for a harmful seed").click();
  await page.getByText("Seed 2 loses messages").waitFor();
  assert.equal(fs.readFileSync("six.yaml", "utf8"), good);
  await named(page, "Save to six.yaml…").click();
  await page.getByText("six.yaml is saved.").waitFor();
  assert.match(fs.readFileSync("six.yaml", "utf8"), /^seed: 2$/m);
});

exploreTest("30 seeds show progress, and can be cancelled", { file: "slow.yaml" }, async (page) => {
  await named(page, "Run 30 seeds").click();
  await page.getByText("of 30 seeds").waitFor();
  await Promise.all([page.waitForEvent("requestfailed"), named(page, "Cancel").click()]);
  assert.equal(await page.locator("#study").innerText(), "");
});

exploreTest("a zone surrounds its nodes, and can be powered off", { file: "six.yaml" }, async (page) => {
  await page.locator("#yaml").fill(`duration: 10s
cluster: {nodes: 3, zones: {east: [n1, n3], west: [n2]}}
queues: {q: {replication: quorum}}
producers: {web: {queue: q, rate: 5/s}}
`);
  const east = named(page, "Inject a fault into zone east");
  await east.waitFor();
  await settled(page);
  const band = await east.boundingBox();
  const nodes = await Promise.all((await page.locator(".side:visible .node").all()).map((node) => node.boundingBox()));
  assert.deepEqual(nodes.map(({ y, height }) => y >= band.y && y + height <= band.y + band.height), [true, false, true]);
  await east.locator("text").click();
  await causes(page, /power-off: zone east/, () => page.locator("#menu button", { hasText: "Power off" }).click());
});

exploreTest("hostile names stay text", { file: "hostile.yaml" }, async (page) => {
  assert.equal(await page.locator("#question").textContent(), HOSTILE);
  assert.ok((await page.locator("#sides").textContent()).includes(HOSTILE));
  assert.equal(await page.locator("img, script:not([src])").count(), 0);
});

exploreTest("only connected nodes have a link, and a shortened name has a tooltip", {}, async (page) => {
  const links = (side) => page.locator(".side").nth(side).getByRole("button", { name: /link n\d ↔ n\d/ }).count();
  assert.deepEqual([await links(0), await links(1)], [3, 0]);
  await page.locator("#yaml").fill((await yaml(page)).replace("  web:", "  shop-frontend-of-europe:"));
  await page.locator(".client title", { hasText: "shop-frontend-of-europe.1" }).first().waitFor({ state: "attached" });
});
