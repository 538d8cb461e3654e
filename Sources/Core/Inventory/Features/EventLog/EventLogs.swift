import Primitives

/// The logs of a shard's events. An event's log is an audit trail that says who changed the event
/// or its orders. `LoggedCommands.swift` decides what goes into it.
struct EventLogs: Feature {
    /// By event number.
    private(set) var byEvent: [UInt32: EventLog] = [:]
    var changes = EventLogChanges()
    var digestChange: UInt64 = 0

    subscript(index: EventIndex) -> EventLog { byEvent[index.number] ?? EventLog() }

    /// The commands that created and changed the event, with their times, as far as its log has
    /// them.
    func changes(ofEvent index: EventIndex) -> [(ShardCommand, WallTime)] {
        let actions = [LoggedAction.eventCreated, .eventChanged]
        return actions.flatMap { self[index].entries(after: 0, of: $0) }.compactMap {
            if case .shard(_, let command)? = $0.decodedCommand { (command, $0.at) } else { nil }
        }
    }
}

/// What the logs need from the kernel.
protocol EventLogKernel: FeedKernel {
    var id: ShardID { get }
    var requestingKey: String? { get }
    var payments: SparseTable<PaymentIndex, PaymentRecord> { get }
    var refunds: SparseTable<RefundIndex, RefundRecord> { get }
    func rawIndex(of id: EventID) -> EventIndex?
    func rawIndex(of id: OrderID) -> OrderIndex?
    func orderIndex(_ id: OrderID) -> OrderIndex?
    func orderIndex(ofPayment index: PaymentIndex) -> OrderIndex
    func paymentIndex(_ id: PaymentID) -> PaymentIndex?
    func refundIndex(_ id: RefundID) -> RefundIndex?
    func disputedPayment(_ command: ObserveDispute) -> PaymentIndex?
    func seller(ofOrder index: OrderIndex) -> String?
    func isReissue(order index: OrderIndex) -> Bool
    func allotment(named name: String?, ofEvent index: EventIndex) throws(Refusal) -> UInt8
}

extension EventLogs {
    /// Gives the row its number and appends it. If the log is full, the oldest rows are dropped.
    mutating func log(_ row: EventLogRow, _ level: FeatureLevel) {
        var row = row
        // Take the log out of the dictionary, so that appending doesn't copy its rows.
        var log = byEvent.removeValue(forKey: row.eventNumber) ?? EventLog()
        row.number = (log.lastRow()?.number ?? 0) + 1
        if level.keepsPriceDifferences { row = log.patched(row) }
        digestChange &-= log.hash
        log.append(row)
        changes.rows.append(row)
        let dropped = log.trim(level.keepsPriceDifferences ? row.budget : nil)
        changes.dropped += dropped.map { (row.eventNumber, $0) }
        digestChange &+= log.hash
        byEvent[row.eventNumber] = log
    }

    /// Deletes the log when its event is purged. Archiving keeps the log, because orders can still
    /// be cancelled then.
    mutating func forgetLog(ofEvent index: EventIndex) {
        let number = index.number
        guard let log = byEvent.removeValue(forKey: number), let last = log.lastRow() else {
            return
        }
        digestChange &-= log.hash
        changes.forgotten.append((number, last.number))
    }

    mutating func loadEventLogs(_ rows: [EventLogRow], _ kernel: some EventLogKernel)
        throws(InventoryRestoreError)
    {
        for row in rows {
            guard kernel.events.contains(EventIndex(number: row.eventNumber)) else {
                throw .inconsistent("entry \(row.number) in the log of event \(row.eventNumber)")
            }
            byEvent[row.eventNumber, default: EventLog()].append(row)
        }
    }
}
