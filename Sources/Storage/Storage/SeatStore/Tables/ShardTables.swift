import Inventory
import Primitives

/// The tables of an inventory shard.
struct EventShardTables {
    static let schema = [
        EventTable.schema, SeatTable.schema, HoldTable.schema, OrderTable.schema,
        PaymentTable.schema, RefundTable.schema, RetiredTable.schema, EventTable.views,
        SeatTable.views, HoldTable.views, OrderTable.views, PaymentTable.views, RefundTable.views,
    ]

    let seats: SeatTable
    private let events: EventTable
    private let holds: HoldTable
    private let orders: OrderTable
    private let payments: PaymentTable
    private let refunds: RefundTable
    private let retired: RetiredTable
    /// Nil in a file that has never needed them.
    private let checkouts: CheckoutTables?
    private let eventChanges: EventChangeTables?
    private let terms: TermsTables?
    private let features: FeatureTables
    private let forgottenEvents: ForgottenEventsTable?
    private let addedFields: AddedFieldsTable?

    /// - Parameter format: the file's.
    init(_ connection: Connection, format: Int) throws(StoreError) {
        events = try EventTable(connection)
        seats = try SeatTable(connection)
        holds = try HoldTable(connection)
        orders = try OrderTable(connection)
        payments = try PaymentTable(connection)
        refunds = try RefundTable(connection)
        retired = try RetiredTable(connection)
        checkouts = format > FileFormat.released ? try CheckoutTables(connection) : nil
        eventChanges =
            format > FileFormat.released + 2 ? try EventChangeTables(connection) : nil
        terms = format > FileFormat.released + 3 ? try TermsTables(connection) : nil
        features = try FeatureTables(connection, format: format)
        let hasAll = format > FileFormat.released + 4
        forgottenEvents = hasAll ? try ForgottenEventsTable(connection) : nil
        addedFields = hasAll ? try AddedFieldsTable(connection) : nil
    }

    func saveDeltas(_ deltas: [ShardDelta], _ transaction: WriteTransaction) throws(StoreError) {
        let changedEvents = lastRows(deltas, { $0.events }, number: { UInt64($0.number) })
            .map { deltas[$0.delta].changes.events[$0.row] }
        let purged = Set(deltas.lazy.flatMap(\.changes.forgottenEvents))
        try events.saveEvents(changedEvents, purged: purged)
        for row in changedEvents {
            try eventChanges?.saveEventTerms(row)
            try forgottenEvents?.saveForgottenEvent(row)
        }
        try seats.saveSeats(try joinSeatChains(deltas, transaction), transaction)
        let changedHolds = lastRows(deltas, { $0.holds }, number: { $0.number })
        try holds.saveHolds(
            changedHolds.map { deltas[$0.delta].changes.holds[$0.row] }, transaction)
        let changed = lastRows(deltas, { $0.orders }, number: { $0.number })
        try orders.saveOrders(changed.map { deltas[$0.delta].changes.orders[$0.row] }, transaction)
        try holds.forget(deltas.flatMap(\.changes.forgottenHolds).sorted(), transaction)
        for delta in deltas {
            for row in delta.changes.payments { try payments.savePayment(row, transaction) }
            for row in delta.changes.refunds { try refunds.saveRefund(row, transaction) }
            try checkouts?.saveCheckouts(delta.changes)
            try features.saveFeatures(delta.changes.features, transaction)
            try terms?.saveTerms(delta.changes)
        }
        for row in changedEvents {
            try events.archive(row)
            try features.archive(row)
        }
        try addedFields?.saveAddedFields(deltas, events: changedEvents)
        for delta in deltas { try purge(delta.changes, transaction) }
    }

    private func purge(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        try checkouts?.forget(changes)
        try terms?.forget(changes)
        for number in changes.forgottenRefunds { try refunds.forget(number, transaction) }
        for number in changes.forgottenPayments { try payments.forget(number, transaction) }
        for number in changes.forgottenOrders { try orders.forget(number, transaction) }
        for number in changes.forgottenEvents {
            try eventChanges?.forget(number)
            try forgottenEvents?.forget(number)
            try events.forget(number, transaction)
        }
        if let numbers = changes.retired { try retired.saveRetiredNumbers(numbers) }
    }

    /// Everything but the growing tables.
    static func load(
        into image: inout ShardImage, _ connection: Connection, format: Int
    ) throws(StoreError) {
        let hasAll = format > FileFormat.released + 4
        image.events = try EventTable.load(
            connection, forgotten: hasAll ? ForgottenEventsTable.load(connection) : [:])
        if format > FileFormat.released + 2 {
            try EventChangeTables.load(into: &image.events, connection)
        }
        image.retired = try RetiredTable.load(connection)
        if format > FileFormat.released {
            image.retired.feed = try CheckoutTables.loadFeedStart(connection)
        }
        image.features = try FeatureTables.load(connection, format: format)
        guard hasAll else { return }
        try AddedFieldsTable.load(into: &image.events, connection)
        try AddedFieldsTable.load(into: &image.features, connection)
    }

