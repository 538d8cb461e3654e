import Inventory
import Primitives

/// Tables for events that were changed after their creation, added in format 11. `events` and
/// `event_prices` have the current values. These tables store the values that have no column there.
struct EventChangeTables {
    static let schema = """
        CREATE TABLE event_terms (
            event_no       INTEGER PRIMARY KEY REFERENCES events,
            status         TEXT NOT NULL,
            off_sale_at_ms INTEGER,
            listed         INTEGER NOT NULL, -- 0: lists leave it out
            revision       INTEGER NOT NULL  -- the event's when it was changed last
        ) STRICT;

        CREATE TABLE former_prices (
            -- Prices that were replaced. Holds up to last_hold_no go by them.
            event_no     INTEGER NOT NULL,
            last_hold_no INTEGER NOT NULL,
            position     INTEGER NOT NULL,
            section      TEXT NOT NULL,
            amount       INTEGER NOT NULL,
            PRIMARY KEY (event_no, last_hold_no, position)
        ) STRICT, WITHOUT ROWID;
        """

    private let known: Statement
    private let updateEvent: Statement
    private let setTerms: Statement
    private let deletePrices: Statement
    private let insertPrice: Statement
    private let keepPrice: Statement
    private let forgetTerms: Statement
    private let forgetPrices: Statement

    init(_ connection: Connection) throws(StoreError) {
        known = try connection.prepare(
            "UPDATE event_terms SET revision = revision WHERE event_no = ? AND revision = ?")
        updateEvent = try connection.prepare(
            """
            UPDATE events SET name = ?, starts_at_ms = ?, on_sale_at_ms = ?, hold_ttl_min_s = ?,
                hold_ttl_default_s = ?, hold_ttl_max_s = ?, max_seats_per_user = ?
            WHERE event_no = ?
            """)
        setTerms = try connection.prepare(
            "INSERT OR REPLACE INTO event_terms VALUES (?, ?, ?, ?, ?)")
        deletePrices = try connection.prepare("DELETE FROM event_prices WHERE event_no = ?")
        insertPrice = try connection.prepare("INSERT INTO event_prices VALUES (?, ?, ?, ?)")
        keepPrice = try connection.prepare(
            "INSERT OR IGNORE INTO former_prices VALUES (?, ?, ?, ?, ?)")
        forgetTerms = try connection.prepare("DELETE FROM event_terms WHERE event_no = ?")
        forgetPrices = try connection.prepare("DELETE FROM former_prices WHERE event_no = ?")
    }

    /// Call this after writing the event's own row. A busy event's row is written repeatedly,
    /// usually with the same terms.
    func saveEventTerms(_ row: EventRow) throws(StoreError) {
        guard let terms = row.terms else { return }
        known.bind(row.number)
        known.bind(terms.revision.rawValue)
        guard try known.run() == 0 else { return }
        try saveEventPrices(row.content, of: row.number)
        setTerms.bind(row.number)
        setTerms.bind(terms.status)
        setTerms.bind(terms.offSaleAt)
        setTerms.bind(Int64(terms.isListed ? 1 : 0))
        setTerms.bind(terms.revision.rawValue)
        try setTerms.run()
        for former in terms.formerPrices {
            for (position, price) in former.prices.enumerated() {
                keepPrice.bind(row.number)
                keepPrice.bind(former.lastHold)
                keepPrice.bind(Int64(position))
                keepPrice.bind(text: price.section)
                keepPrice.bind(price.amount)
                try keepPrice.run()
            }
        }
    }

    private func saveEventPrices(_ content: CreateEvent, of number: UInt32) throws(StoreError) {
        updateEvent.bind(text: content.name)
        updateEvent.bind(content.startsAt)
        updateEvent.bind(content.onSaleAt)
        updateEvent.bind(content.ttl.minSeconds)
        updateEvent.bind(content.ttl.defaultSeconds)
        updateEvent.bind(content.ttl.maxSeconds)
        updateEvent.bind(content.maxSeatsPerUser)
        updateEvent.bind(number)
        try updateEvent.run()
        deletePrices.bind(number)
        try deletePrices.run()
        for (position, price) in content.prices.enumerated() {
            insertPrice.bind(number)
            insertPrice.bind(Int64(position))
            insertPrice.bind(text: price.section)
            insertPrice.bind(price.amount)
            try insertPrice.run()
        }
    }

    /// Called when the event is purged.
    func forget(_ number: UInt32) throws(StoreError) {
        for statement in [forgetTerms, forgetPrices] {
            statement.bind(number)
            try statement.run()
        }
    }

    static func load(
        into events: inout [EventRow], _ connection: Connection
    ) throws(StoreError) {
        let rows = try connection.prepare("SELECT * FROM event_terms ORDER BY event_no")
        while try rows.step() {
            let place = try place(of: try rows.number(), in: events, rows)
            var terms = EventTerms(revision: .zero)
            terms.status = try rows.status()
            terms.offSaleAt = rows.optionalTime()
            terms.isListed = rows.int64() != 0
            terms.revision = Revision(try rows.number())
            events[place].terms = terms
        }
        let prices = try connection.prepare(
            "SELECT * FROM former_prices ORDER BY event_no, last_hold_no, position")
        while try prices.step() {
            let place = try place(of: try prices.number(), in: events, prices)
            let lastHold: UInt64 = try prices.number()
            _ = prices.int64()
            let price = SectionPrice(section: prices.text(), amount: prices.int64())
            // Append in place, so that a list of thousands of prices isn't copied for each price.
            events[place].terms?.formerPrices.append(price, lastHold: lastHold)
        }
    }

    private static func place(
        of number: UInt32, in events: [EventRow], _ rows: Statement
    ) throws(StoreError) -> Int {
        let place = events.partitionIndex { $0.number >= number }
        guard place < events.count, events[place].number == number else {
            throw rows.damaged("no event \(number)")
        }
        return place
    }
}

extension [FormerPrices] {
    fileprivate mutating func append(_ price: SectionPrice, lastHold: UInt64) {
        if last?.lastHold != lastHold { append(FormerPrices(lastHold: lastHold, prices: [])) }
        self[count - 1].prices.append(price)
    }
}
