import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// Gives a restored cluster back the orders that its backup lacks. It promises three things about
/// what the files show: no paid or reserved seat is sold again, restored tickets work, and no paid
/// refund is owed again. Everything else becomes a `Finding`.
final class Repair {
    struct Options {
        var applies = false
        /// Whether the backup's paid orders only get their payouts.
        var honours = false
        var seller: String?
        /// The allotment for the free seats of findings. Without one, they are blocked.
        var allotment: String?
        var keptPaused: [String] = []
    }

    let client: OrganizerClient
    let options: Options
    let lock: RepairLock
    let shop: ShopRecords
    let charges: [Charge]
    let readVenue: @Sendable ([UInt8]) -> Layout?
    var progress = Progress(isShown: true)
    /// Without `--apply`, the money that it would record as paid out, by the charge's reference.
    var foreseenPayouts: [String: Int64] = [:]

    private(set) var findings: [Finding] = []
    private(set) var restoredCount = 0
    /// The orders that were booked from a charge alone.
    private(set) var newOrders: [String] = []
    private var events: [String: RestoredEvent] = [:]
    private var owed: [String: JSONValue]?

    init(
        _ client: OrganizerClient, _ changes: [Change], _ charges: [Charge], _ options: Options,
        readVenue: @escaping @Sendable ([UInt8]) -> Layout?
    ) throws {
        (self.client, self.charges, self.options) = (client, charges, options)
        self.readVenue = readVenue
        lock = try RepairLock(client)
        shop = ShopRecords(try client.lost(among: changes))
    }

    func run() throws {
        for id in shop.events.sorted() {
            if let failure = try refusal(of: { try repairEvent(id) }) {
                var finding = Finding(
                    .notRestored, "Its repair has failed: \(failure.reason)", event: id)
                finding.seats = nil
                findings.append(finding)
            }
        }
        var ofCharges = try ChargeRepair(self)
        try ofCharges.run(seller: seller)
        findings += ofCharges.findings
        newOrders = ofCharges.booked
        restoredCount += newOrders.count
        if options.applies || options.allotment != nil { try keepSeats() }
    }

    private func event(_ id: String) throws -> RestoredEvent? {
        if events[id] == nil { events[id] = try RestoredEvent(id, client) }
        return events[id]
    }

    /// The row of `GET /ledger/owed` from before the repair. Nil if the refund wasn't due.
    func owedRefund(_ id: String) throws -> JSONValue? {
        if owed == nil {
            let rows = try client.listInAllGroups("/ledger/owed", [])
            owed = Dictionary(rows.map { ($0.id("refund_id") ?? "", $0) }) { $1 }
        }
        return owed?[id]
    }

    /// The key that `--seller` names, which may be one of the event's organization.
    private func seller(at id: String) throws -> Seller? {
        guard let name = options.seller else { return nil }
        let own = Seller(name: name, organization: try event(id)?.organization)
        return lock.sellers.contains(own) ? own : Seller(name: name)
    }

    private func repairEvent(_ id: String) throws {
        let edits = shop.edits[id] ?? []
        guard let event = try event(id) else {
            findings.append(RestoredEvent.finding(aboutLost: id, edits))
            let advice = "Its event is missing. Create that, and run the repair again."
            findings += (shop.orders[id] ?? []).map { Finding(.notRestored, advice, $0.newest) }
            return
        }
        var orders = OrderRepair(self, event: id)
        let result = try orders.run(seller: try seller(at: id))
        let hall = edits.contains { $0.type == .seatsBlocked } ? try client.hall(of: id) : nil
        if options.applies, let hall { try repeatWaits(at: id, hall) }
        let changed = event.finding(about: edits, hall)
        findings += [changed].compactMap(\.self) + result.findings
        restoredCount += result.restoredCount
    }

