import API
import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// The lock that keeps shops and tills out of a cluster while lost orders are repaired. `holdfast
/// restore --repair` leaves a special API key in each restored group (cluster). The group is locked
/// for as long as that key exists, so revoking the key ends the lock.
struct RepairLock {
    /// An element of `GET /keys`.
    private struct IssuedKey {
        let id: String
        let isForRepair: Bool

        init?(_ key: JSONValue) {
            guard let id = key["key_id"]?.text else { return nil }
            (self.id, isForRepair) = (id, key["repair"] == .boolean(true))
        }
    }

    static let keyName = "repair"
    /// The name under which the repair opens a sale just to hold seats. In the event's log, this
    /// name distinguishes those changes from a person's.
    static let opener = Seller(name: "repair-holds", organization: nil)

    /// The ids of the repair keys, one for each locked group.
    private var keys: [String] = []
    /// The ids of all issued keys. Nil if the command's key may not list them.
    private(set) var validKeys: Set<String>?

    var isHeld: Bool { !keys.isEmpty }

    init(_ client: OrganizerClient) throws {
        let groups = client.groupsThatKnowKey
        var all: [JSONValue] = []
        do throws(CommandError) {
            for group in groups.numbers {
                all += try client.list("/keys", groups.count > 1 ? [("group", "\(group)")] : [])
            }
        } catch {
            // This key may not list keys, so treat the cluster as unlocked.
            guard error.problem == .forbidden else { throw error }
            return
        }
        let issued = all.compactMap(IssuedKey.init)
        validKeys = Set(issued.map(\.id))
        keys = issued.filter(\.isForRepair).map(\.id)
    }

    /// Whether the group of this order or event is locked.
    func covers(_ id: String) -> Bool {
        keys.contains { GroupID(ofID: $0.utf8) == GroupID(ofID: id.utf8) }
    }

    func end(_ client: OrganizerClient) throws {
        for key in keys {
            do throws(CommandError) {
                _ = try client.sendWrite(.delete, path("/keys", key))
            } catch {
                // The repair key was used to revoke itself. If an earlier attempt succeeded but its
                // answer was lost, the retry is no longer authenticated.
                guard error.problem == .unauthenticated else { throw error }
            }
        }
    }
}

/// Repeats in a restored cluster what the restore has lost. It compares, takes the steps that are
/// ready, and compares again until nothing more can be done. Each step is derived from the cluster
/// as it is, so a run that was killed leaves nothing to undo.
///
/// Suppose that the restore has lost Ann's order of A-1 and A-2, and her later cancellation of A-2.
/// The first round sells both seats to Ann again. The second round finds that the new order still
/// has A-2, and cancels that seat. The third round finds nothing left to do.
struct Repair {
    /// Which steps the command may take.
    enum Scope {
        /// No steps. The only change is that `--keep-for` sets seats aside.
        case none
        /// `--honour`: the lost orders are sold again, and their later changes are repeated. Under
        /// the lock, money that has moved is recorded too. Other lost changes aren't repeated,
        /// because they may be the mistake that the restore was meant to undo.
        case lostOrders
        /// `--apply`
        case everything
    }

    /// The most holds that one round makes before it commits them, so that none expires.
    private static let holdsMax = 500
    /// How long to wait before refused steps are tried again. An exchange between two events, and
    /// its refund, take the cluster a few more log entries.
    private static let settlingTime = Milliseconds.seconds(1)

    private let client: OrganizerClient
    private let scope: Scope
    private let secretFile: String?
    private var input: Comparison.Input
    private var books: ClusterBooks
    private var feed: ClusterFeed
    private(set) var keeper: SeatKeeper?
    /// The fingerprints of the steps that were taken. Each step is taken once, even if the next
    /// comparison asks for it again.
    private var taken: Set<String> = []
    /// Why the cluster has refused a step, by the step's fingerprint.
    private var refusals: [String: String] = [:]
    /// The events whose rules `relaxEventRules` has already changed.
    private var relaxedEvents: Set<String> = []
    private var hasWarned = false

    init(
        _ client: OrganizerClient, _ input: Comparison.Input, scope: Scope, events: [String],
        secretFile: String?
    ) throws {
        (self.client, self.input, self.scope, self.secretFile) = (client, input, scope, secretFile)
        books = try ClusterBooks(client, named: events, input.shop)
        feed = try ClusterFeed(client)
        keeper = input.allotment.map { SeatKeeper(client, allotment: $0, input) }
    }

