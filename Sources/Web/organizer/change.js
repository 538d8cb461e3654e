// Changes a show without overwriting what a colleague has saved in the meantime.
import { Mistake } from "./controls.js";
import { ask, isRefusal, newest } from "./session.js";

/** @type {Record<string, string>} */
const fieldNames = {
  starts_at: "start", ends_at: "end", on_sale_at: "start of sales", off_sale_at: "end of sales",
  ticket_types: "ticket types", max_seats_per_user: "seats per buyer",
  hold_ttl_seconds: "time to pay", listed: "listing", image_url: "picture",
  cancel_at: "cancellation", price_categories: "price categories", venue_id: "seats",
};

/**
 * Compares JSON values, whatever the order of their keys. The API leaves out flags that are false.
 * @param {unknown} one @param {unknown} other @returns {boolean}
 */
export function isSame(one = false, other = false) {
  if (!one || !other || typeof one !== "object") return one === other;
  const [left, right] = /** @type {Record<string, unknown>[]} */ ([one, other]);
  return Object.keys({ ...left, ...right }).every((name) => isSame(left[name], right[name]));
}

/**
 * Saves the changes if a colleague has changed only other fields. Otherwise it throws a `Mistake`
 * that names the fields, and updates `known`, so that a second try replaces the colleague's values.
 * @param {{show: Record<string, unknown>, tag: string}} known the show as the user saw it
 * @param {Record<string, unknown>} changes
 */
export async function changeShow(known, changes) {
  const path = `/events/${known.show.event_id}`;
  for (;;) {
    // A new start must say when sales close, even if that stays.
    const body =
      { ..."starts_at" in changes && { off_sale_at: known.show.off_sale_at }, ...changes };
    try {
      return await ask("PATCH", path, { body, headers: { "If-Match": known.tag } });
    } catch (error) {
      if (!isRefusal(error, "revision_mismatch")) throw error;
    }
    const { body: show, headers } = await ask("GET", newest(path));
    // A field that already has the new value is no conflict: our own answer may have been lost.
    const contested = Object.keys(changes).filter((name) =>
      !isSame(show[name], known.show[name]) && !isSame(show[name], changes[name]));
    Object.assign(known, { show, tag: headers.get("ETag") });
    if (contested.length > 0) {
      const names = contested.map((name) => fieldNames[name] ?? name).join(", ");
      throw new Mistake(`Nothing was saved, because a colleague has just changed this show’s `
        + `${names}. Try again to replace their version with yours.`);
    }
  }
}
