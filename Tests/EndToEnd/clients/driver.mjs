// Makes the calls that arrive on standard input with the compiled holdfast.ts, whose folder is the
// argument. support/remote.py has the protocol.
import { createInterface } from "node:readline";

const holdfast = await import(`${process.argv[2]}/holdfast.js`);

const warnings = [];
console.warn = (message) => {
  warnings.push(message);
  throw new Error("A logger that fails must not fail the call.");
};

/** Time passes only when the client sleeps, or when the test rings the alarm. */
class StillClock {
  time = 0;
  waits = [];

  now() {
    return this.time;
  }

  async sleep(seconds) {
    this.time += seconds;
    this.waits.push(seconds);
  }

  alarm(seconds, action) {
    this.ring = () => this.sleep(seconds).then(action);
    return () => {};
  }
}

const clients = new Map();
const clocks = new Map();

async function perform(name, call, values) {
  const client = clients.get(name);
  if (call === "new") {
    const [nodes, apiKey, timeout, isTimeStill, strict] = values;
    const clock = isTimeStill ? new StillClock() : undefined;
    clocks.set(name, clock);
    const options = { apiKey: apiKey ?? undefined, timeout, strict, clock };
    clients.set(name, new holdfast.Client(nodes, options));
    return null;
  }
  if (call === "changes") {
    const pages = [];
    try {
      for await (const page of client.changes(...values.slice(1))) {
        if (pages.push(page) === values[0]) return pages;
      }
    } catch (error) {
      throw Object.assign(error, { pages });
    }
  }
  const result = (await (call in client ? client : holdfast)[call](...values)) ?? null;
  if (call !== "call") return result;
  const { status, json = null, content } = result;
  return { status, json, text: new TextDecoder().decode(content) };
}

function describe(error) {
  const { name, message, code, status, body, retryAfter, afterLostAnswer, group, pages } = error;
  if (!(error instanceof holdfast.HoldfastError)) {
    return { error: error instanceof TypeError ? "Misuse" : "Bug", message };
  }
  return {
    error: name, message, code, status, body, retry_after: retryAfter,
    after_lost_answer: afterLostAnswer, group, pages, request_id: error.requestId,
  };
}

createInterface({ input: process.stdin }).on("line", async (line) => {
  const [number, name, call, values] = JSON.parse(line);
  if (call === "ring") return clocks.get(name).ring();
  const reply = await perform(name, call, values).then((result) => ({ result }), describe);
  reply.warnings = warnings.splice(0);
  console.log(JSON.stringify({ number, waits: clocks.get(name)?.waits ?? [], ...reply }));
});