    /// The seats that an import has yet to book were paid for in another system.
    private func repeatWaits(at id: String, _ hall: HallSeats) throws {
        let waits = (shop.waits[id] ?? [:]).filter {
            ![nil, .booked].contains(hall.states[$0.key])
        }
        try client.keepUntilBooked(
            waits.filter(\.value).keys.sorted(), at: id, includingTaken: true)
        try client.stopKeeping(waits.filter { !$0.value }.keys.sorted(), at: id)
    }

    /// Takes the seats of findings off sale, also those that somebody else has now.
    private func keepSeats() throws {
        for (id, findings) in Dictionary(grouping: findings, by: \.event) {
            let named = Set(findings.flatMap { $0.seats ?? [] })
            guard let id, !named.isEmpty, let hall = try client.hall(of: id) else { continue }
            var seats = named.filter { hall.states[$0] != nil }.sorted()
            if let name = options.allotment {
                let free = seats.filter { [.available, .blocked].contains(hall.states[$0]) }
                try client.setBlocks(
                    free, at: id, ["blocked": .boolean(true), "allotment": .string(name)])
                try client.stopKeeping(free, at: id)
                seats.removeAll(where: Set(free).contains)
            }
            try client.keepUntilBooked(seats, at: id, includingTaken: true)
        }
    }

    /// Resumes the sales that the restore has paused, and ends the lock.
    /// - Returns: what it has done, for the operator.
    func finish() throws -> String {
        guard lock.isHeld else { return "" }
        let unsafe = Set(findings.filter(\.keepsEventPaused).compactMap(\.event))
        var summary = ""
        for listed in try client.listInAllGroups("/events", [("limit", "200"), ("listed", "any")])
            .map(EventState.init)
        where lock.covers(listed.id) && listed.status.isOnSaleOrPaused {
            guard let event = try event(listed.id) else { continue }
            let reason: String? =
                if options.keptPaused.contains(listed.id) {
                    "as you have asked"
                } else if unsafe.contains(listed.id) {
                    "because of its lines. Settle them, and run `holdfast event resume`"
                } else if event.intendedStatus != .onSale {
                    "because it wasn't on sale before the restore"
                } else {
                    nil
                }
            let status: APIEventStatus = reason == nil ? .onSale : .paused
            if listed.status == status, reason == nil { continue }
            if listed.status != status {
                let failure = try refusal { try event.setStatus(status, client) }
                if failure?.problem == .eventArchived { continue }
                if let failure { throw failure }
            }
            let name = "\(listed.id) (\(listed.name.lineForTerminal))"
            summary +=
                reason.map { "\(name) stays paused, \($0).\n" } ?? "\(name) is on sale again.\n"
        }
        try lock.end(client)
        return summary + "The lock has ended, and the repair's key is revoked.\n"
    }
}

extension OrganizerClient {
    /// The changes that the last restore has lost. The backup has the earlier ones, or an earlier
    /// restore has dropped them, perhaps because they were a mistake.
    fileprivate func lost(among changes: [Change]) throws -> [Change] {
        var kept: [String: UInt64?] = [:]
        /// The last entry that the group has kept of this cursor's history, or of its backup's.
        func restoredIndex(in group: GroupID?, after cursor: FeedCursor?) throws -> UInt64? {
            let key = "\(group?.rawValue ?? 0) \(cursor.map { "\($0.history)" } ?? "")"
            if let index = kept[key] { return index }
            let query = [
                "rewind=restore", cursor.map { "after=\(percentEncoded($0.text))" },
                group.flatMap { $0 == .first ? nil : "group=\($0.rawValue)" },
            ]
            let page = try readIfKnown(
                "/changes?" + query.compactMap(\.self).joined(separator: "&"))
            kept[key] = .some(FeedCursor(page?["next"]?.text)?.logIndex)
            return kept[key] ?? nil
        }
        return try changes.filter { change in
            let group = change.event.flatMap { GroupID(ofID: $0.utf8) }
            guard let cursor = change.cursor, let last = try restoredIndex(in: group, after: nil)
            else { return true }
            return try cursor.logIndex > last && restoredIndex(in: group, after: cursor) == last
        }
    }
}
