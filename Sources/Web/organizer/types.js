// The API's responses, as far as this page reads them. The manual's API reference explains them.

/**
 * @typedef {Record<string, number>} Prices by section, row, run or seat, in minor units
 * @typedef {{id: string, name: string, prices?: Prices, sellers_only?: boolean}} TicketType
 *
 * @typedef {object} Show an event of the API
 * @property {string} event_id
 * @property {string} name
 * @property {string | null} description
 * @property {string | null} image_url
 * @property {string} venue_id
 * @property {string[]} [former_venue_ids]
 * @property {string | null} time_zone
 * @property {string} starts_at
 * @property {number} [utc_offset_seconds]
 * @property {string | null} ends_at
 * @property {string | null} on_sale_at
 * @property {string | null} off_sale_at
 * @property {string} currency
 * @property {Prices} prices
 * @property {TicketType[]} ticket_types
 * @property {import("../buyer/signs.js").Category[]} price_categories
 * @property {{min: number, default: number, max: number}} hold_ttl_seconds
 * @property {number | null} max_seats_per_user
 * @property {"on_sale" | "paused" | "ended" | "cancelled"} status
 * @property {string | null} cancel_at
 * @property {boolean} listed
 * @property {boolean} waiting_room
 * @property {{due: number, done: number}} [refunds]
 *
 * @typedef {object} Presale an allotment of the API
 * @property {string} allotment its name
 * @property {string | null} code
 * @property {string | null} opens_at
 * @property {string | null} closes_at
 * @property {"public" | null} then
 * @property {number} seats
 * @property {number} available
 *
 * @typedef {object} Hall a venue of the API
 * @property {string} venue_id
 * @property {string} name
 * @property {string | null} time_zone
 * @property {string | null} address
 * @property {number} seat_count only in lists
 * @property {{id: string, name: string, rows?: {id: string}[], standing?: number}[]} sections not
 *   in lists
 *
 * @typedef {import("../buyer/plan.js").Section} Section
 * @typedef {object} Venue a hall's seats by number, from buyer/venue.js
 * @property {Section[]} sections
 * @property {number} count
 * @property {string[]} labels
 * @property {Set<number>} accessible the wheelchair spaces
 * @property {Uint16Array} sectionOf
 * @property {(seat: number) => {section: Section, row?: Section["rows"][0]}} find
 * @property {(seat: number) => string} id
 * @property {(seat: number) => string} name
 * @property {(ids: string[]) => number[]} numbers
 * @property {(seat: number, type?: TicketType) => number} priceAs
 * @property {(seat: number) => HTMLElement | undefined} tag
 * @property {import("../buyer/signs.js").PriceSigns} signs
 * @property {Show} event
 * @property {() => void} reprice
 * @property {import("../buyer/prices.js").PriceKeys} priceKeys
 *
 * @typedef {Omit<import("../buyer/seats.js").Seats, "venue">
 *   & {venue: Venue, free: number[]}} Seats their states, once they are loaded
 *
 * @typedef {{seat_id: string, amount: number, ticket_type: string | null, refunded?: number}}
 *   PricedSeat
 *
 * @typedef {object} Hold
 * @property {string} hold_id
 * @property {string} event_id
 * @property {string} user_id
 * @property {string} [order_id]
 * @property {string} status
 * @property {string[]} seat_ids
 * @property {PricedSeat[]} seats
 * @property {number} amount
 * @property {string} currency
 * @property {string} expires_at
 * @property {string} [allotment]
 * @property {Order["holder"]} [holder]
 *
 * @typedef {object} Order
 * @property {string} hold_id
 * @property {string} order_id
 * @property {string} number
 * @property {string} event_id
 * @property {string} user_id
 * @property {"pending" | "confirmed" | "failed" | "cancelled"} status
 * @property {string[]} seat_ids
 * @property {PricedSeat[]} seats
 * @property {{seat_id: string, code: string}[]} [tickets]
 * @property {number} amount
 * @property {number} refunded
 * @property {number} refund_owed
 * @property {OpenRefund[]} [open_refunds]
 * @property {string} currency
 * @property {string | null} confirmed_at
 * @property {{provider: string, status: string, method?: string, reference?: string,
 *   payment_id: string, reservation?: boolean} | null} payment
 * @property {{phone?: string, note?: string, sale_holds?: string}} [metadata]
 * @property {{name?: string, email?: string, language?: string}} [holder]
 * @property {string} [reference]
 * @property {string} [reason]
 * @property {string} [moved_to]
 * @property {{order_id: string, seat_ids: string[], reissued?: boolean}} [exchange]
 * @property {boolean} [disputed]
 * @property {boolean} [dispute_lost]
 * @property {boolean} [own_sale] whether this key sold it. Only from `readOrder`, like the next
 * @property {string[]} [admitted_seat_ids]
 *
 * @typedef {object} OpenRefund
 * @property {string} refund_id
 * @property {number} amount
 * @property {"provider" | "balance" | "review" | "payout" | "dispute"} waits_for
 * @property {string} provider
 * @property {string | null} method
 * @property {string} user_id the creditor's, like `holder`
 * @property {Order["holder"]} [holder]
 * @property {boolean} [former_holder]
 * @property {string} [paid_by]
 * @property {string} [payout_reference] of the payout that is pending
 *
 * @typedef {OpenRefund & Pick<Order, "order_id" | "event_id" | "currency">
 *   & {order_number?: string, row?: MoneyRow}} OwedRefund only an order's view reads its `row`
 *
 * @typedef {{refund_id?: string, status: string, reference: string | null, reason?: string,
 *   movements?: Movement[]}} MoneyRow a payment or a refund, from `GET /events/{id}/payments`
 *
 * @typedef {object} Movement a row of the ledger
 * @property {string} at
 * @property {"payment" | "refund" | "refund_returned" | "payout" | "dispute_lost"
 *   | "dispute_won"} type
 * @property {number} amount negative if the money went out
 * @property {string} currency
 * @property {string} provider
 * @property {string | null} method
 * @property {string | null} reference
 * @property {string} order_number
 * @property {string} event_id
 * @property {string | null} seller
 */

export {};
