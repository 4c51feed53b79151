// The browser of the tests, and the server of `crashq explore`.
const assert = require("node:assert/strict");
const { spawn, spawnSync } = require("node:child_process");
const { once } = require("node:events");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const axe = require("axe-core");
const { chromium } = require("playwright-core");

const DESKTOP = { width: 1280, height: 800 };
const PHONE = { width: 360, height: 740 };
const OFFLINE = [
  "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
  "--disable-sync", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
];

const browserLaunch = () => chromium.launch({ executablePath: process.env.CHROMIUM, args: OFFLINE });

// Returns the list that collects messages in the console, exceptions, dialogs, and requests to foreign addresses.
function noiseOf(page, isOwn) {
  const noise = [];
  page.setDefaultTimeout(120000);
  page.on("console", (message) => noise.push(message.text()));
  page.on("pageerror", (error) => noise.push(error.message));
  page.on("dialog", (dialog) => dialog.type() === "confirm" ? dialog.accept() : noise.push("a dialog") && dialog.dismiss());
  page.on("request", (request) => isOwn(request.url()) || noise.push(request.url()));
  return noise;
}

async function assertReadable(page, options = {}) {
  await page.evaluate(axe.source);
  const findings = await page.evaluate(async (more) => {
    const { violations } = await window.axe.run({ resultTypes: ["violations"], ...more });
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 200)}`);
  }, options);
  assert.deepEqual(findings, []);
  await page.evaluate(() => Promise.all([...document.images].map((image) => image.decode())));
}

async function assertFits(page, viewport) {
  await page.setViewportSize(viewport);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), viewport.width);
}

// The caller kills the server.
async function exploreStart(...words) {
  const server = spawn(process.env.CRASHQ, ["explore", "--no-browser", "--port", "0", ...words], { stdio: ["ignore", "pipe", "inherit"] });
  const [line] = await once(server.stdout, "data");
  return { server, address: String(line).trim() };
}

// Pastes a command into a shell in an empty folder, and returns its result.json.
function pasted(command) {
  const cwd = fs.mkdtempSync(path.join(os.tmpdir(), "crashq-pasted-"));
  try {
    spawnSync("sh", ["-c", command], { cwd, env: { ...process.env, PATH: `${path.dirname(process.env.CRASHQ)}:${process.env.PATH}` } });
    return JSON.parse(fs.readFileSync(path.join(cwd, "out/latest/result.json"), "utf8"));
  } finally {
    fs.rmSync(cwd, { recursive: true });
  }
}

// The text of the printed page, with the layout of its lines.
async function printed(page) {
  return String(spawnSync("pdftotext", ["-layout", "-", "-"], { input: await page.pdf({ format: "A4" }) }).stdout);
}

module.exports = { DESKTOP, OFFLINE, PHONE, assertFits, assertReadable, browserLaunch, exploreStart, noiseOf, pasted, printed };
