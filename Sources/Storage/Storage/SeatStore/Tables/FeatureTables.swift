import Inventory

/// The tables that features add. Each feature has a line in each of these lists.
struct FeatureTables {
    /// The tables that a file gets when it takes the step to this format.
    static func schema(since format: Int) -> String {
        switch format {
        case 10: QueueTables.schema
        case 12: AllotmentTables.schema
        case 13: EventLogTable.schema
        case 14: CheckInTable.schema
        case 15: WishTables.schema
        case _: ""
        }
    }

    /// Whether the rows need the tables that this format added.
    static func areNeeded(since format: Int, for changes: FeatureChanges) -> Bool {
        switch format {
        case 10: changes.queues.count > 0
        case 12: changes.allotments.count > 0
        case 13: changes.eventLogs.count + changes.keys.count > 0
        case 14: changes.checkIns.count + changes.drawings.count > 0
        case 15: changes.wishes.count > 0
        case _: false
        }
    }

    /// Nil in a file that has never needed them.
    private let queues: QueueTables?
    private let allotments: AllotmentTables?
    private let eventLogs: EventLogTable?
    private let checkIns: CheckInTable?
    private let wishes: WishTables?

    /// - Parameter format: the file's.
    init(_ connection: Connection, format: Int) throws(StoreError) {
        queues = format >= 10 ? try QueueTables(connection) : nil
        allotments = format >= 12 ? try AllotmentTables(connection) : nil
        eventLogs = format >= 13 ? try EventLogTable(connection) : nil
        checkIns = format >= 14 ? try CheckInTable(connection) : nil
        wishes = format >= 15 ? try WishTables(connection) : nil
    }

    func saveFeatures(_ changes: FeatureChanges, _ transaction: WriteTransaction) throws(StoreError)
    {
        try queues?.saveQueues(changes.queues, transaction)
        try allotments?.saveAllotments(changes.allotments)
        try eventLogs?.saveEventLogs(changes.eventLogs)
        try checkIns?.saveCheckIns(changes.checkIns)
        try wishes?.saveWishes(changes.wishes)
    }

    /// The event's seats are given up.
    func archive(_ row: EventRow) throws(StoreError) {
        try queues?.archive(row)
        try allotments?.archive(row)
        try checkIns?.archive(row)
        try wishes?.archive(row)
    }

    static func load(
        _ connection: Connection, format: Int
    ) throws(StoreError) -> FeatureImage {
        var image = FeatureImage()
        if format >= 10 { image.queues = try QueueTables.load(connection) }
        if format >= 12 { image.allotments = try AllotmentTables.load(connection) }
        if format >= 13 { image.eventLogs = try EventLogTable.load(connection) }
        if format >= 14 { image.checkIns = try CheckInTable.load(connection) }
        if format >= 15 { image.wishes = try WishTables.load(connection) }
        return image
    }
}

// Features' rows that have more fields than columns.
extension AddedFieldsTable {
    static func isNeeded(for changes: FeatureChanges) -> Bool {
        if changes.queues.rows.contains(where: \.hasAddedFields) { return true }
        return false
    }

    func saveAddedFields(_ changes: FeatureChanges) throws(StoreError) {
        for row in changes.queues.rows { try saveAddedFields(row) }
    }

    /// The event's seats are given up.
    func archive(_ event: EventRow) throws(StoreError) {
        guard event.archivedAt != nil else { return }
        try forget(UInt64(event.number), of: QueueRow.self)
    }

    static func load(into image: inout FeatureImage, _ connection: Connection) throws(StoreError) {
        try load(into: &image.queues.rows, connection)
    }
}
