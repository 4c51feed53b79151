// Serves the output of `make web`, and drives it. Puppeteer is used because Playwright cannot drive Debian's Firefox.
const { once } = require("node:events");
const fs = require("node:fs");
const http = require("node:http");
const path = require("node:path");
const puppeteer = require("puppeteer-core");
const { DESKTOP, OFFLINE } = require("./tools.js");

const TOP = path.resolve(__dirname, "../..");
const PREFIX = "/some/folder/";
const TYPES = { ".html": "text/html", ".css": "text/css", ".js": "text/javascript" };

// The plainest possible host: a subfolder, no special headers, and no MIME type for WebAssembly.
async function siteStart() {
  const served = [];
  const server = http.createServer((request, response) => {
    const file = path.join(TOP, "build/web", request.url.slice(PREFIX.length) || "index.html");
    if (!request.url.startsWith(PREFIX) || !fs.existsSync(file)) return response.writeHead(404).end();
    served.push(file);
    response.writeHead(200, { "Content-Type": TYPES[path.extname(file)] ?? "application/octet-stream" }).end(fs.readFileSync(file));
  }).listen(0, "127.0.0.1").unref();
  await once(server, "listening");
  return { served, port: server.address().port, address: `http://127.0.0.1:${server.address().port}${PREFIX}` };
}

// Firefox gets the site as its proxy for all other hosts, so nothing leaves the machine.
function launch(name, site, downloads) {
  const shared = { defaultViewport: DESKTOP, timeout: 120000, protocolTimeout: 600000 };
  if (name === "chromium") {
    return puppeteer.launch({ ...shared, executablePath: process.env.CHROMIUM, args: [...OFFLINE, ...process.getuid() === 0 ? ["--no-sandbox"] : []],
      downloadBehavior: { policy: "allow", downloadPath: downloads } });
  }
  return puppeteer.launch({ ...shared, browser: "firefox", executablePath: process.env.FIREFOX, extraPrefsFirefox: {
    "browser.download.folderList": 2, "browser.download.dir": downloads, "browser.download.alwaysOpenPanel": false,
    "network.dns.disabled": true, "network.proxy.type": 1, "network.proxy.failover_direct": false,
    "network.proxy.http": "127.0.0.1", "network.proxy.http_port": site.port,
    "network.proxy.ssl": "127.0.0.1", "network.proxy.ssl_port": site.port,
  } });
}

// Sends one request to a worker, and returns all members of its answer, with the size of its memory.
function webAsk(page, task, order) {
  return page.evaluate(async (request) => {
    window.compiled ??= await WebAssembly.compile(await (await fetch("explore/crashq.wasm")).arrayBuffer());
    const worker = new Worker("explore/worker.js");
    const replies = {};
    worker.postMessage({ ...request, compiled: window.compiled, kept: [] });
    const { end, error } = await new Promise((resolve) => {
      worker.onmessage = ({ data }) => data.line ? Object.assign(replies, JSON.parse(data.line)) : resolve(data);
    });
    worker.terminate();
    if (error) throw new Error(error);
    return { replies, memoryBytes: end.memoryBytes };
  }, { task, order: JSON.stringify(order) });
}

async function nativeAsk(address, task, order) {
  const response = await fetch(address + task, { method: "POST", body: JSON.stringify(order), headers: { Connection: "close" } });
  return Object.assign({}, ...(await response.text()).split("\n").filter(Boolean).map((line) => JSON.parse(line)));
}

const shows = (page, selector, text) => page.waitForFunction((where, wanted) =>
  [...document.querySelectorAll(where)].some((each) => each.textContent.includes(wanted)), { polling: 50 }, selector, text);
const settled = (page) => page.waitForFunction(() =>
  document.querySelector(".side[aria-busy=false]") && !document.querySelector(".side[aria-busy=true]:not([hidden])"), { polling: 50 });

async function press(page, name) {
  await shows(page, "button", name);
  await page.$$eval("button", (all, wanted) => all.find((each) => each.textContent === wanted).click(), name);
}

const shipped = (name) => fs.readFileSync(path.join(TOP, "scenarios", name), "utf8");
const shippedIn = (folder) => fs.readdirSync(path.join(TOP, "scenarios", folder)).filter((name) => name.endsWith(".yaml"))
  .map((name) => path.join(folder, name));

module.exports = { launch, nativeAsk, press, settled, shipped, shippedIn, shows, siteStart, webAsk };
