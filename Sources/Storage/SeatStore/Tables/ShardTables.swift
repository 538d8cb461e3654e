import Inventory
import Primitives

/// Lists all tables of a shard's SQLite file, and saves and loads them in the right order. An
/// instance has the tables that exist in one `FileFormat`.
struct ShardTables {
    /// Groups are created, saved and loaded in this order, so a group may build on earlier ones.
    static let ofEvents: [any TableGroup.Type] = [
        EventTable.self, SeatTable.self, HoldTable.self, OrderTable.self, PaymentTable.self,
        RefundTable.self, RetiredTable.self, CheckoutTables.self, QueueTables.self,
        EventChangeTables.self, AllotmentTables.self, TermsTables.self, ForgottenEventsTable.self,
        EventLogTable.self, CheckInTable.self, WishTables.self, PriceHistoryTable.self,
        ScheduledCancellationFormat.self, ColdOrderIndexTables.self, PublicAllotmentTable.self,
        VoidCheckInTable.self, AddedFieldsTable.self, ColdOrderTimesTable.self,
        ColdOrderLookupKeys.self,
    ]
    static let ofSystem: [any TableGroup.Type] = [
        VenueTable.self, WebhookTable.self, MembersTable.self, AgreementTable.self,
        FormerHistoryTable.self, KeyTable.self, VenueZoneTable.self, DrawingTable.self,
        ShopTables.self, KeyEventTable.self, SystemFieldsTable.self,
    ]

    /// The statements that create what a format adds to a shard's file.
    static func schema(of groups: [any TableGroup.Type], addedIn format: Int) -> String {
        let added = groups.filter { $0.format == format }
        return (added.map { $0.schema } + added.map { $0.views }).joined()
    }

    private let shard: ShardID
    private let format: Int
    private let groups: [any TableGroup.Type]

    init(of shard: ShardID, format: Int) {
        self.shard = shard
        self.format = format
        groups = (shard.isSystem ? Self.ofSystem : Self.ofEvents).filter { $0.format <= format }
    }

    /// Writes the row changes of some log entries. Rows are deleted only after everything is
    /// written, because a later delta may delete a row that an earlier one adds.
    func saveDeltas(_ deltas: [ShardDelta], _ transaction: WriteTransaction) throws(StoreError) {
        let events = lastRows(deltas, { $0.events }, number: { UInt64($0.number) })
        if !shard.isSystem { try saveSales(deltas, of: events, transaction) }
        for delta in deltas {
            for group in groups { try group.save(delta.changes, transaction) }
        }
        for event in events where event.archivedAt != nil {
            try EventTable.archiveSeats(of: event, transaction)
            for group in groups { try group.archive(event.number, transaction) }
        }
        if !shard.isSystem, format >= AddedFieldsTable.format {
            try AddedFieldsTable.saveAddedFields(deltas, events: events, transaction)
        }
        for delta in deltas {
            for group in groups.reversed() { try group.forget(delta.changes, transaction) }
        }
    }

    /// Events, seats, holds, orders and payments change often, so only their last state in all the
    /// deltas is written.
    private func saveSales(
        _ deltas: [ShardDelta], of events: [EventRow], _ transaction: WriteTransaction
    ) throws(StoreError) {
        let purged = Set(deltas.lazy.flatMap(\.changes.forgottenEvents))
        try EventTable.saveEvents(events, purged: purged, transaction)
        for event in events {
            for group in groups { try group.saveEvent(event, transaction) }
        }
        try SeatTable.saveSeats(try joinSeatChains(deltas, transaction), transaction)
        try HoldTable.saveHolds(lastRows(deltas, { $0.holds }, number: { $0.number }), transaction)
        let orders = lastRows(deltas, { $0.orders }, number: { $0.number })
        try OrderTable.saveOrders(orders, transaction)
        let payments = lastRows(deltas, { $0.payments }, number: { $0.number })
        try PaymentTable.savePayments(payments, transaction)
        try HoldTable.forgetHolds(deltas.flatMap(\.changes.forgottenHolds).sorted(), transaction)
    }

    /// Loads everything except the growing tables.
    func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        if !shard.isSystem {
            let hasForgotten = format >= ForgottenEventsTable.format
            image.events = try EventTable.loadEvents(
                connection, forgotten: hasForgotten ? ForgottenEventsTable.ids(connection) : [:])
        }
        for group in groups { try group.load(into: &image, connection) }
    }

    /// Adds a piece of a growing table to an image that has the events.
    func load(_ piece: Piece, into image: inout ShardImage) throws(StoreError) {
        for group in groups { try group.load(piece, into: &image) }
    }
}

extension RowChanges {
    /// The number of changed rows that belong into the system shard.
    var systemRowCount: Int {
        venues.count + venueParts.count + webhooks.count + forgottenVenueParts.count
            + forgottenWebhooks.count + members.count + (level == nil ? 0 : 1)
            + formerHistories.count + features.keys.count + features.drawings.count
            + features.shops.count
    }
}
