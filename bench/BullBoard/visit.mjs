// Opens Bull Board or Quorate in Chromium, through a proxy that adds a round trip.
// Prints the times in milliseconds as JSON. Quorate's token is in the environment variable QUORATE_TOKEN.
import { once } from "node:events";
import { createRequire } from "node:module";
import net from "node:net";
import process from "node:process";
import { setTimeout } from "node:timers";

const [chromiumPath, name, ...numbers] = process.argv.slice(2);
const [port, roundTripMs, rounds] = numbers.map(Number);
const { chromium } = createRequire(`${process.cwd()}/`)("playwright-core");

function delay(from, to) {
  from.setNoDelay(true);
  from.on("data", (data) => setTimeout(() => to.write(data), roundTripMs / 2));
  from.on("close", () => setTimeout(() => to.end(), roundTripMs / 2));
  from.on("error", () => to.destroy());
}

async function startProxy(port) {
  const proxy = net.createServer((near) => {
    const far = net.connect(port, "127.0.0.1");
    delay(near, far);
    delay(far, near);
  });
  await once(proxy.listen(0, "127.0.0.1").unref(), "listening");
  return `http://127.0.0.1:${proxy.address().port}`;
}

const baseURL = await startProxy(port);

// A condition is an element and a text that is rendered in it.
const board = {
  start: ["main", "q0"],
  failedPath: "/queue/q0?status=failed",
  failed: ["main", "refused"],
  jobPath: "/queue/q0/1",
  job: ["main", "refused"],
  link: "main a[href*='/queue/q0?status=failed']",
};
const quorate = {
  ready: ["[data-testid=frame][data-ready=true]", ""],
  token: process.env.QUORATE_TOKEN,
  start: ["[data-testid=overview]", "q0"],
  failedPath: "/queues/jobs?system=jobs&queue=bull:q0&view=failed",
  failed: ["[data-testid=job-errors]", "refused"],
  jobPath: "/queues/jobs?system=jobs&queue=bull:q0&view=failed&job=1",
  job: ["[data-testid=job-error-text]", "refused"],
  link: "[data-testid=overview-row][data-key='bull:q0']",
};

// Returns the time of the first frame that meets all conditions, counted from the start of the navigation.
async function shownAt(page, ...conditions) {
  const found = await page.waitForFunction(
    (all) =>
      all.every(([selector, text]) => globalThis.document.querySelector(selector)?.innerText.includes(text)) &&
      globalThis.performance.now(),
    conditions,
  );
  return found.jsonValue();
}

// Bull Board renders in the browser, so it is interactive as soon as it shows its data.
// Quorate renders the page again when it becomes interactive, so it must then still show its data.
async function open(page, path, data, interactive) {
  await page.goto(path, { waitUntil: "commit" });
  const visible = await shownAt(page, data);
  return { visible, ready: interactive ? await shownAt(page, data, interactive) : visible };
}

async function visit(browser, product) {
  const context = await browser.newContext({ baseURL, viewport: { width: 1280, height: 900 } });
  if (product.token) await context.request.post("/sign-in", { form: { token: product.token }, maxRedirects: 0 });
  const page = await context.newPage();
  const first = await open(page, "/", product.start, product.ready);

  const clickedAt = await page.evaluate(() => globalThis.performance.now());
  await page.locator(product.link).first().click();
  const click = (await shownAt(page, product.failed)) - clickedAt;

  await page.goto("about:blank");
  const link = await open(page, product.failedPath, product.failed, product.ready);
  await page.goto("about:blank");
  const job = await open(page, product.jobPath, product.job, product.ready);
  await page.goto("about:blank");
  await context.close();
  return { first, link, job, click };
}

// Only loopback addresses resolve, so that neither page waits for another host.
const browser = await chromium.launch({
  executablePath: chromiumPath,
  args: ["--no-sandbox", "--disable-gpu", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
});
const times = [];
for (let round = 0; round < rounds; round++) {
  times.push(await visit(browser, { board, quorate }[name]));
}
await browser.close();
process.stdout.write(JSON.stringify(times));
