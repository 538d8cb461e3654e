// "Find my tickets". The answer is the same for every address, so it reveals no buyer.
import { call } from "../common/api.js";
import { make } from "../common/dom.js";
import { emailInput } from "./holder.js";
import { alertBox, button, Explained } from "./trouble.js";
import { words } from "./words.js";

/** @param {string} event */
export function ticketFinder(event) {
  const email = emailInput(), { box, tell } = alertBox(), done = make("p", { role: "status" });
  const send = button(words.sendTickets, async () => {
    done.textContent = "";
    if (!email.value || !email.validity.valid) throw new Explained(words.emailNeeded);
    await call("POST", `/events/${event}/resend`, { body: { email: email.value } });
    done.textContent = words.ticketsSent;
  }, tell);
  email.onkeydown = ({ key }) => { if (key === "Enter") send.click(); };
  return make("details.holder", {}, make("summary", {}, words.findTickets),
    make("label", {}, words.boughtWith, email), box, send, done);
}