    /// - Returns: the last comparison, whose lines are those that are left.
    mutating func run() throws -> Comparison {
        // Whether a step has succeeded since the refused steps were last given another try.
        var hasProgressed = false
        while true {
            var comparison = try Comparison(input, books, feed)
            try keepSeats(&comparison)
            let ready = comparison.lines.filter { isWanted($0, comparison) }
            let early = ready.filter { $0.step?.comesLast != true }
            if !ready.isEmpty {
                let count = taken.count
                try take(early.isEmpty ? ready : early)
                hasProgressed = hasProgressed || taken.count > count
                writeToStandardError("holdfast order: \(taken.count) steps taken\n")
            } else if try relaxEventRules(comparison) {
                // The event's rules may have caused the refusals, so try those steps again.
                refusals = [:]
            } else if hasProgressed, !comparison.lines.isEmpty {
                // A step that was refused may succeed now that others were taken.
                (hasProgressed, refusals) = (false, [:])
                client.wait(Self.settlingTime)
            } else {
                // Nothing more can be done. Add the cluster's reason to each refused line.
                for (index, line) in comparison.lines.enumerated() {
                    guard let reason = refusals[line.fingerprint] else { continue }
                    comparison.lines[index].note += ". That can't be done now: \(reason)"
                }
                return comparison
            }
            let named = comparison.lines.compactMap { $0.order?.event }
            try books.reload(input.shop.eventIDs.union(named).union(books.replacements.values))
            try feed.follow()
        }
    }

    private func isWanted(_ line: Comparison.Line, _ comparison: Comparison) -> Bool {
        guard line.isReady, !taken.contains(line.fingerprint), refusals[line.fingerprint] == nil
        else {
            return false
        }
        switch scope {
        case .none: return false
        case .everything: return true
        case .lostOrders:
            if case .honour? = line.step { return true }
            if input.lock.isHeld, line.step?.recordsExternalFact == true { return true }
            // Other steps are wanted only for an order that was sold again, under a new id.
            let id = line.order?.id
            return id.map { comparison.origin(of: $0) != $0 } ?? false
        }
    }

    /// Removes the seat limit of events whose lost orders were refused, and adds missing ticket
    /// types. A lost order may need a ticket type or a higher limit that its event had only for a
    /// while. The event then differs from the shop's last record, so a later step sets it back.
    /// - Returns: whether it has changed an event.
    private mutating func relaxEventRules(_ comparison: Comparison) throws -> Bool {
        let refused = comparison.lines.filter { refusals[$0.fingerprint] != nil }.compactMap(
            \.order)
        var hasChanged = false
        for (id, orders) in Dictionary(grouping: refused, by: \.event).sorted(by: {
            $0.key < $1.key
        }) {
            guard scope == .everything, input.lock.covers(id), let event = books.events[id],
                comparison.lostRecord(of: id) != nil, relaxedEvents.insert(id).inserted
            else { continue }
            let records = orders.compactMap { input.shop.orders[comparison.origin(of: $0.id)] }
            let states = orders + records.flatMap(\.snapshots).map(\.order)
            let missing = Set(states.flatMap(\.fares).compactMap(\.ticketType))
                .subtracting(event.ticketTypes).sorted()
            let types: [JSONValue] =
                JSONValue.object(event.settings).list("ticket_types")
                + missing.map { JSONValue.fields(["id": .string($0), "name": .string($0)]) }
            let fields: [JSONValue.Member] = [
                .init("max_seats_per_user", .null), .init("ticket_types", .array(types)),
            ]
            do {
                try Step.changeEvent(id, fields).take(with: client, secretFile: nil)
            } catch let failure as CommandError where failure.isRefusal {
                continue
            }
            // Forget the steps taken for this event, so that its settings can be set back. Their
            // fingerprints begin with the event's id.
            taken = taken.filter { !$0.hasPrefix("\(id) ") }
            hasChanged = true
        }
        return hasChanged
    }

    /// Sets the seats of lost orders aside. If an order's event is archived, or somebody is buying
    /// its seats, its line gets a note in place of its step.
    private mutating func keepSeats(_ comparison: inout Comparison) throws {
        for booking in comparison.bookings {
            do {
                try keeper?.keep(booking, books)
            } catch let failure as CommandError {
                let notes: [ProblemCode?: String] = [
                    .eventArchived: "unclear: the event is archived",
                    .seatsUnavailable: SeatKeeper.contestedNote,
                ]
                guard let note = notes[failure.problem] else {
                    throw CommandError(
                        "\(failure)\n  This happened at \(booking.order.id). Run the command "
                            + "again. Until it succeeds, you can't know who gets seats. Seats that "
                            + "it has set aside stay that way")
                }
                for (index, line) in comparison.lines.enumerated() {
                    guard case .honour(let own, _)? = line.step, own.order.id == booking.order.id
                    else { continue }
                    (comparison.lines[index].step, comparison.lines[index].note) = (nil, note)
                }
            }
        }
    }

