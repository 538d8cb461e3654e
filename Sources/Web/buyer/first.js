// The first words. This small script arrives first and imports nothing, so it can ask for the
// address's events while the rest of the page is still loading. It shows their names, and the views
// in app.js then take over.
"use strict";
{
  const calls = window.firstCalls = new Map();

  /**
   * Makes a call that a view begins with. If the view asks for the same path, `call` in
   * common/api.js takes this answer.
   * @param {string} path
   */
  const ask = (path) => {
    const response = fetch(path, { cache: "no-cache" });
    calls.set(path, { response, sentAt: performance.now() });
    response.catch(() => {});
    return response;
  };

  /**
   * @template Body
   * @param {string} path @param {(body: Body) => HTMLElement} draw
   */
  const begin = async (path, draw) => {
    try {
      const answer = (await ask(path)).clone();
      const body = await answer.json();
      const main = document.getElementById("main");
      if (answer.ok && calls.has(path) && !main?.firstChild) main?.append(draw(body));
    } catch {
      // The view asks again, and explains what is wrong.
    }
  };

  /** @type {(tag: string, properties: object, ...inside: (Node | string)[]) => HTMLElement} */
  const make = (tag, properties, ...inside) => {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...inside);
    return element;
  };

  /** @param {{data: {event_id: string, name: string, ends_at?: string}[]}} page */
  const list = ({ data }) => make("ul", { className: "events first" }, ...data
    .filter(({ ends_at: end }) => !end || Date.parse(end) >= Date.now())
    .filter(({ name }, index, all) => all.findIndex((one) => one.name === name) === index)
    .map(({ event_id: id, name }) => make("li", {},
      make("a", { className: "card", href: `#event/${id}` }, make("h2", {}, name)))));

  const [view, id] = location.hash.slice(1).split("/");
  if (view === "event") {
    begin(`/events/${id}`, (/** @type {{name: string}} */ { name }) => make("h1", {}, name));
    // Only group 0's ids begin like this. For the others, shop.js names the group.
    if (/^evt_0[0-3]/.test(id)) ask(`/shop?event_id=${id}`);
  } else if ((!view || view === "token") && !location.search.includes("payment_intent")) {
    const hour = 3_600_000, from = new Date((Math.floor(Date.now() / hour) - 6) * hour);
    begin(`/events?limit=20&from=${encodeURIComponent(from.toISOString())}`, list);
    ask("/shop");
  }
}