    /// Adds a piece of a growing table to an image that has the events.
    static func load(
        _ table: GrowingTable, _ range: KeyRange, into image: inout ShardImage,
        _ connection: Connection, format: Int
    ) throws(StoreError) {
        guard format >= table.firstFormat else { return }
        let hasAll = format > FileFormat.released + 4
        switch table {
        case .seats: image.seats = try SeatTable.load(of: image.events, in: range, connection)
        case .holds: image.holds = try HoldTable.load(range, connection)
        case .orders:
            image.orders = try OrderTable.load(range, connection)
            if format > FileFormat.released + 3 {
                try TermsTables.loadOrders(range, into: &image.orders, connection)
            }
            if hasAll { try AddedFieldsTable.load(into: &image.orders, in: range, connection) }
        case .payments:
            image.payments = try PaymentTable.load(range, connection)
            if hasAll { try AddedFieldsTable.load(into: &image.payments, in: range, connection) }
        case .refunds: image.refunds = try RefundTable.load(range, connection)
        case .holdTerms:
            image.terms.holds = try TermsTables.loadHolds(range, connection)
            if hasAll { try AddedFieldsTable.load(into: &image.terms.holds, in: range, connection) }
        case .holdPrices, .feed: break
        }
        if format > FileFormat.released {
            try CheckoutTables.load(table, range, into: &image, connection)
        }
    }
}

/// The tables of the system shard.
struct SystemShardTables {
    static let schema = [
        VenueTable.schema, WebhookTable.schema, MembersTable.schema, WebhookTable.views,
    ]

    private let venues: VenueTable
    private let webhooks: WebhookTable
    private let members: MembersTable
    /// Nil in a file that has never needed it.
    private let agreement: AgreementTable?
    private let formerHistories: FormerHistoryTable?
    private let zones: VenueZoneTable?
    private let keys: KeyTable?
    private let drawings: DrawingTable?

    /// - Parameter format: the file's.
    init(_ connection: Connection, format: Int) throws(StoreError) {
        venues = try VenueTable(connection)
        webhooks = try WebhookTable(connection)
        members = try MembersTable(connection)
        agreement = format > FileFormat.released + 4 ? try AgreementTable(connection) : nil
        formerHistories =
            format > FileFormat.released + 4 ? try FormerHistoryTable(connection) : nil
        zones = format > FileFormat.released + 4 ? try VenueZoneTable(connection) : nil
        keys = format > FileFormat.released + 4 ? try KeyTable(connection) : nil
        drawings = format >= 14 ? try DrawingTable(connection) : nil
    }

    /// Deletes come first within a delta: it may delete a row and bring it again.
    func saveDeltas(_ deltas: [ShardDelta]) throws(StoreError) {
        for delta in deltas {
            for venue in delta.changes.forgottenVenueParts { try venues.forgetParts(of: venue) }
            for hash in delta.changes.forgottenWebhooks { try webhooks.forget(hash) }
            for part in delta.changes.venueParts { try venues.saveVenuePart(part) }
            for row in delta.changes.venues {
                try venues.saveVenue(row)
                try zones?.saveZone(row)
            }
            for row in delta.changes.webhooks { try webhooks.saveWebhook(row) }
            if let membership = delta.changes.members.last { try members.saveMembers(membership) }
            if let level = delta.changes.level { try agreement?.saveLevel(level) }
            for row in delta.changes.formerHistories { try formerHistories?.saveFormerHistory(row) }
            try keys?.saveKeys(delta.changes.features.keys)
            try drawings?.saveDrawings(delta.changes.features.drawings)
        }
    }

    static func load(
        into image: inout ShardImage, _ connection: Connection, format: Int
    ) throws(StoreError) {
        image.venues = try VenueTable.load(connection)
        image.venueParts = try VenueTable.loadParts(connection)
        image.webhooks = try WebhookTable.load(connection)
        image.members = try MembersTable.load(connection)
        if format > FileFormat.released + 4 {
            image.level = try AgreementTable.load(connection)
            image.formerHistories = try FormerHistoryTable.load(connection)
            try VenueZoneTable.load(into: &image.venues, connection)
            image.features.keys = try KeyTable.load(connection)
        }
        if format >= 14 { image.features.drawings = try DrawingTable.load(connection) }
    }
}

extension RowChanges {
    /// The number of changed rows that belong into the system shard.
    var systemRowCount: Int {
        venues.count + venueParts.count + webhooks.count + forgottenVenueParts.count
            + forgottenWebhooks.count + members.count + (level == nil ? 0 : 1)
            + formerHistories.count + features.keys.count + features.drawings.count
    }
}
