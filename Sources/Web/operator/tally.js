// Compares what the crowd's buyers were told with the orders that the cluster has.

/** @typedef {{order_id: string, user_id: string, seat_ids: string[]}} Order */

/**
 * Each seat of each order, as a text that is equal only for the same order, buyer and seat.
 * @param {Order[]} orders
 */
const claims = (orders) => new Map(orders.flatMap(({ order_id: id, user_id: user, seat_ids }) =>
  seat_ids.map((seat) => [`${id} ${user} ${seat}`, { seat, id }])));

/**
 * Counts seats. A seat is `lost` if its buyer's order is missing or differs, and `untold` if the
 * cluster has sold it without telling the buyer.
 * @param {Order[]} told @param {Order[]} kept
 */
export function tally(told, kept) {
  const [promised, sold] = [claims(told), claims(kept)];
  /** @type {Map<string, Set<string>>} */
  const ordersBySeat = new Map();
  for (const { seat, id } of [...promised.values(), ...sold.values()]) {
    ordersBySeat.set(seat, (ordersBySeat.get(seat) ?? new Set()).add(id));
  }
  return {
    sold: new Set(kept.flatMap((order) => order.seat_ids)).size,
    twice: [...ordersBySeat.values()].filter((orders) => orders.size > 1).length,
    lost: [...promised.keys()].filter((claim) => !sold.has(claim)).length,
    untold: [...sold.keys()].filter((claim) => !promised.has(claim)).length,
  };
}
