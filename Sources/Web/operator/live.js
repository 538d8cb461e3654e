// Follows an event's seats and its waiting room as they change: GET /events/{id}/stream.
// A browser's EventSource would do, but can't send the key that closed sales need.

import { call, fetchAnywhere, pause } from "../common/api.js";

const againAfterMs = 2_000;
const pollEveryMs = 6_000;

/** Calls `heard(name, data)` for each event, until `signal` is aborted. */
export async function follow(event, key, signal, heard) {
  while (!signal.aborted) {
    try {
      const headers = key() ? { Authorization: `Bearer ${key()}` } : {};
      const response = await fetchAnywhere(`/events/${event}/stream`, { headers, signal });
      if (response.ok) await read(response.body.pipeThrough(new TextDecoderStream()), heard);
      // This node has no room for another listener.
      if ([429, 503].includes(response.status)) {
        await poll(event, { headers, signal }, heard).catch(() => {});
        await pause(pollEveryMs - againAfterMs);
      }
    } catch {
      // Its node has ended, or another event was chosen.
    }
    await pause(againAfterMs);
  }
}

/** Reads what a stream begins with. The second call fails if there is no waiting room. */
async function poll(event, options, heard) {
  const get = async (path) => (await call("GET", `/events/${event}/${path}`, options)).body;
  heard("snapshot", await get("seatmap?include=availability"));
  heard("queue", await get("queue"));
}

/** https://html.spec.whatwg.org/multipage/server-sent-events.html#parsing-an-event-stream */
async function read(stream, heard) {
  const reader = stream.getReader();
  let text = "";
  for (;;) {
    const { value, done } = await reader.read();
    if (done) return;
    const messages = (text + value).split("\n\n");
    text = messages.pop();
    for (const message of messages) {
      const name = /^event: (.*)$/m.exec(message);
      const data = /^data: (.*)$/m.exec(message);
      if (name && data) heard(name[1], JSON.parse(data[1]));
    }
  }
}
