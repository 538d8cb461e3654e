import Inventory
import Primitives

/// Tables for events that were changed after their creation. `events` and `event_prices` have the
/// current values. These tables store the values that have no column there.
enum EventChangeTables: TableGroup {
    static let format = 11
    static let schema = eventTerms.schema + formerPrices.schema

    private static let eventTerms = Table(
        """
        CREATE TABLE event_terms (
            event_no       INTEGER PRIMARY KEY REFERENCES events,
            status         TEXT NOT NULL,
            off_sale_at_ms INTEGER,
            listed         INTEGER NOT NULL, -- 0: lists leave it out
            revision       INTEGER NOT NULL  -- the event's when it was changed last
        ) STRICT;
        """,
        blank: EventTable.events.blank
    ) { row, column throws(StoreError) in
        var terms = row.terms ?? EventTerms(revision: .zero)
        try column("event_no", &row.number, .key)
        try column("status", &terms.status)
        try column("off_sale_at_ms", &terms.offSaleAt)
        try column("listed", &terms.isListed)
        try column("revision", &terms.revision.rawValue)
        row.terms = terms
    }

    private static let formerPrices = Table(
        """
        CREATE TABLE former_prices (
            -- Prices that were replaced. Holds up to last_hold_no go by them.
            event_no     INTEGER NOT NULL,
            last_hold_no INTEGER NOT NULL,
            position     INTEGER NOT NULL,
            section      TEXT NOT NULL,
            amount       INTEGER NOT NULL,
            PRIMARY KEY (event_no, last_hold_no, position)
        ) STRICT, WITHOUT ROWID;
        """,
        onConflict: .ignore,
        blank: (event: 0 as UInt32, lastHold: 0 as UInt64, position: 0, price: SectionPrice.blank)
    ) { row, column throws(StoreError) in
        try column("event_no", &row.event, .key)
        try column("last_hold_no", &row.lastHold, .key)
        try column("position", &row.position, .key)
        try column("section", &row.price.section)
        try column("amount", &row.price.amount)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.events.contains { $0.terms != nil }
    }

    /// Writes what the organizer has changed. An event's row is saved after every sale of a seat,
    /// but `terms.revision` changes only when the organizer edits it. So an `UPDATE` that changes
    /// nothing first counts whether this revision is already stored.
    static func saveEvent(_ row: EventRow, _ transaction: WriteTransaction) throws(StoreError) {
        guard let terms = row.terms else { return }
        // The lists may have moved to `PriceHistoryTable`. Archiving does that without a revision.
        if terms.formerPrices.isEmpty { try transaction.delete(from: formerPrices, row.number) }
        let matchingRows = try transaction.run(
            "UPDATE event_terms SET revision = revision WHERE event_no = ? AND revision = ?",
            row.number, terms.revision.rawValue)
        guard matchingRows == 0 else { return }
        try EventTable.saveContent(of: row, transaction)
        try transaction.save(row, in: eventTerms)
        // Former lists never change, and each may have thousands of prices.
        let newest = try transaction.statements.prepared(
            "SELECT coalesce(max(last_hold_no), 0) FROM former_prices WHERE event_no = ?")
        let lastStored: UInt64 = try newest.firstValue(for: row.number) ?? 0
        for former in terms.formerPrices where former.lastHold > lastStored {
            for (index, price) in former.prices.enumerated() {
                try transaction.save((row.number, former.lastHold, index, price), in: formerPrices)
            }
        }
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for number in changes.forgottenEvents {
            try transaction.delete(from: eventTerms, number)
            try transaction.delete(from: formerPrices, number)
        }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        let terms = try eventTerms.select(connection)
        while try terms.step() {
            let index = try terms.rowIndex(in: image.events, by: \.number) { "no event \($0)" }
            try eventTerms.read(terms, into: &image.events[index])
        }
        let prices = try formerPrices.select(connection)
        while try prices.step() {
            let index = try prices.rowIndex(in: image.events, by: \.number) { "no event \($0)" }
            var row = formerPrices.blank
            try formerPrices.read(prices, into: &row)
            // Append in place, so that a list of thousands of prices isn't copied for each price.
            image.events[index].terms?.formerPrices.append(row.price, lastHold: row.lastHold)
        }
    }
}

extension [FormerPrices] {
    fileprivate mutating func append(_ price: SectionPrice, lastHold: UInt64) {
        if last?.lastHold != lastHold { append(FormerPrices(lastHold: lastHold, prices: [])) }
        self[count - 1].prices.append(price)
    }
}
