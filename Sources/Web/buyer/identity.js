// The buyer is the user of a shop's token, or this browser's session. Only calls that need the
// token carry it, so that an edge can cache maps and lists.
import { call, everyCall } from "../common/api.js";
import { inGroupOf } from "../common/groups.js";
import { areReadsOpen, isOpenSale, sendsMail } from "../common/settings.js";
import { formerEvents, keepSession, session, userID } from "./memory.js";

const tokenPlace = "holdfast/token";
const former = formerEvents();
/** The paths that need no token with the setting `open_reads`. */
const openReads = new RegExp("^/(groups|shop|events(/\\w+(/(seatmap|stream|queue|wishes))?)?"
  + `|venues/\\w+(/drawing)?${sendsMail ? "|orders/\\w+" : ""})(\\?|$)`);
/** "View or print" on the organizer's page opens an order with a copy of that page's storage. */
const staffKey = () =>
  location.hash.startsWith("#order/") ? sessionStorage.getItem("holdfast-organizer-key") : null;

/** Takes a token from the end of the address, so that it isn't shared with the link. */
export function takeToken() {
  const [, view, token] = location.hash.match(/^(#.*?)\/?token\/([\w-]+\.[\w-]+\.[\w-]+)$/) ?? [];
  if (token) {
    sessionStorage.setItem(tokenPlace, token);
    history.replaceState(null, "", location.pathname + location.search + view);
  }
  everyCall.key = isOpenSale ? "" : staffKey() ?? sessionStorage.getItem(tokenPlace) ?? "";
  if (areReadsOpen) everyCall.openReads = openReads;
  // first.js has asked without the token.
  if (everyCall.key && !areReadsOpen) window.firstCalls?.clear();
}

/**
 * Posts something for this buyer.
 * @param {string} event @param {string} path below the event's @param {object} body
 */
export async function postAsBuyer(event, path, body) {
  /** @param {string | undefined} key @param {string} [user] */
  const post = (key, user) =>
    call("POST", `/events/${event}/${path}`, { key, body: { user_id: user, ...body } });
  const token = sessionStorage.getItem(tokenPlace);
  if (token) return post(token);
  if (former.includes(event)) return post(undefined, userID());
  if (!session()) keepSession((await call("POST", inGroupOf(event, "/sessions"))).body.token);
  return post(session());
}

/** Whether the shop's token is to blame if a call isn't authenticated. */
export const hasToken = () => sessionStorage.getItem(tokenPlace) !== null;