    /// Takes the steps of these lines, beginning with the sales. Other steps may free seats that a
    /// lost order needs. The next round must set those seats aside before a sale is opened again,
    /// or a waiting list would get them.
    private mutating func take(_ lines: [Comparison.Line]) throws {
        if !input.lock.isHeld, !hasWarned {
            hasWarned = true
            writeToStandardError(
                "WARNING: this cluster was restored without --repair, so shops and tills can reach "
                    + "it. A repeated cancellation makes its refund due again until this command "
                    + "closes it. If they aren't stopped, they may pay it twice.\n")
        }
        var sales: [(line: Comparison.Line, booking: Booking)] = []
        var others: [Comparison.Line] = []
        for line in lines {
            guard case .honour(let booking, _)? = line.step else {
                others.append(line)
                continue
            }
            if sales.count < Self.holdsMax { sales.append((line, booking)) }
        }
        try sell(sales)
        for line in others {
            let (client, secretFile) = (client, secretFile)
            guard try attempt(line, { try line.step?.take(with: client, secretFile: secretFile) })
            else { continue }
            taken.insert(line.fingerprint)
            if case .eraseUser(let user)? = line.step { input.erasedUsers.insert(user) }
            if case .revokeKey? = line.step { input.lock = try RepairLock(client) }
        }
    }

    /// Sells lost orders again: first all holds, then all commits.
    ///
    /// A paused sale refuses new holds, but lets existing holds be paid. So under the lock, which
    /// keeps the public out, the sale is opened for the holds and then paused again. Without the
    /// lock, a person must resume the sale.
    private mutating func sell(_ sales: [(line: Comparison.Line, booking: Booking)]) throws {
        guard let keeper else { return }
        var holds: [(line: Comparison.Line, booking: Booking, hold: NewHold)] = []
        let byEvent = Dictionary(grouping: sales, by: \.booking.order.event)
        for (id, sales) in byEvent.sorted(by: { $0.key < $1.key }) {
            let event = books.events[id]
            let opens = input.lock.covers(id) && event?.status.isOnSaleOrPaused == true
            // If the event can't be opened, its holds fail with the reason.
            if opens { try? set(.onSale, ofEvent: id, as: RepairLock.opener) }
            for (line, booking) in sales {
                _ = try attempt(line) {
                    let hold = try keeper.hold(booking, seconds: event?.holdSecondsMax)
                    holds.append((line, booking, hold))
                }
            }
            if opens { try set(.paused, ofEvent: id, as: RepairLock.opener) }
        }
        for (line, booking, hold) in holds {
            if try attempt(line, { try keeper.commit(hold, as: booking) }) {
                taken.insert(line.fingerprint)
            } else {
                _ = try? client.sendWrite(.delete, path("/reservations", hold.id))
            }
        }
    }

    /// - Returns: false if the cluster refuses the step. Its line then tells why.
    private mutating func attempt(_ line: Comparison.Line, _ act: () throws -> Void) throws -> Bool
    {
        do {
            try act()
            return true
        } catch let failure as CommandError where failure.isRefusal {
            refusals[line.fingerprint] = failure.reason
            return false
        }
    }

    private func set(_ status: APIEventStatus, ofEvent id: String, as seller: Seller? = nil) throws
    {
        let body = JSONValue.fields(["status": .string(status.description)]).bytes
        _ = try client.sendWrite(.patch, path("/events", id), body, headers: seller?.headers ?? [])
    }

    /// Gives the kept seats that no order needs back to the public. Under the lock, also resumes
    /// the sales that the restore has paused, and ends the lock.
    /// - Returns: what it has done, for the operator.
    func finish(_ comparison: Comparison, keepsPaused: [String]) throws -> String {
        var report = ""
        let eventsWithUnsoldOrders = Set(comparison.bookings.map(\.order.event))
        let sold = input.shop.eventIDs.union(books.replacements.values)
        for event in books.events.values.sorted(by: { $0.id < $1.id }) {
            if sold.contains(event.id), !eventsWithUnsoldOrders.contains(event.id) {
                try keeper?.close(in: event.id)
            }
            guard input.lock.covers(event.id), event.status.isOnSaleOrPaused else {
                continue
            }
            let name = "\(event.id) (\(event.name.lineForTerminal))"
            let isKept = keepsPaused.contains(event.id)
            // `--honour` doesn't repeat that a sale was opened, which may have been the mistake.
            let opens =
                !isKept && comparison.wasOnSale(event)
                && (scope == .everything || comparison.wasOnSale(event, withLostChanges: false))
            // A sale is open after `restore --open`, or if a run was killed while it had opened it.
            let status: APIEventStatus = opens ? .onSale : .paused
            if event.status != status { try set(status, ofEvent: event.id) }
            let reason =
                isKept ? "as you have asked" : "because it wasn't on sale before the restore"
            report += opens ? "\(name) is on sale again.\n" : "\(name) stays paused, \(reason).\n"
        }
        try input.lock.end(client)
        return input.lock.isHeld ? report + "The repair is finished, and its key is revoked.\n" : ""
    }
}

extension Comparison.Line {
    /// Identifies the line's step. It includes the order's refunded amount and seat count, so that
    /// the same step at a later point of the order's life counts as a new one.
    fileprivate var fingerprint: String {
        let stage = order.map { "\($0.id) \($0.refunded ?? 0) \($0.seats.count)" }
        return "\(id) \(stage ?? "") \(step?.text ?? "")"
    }
}
