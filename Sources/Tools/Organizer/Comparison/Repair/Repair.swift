import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Repeats in a restored cluster what the restore has lost. It compares, takes the steps that are
/// ready, and compares again until nothing more can be done. Each step is derived from the cluster
/// as it is, so a run that was killed leaves nothing to undo.
///
/// Suppose that the restore has lost Ann's order of, and her later cancellation of A-2.
/// The first round sells both seats to Ann again. The second round finds that the new order still
/// has A-2, and cancels that seat. The third round finds nothing left to do.
struct Repair {
    typealias StepID = Comparison.StepID
    private typealias Sale = (id: StepID, booking: Booking)

    /// The most holds that are made before they are committed, so that none expires.
    private static let holdsMax = 500
    /// How long to wait before refused steps are tried again. An exchange between two events, and
    /// its refund, take the cluster a few more log entries.
    private static let settlingTime = Milliseconds.seconds(1)
    /// How often the command waits for refunds that are on their way to another event.
    private static let waitsMax = 10

    private let client: OrganizerClient
    private let scope: Comparison.Scope
    private let secretFile: String?
    private var input: Comparison.Input
    private var reader: BookReader
    private var books: ClusterBooks { reader.books }
    private(set) var keeper: SeatKeeper?
    /// Tells the operator about the progress.
    var report = writeToStandardError
    /// Each step is taken once, even if the next comparison asks for it again.
    private var taken: Set<StepID> = []
    /// Why the cluster has refused a step.
    private var refusals: [StepID: String] = [:]
    /// The events whose rules `relaxEventRules` has already changed.
    private var relaxedEvents: Set<String> = []
    private var hasWarned = false

    init(
        _ client: OrganizerClient, _ input: Comparison.Input, scope: Comparison.Scope,
        events: [String], secretFile: String?
    ) throws {
        self.client = client
        self.input = input
        self.input.takesSteps = scope != .none
        self.scope = scope
        self.secretFile = secretFile
        reader = try BookReader(client, named: events, input.shop, charged: input.chargedEvents)
        keeper = input.allotment.map { SeatKeeper(client, allotment: $0, lock: books.lock) }
    }

    mutating func readBooks() throws { try reader.readAll() }

    /// - Returns: the last comparison, whose lines are those that are left.
    mutating func run() throws -> Comparison {
        try readBooks()
        // Whether a step has succeeded since the refused steps were last given another try.
        var hasProgressed = false
        var waitsLeft = Self.waitsMax
        while true {
            var comparison = Comparison(input, books)
            guard try keepSeats(&comparison) else { continue }
            let steps = comparison.nextSteps(in: scope, except: taken.union(refusals.keys))
            if !steps.isEmpty {
                let count = taken.count
                try take(steps)
                hasProgressed = hasProgressed || taken.count > count
                report("holdfast order: \(taken.count) steps taken\n")
            } else if try relaxEventRules(comparison) {
                // The event's rules may have caused the refusals, so try those steps again.
                refusals = [:]
            } else if hasProgressed, !comparison.lines.isEmpty {
                // A step that was refused may succeed now that others were taken.
                hasProgressed = false
                refusals = [:]
                client.wait(Self.settlingTime)
            } else if waitsLeft > 0, books.orders.values.contains(where: \.hasRefundInTransit) {
                waitsLeft -= 1
                client.wait(Self.settlingTime)
            } else {
                // Nothing more can be done. Add the cluster's reason to each refused line.
                for (index, line) in comparison.lines.enumerated() {
                    comparison.lines[index].refusal = refusal(of: line)
                }
                return comparison
            }
            try reader.reload(adding: comparison.lines.compactMap { $0.order?.event })
        }
    }

    private func refusal(of line: Comparison.Line) -> String? {
        line.stepID.flatMap { refusals[$0] }
    }

    /// Relaxes the rules of each event that has refused a lost order, once.
    /// - Returns: whether it has changed an event.
    private mutating func relaxEventRules(_ comparison: Comparison) throws -> Bool {
        guard scope == .everything else { return false }
        let refused = comparison.lines.filter { refusal(of: $0) != nil }.compactMap(\.order)
        let byEvent = Dictionary(grouping: refused, by: \.event)
        var hasChanged = false
        for (id, orders) in byEvent.sorted(by: { $0.key < $1.key }) {
            guard let step = comparison.relaxation(ofEvent: id, for: orders),
                relaxedEvents.insert(id).inserted
            else { continue }
            var isTaken = false
            try isolating(id) { repair in
                isTaken = try orRefusal { try step.take(with: repair.client) }.refusal == nil
            }
            guard isTaken else { continue }
            // Forget the steps taken for this event, so that its settings can be set back.
            taken = taken.filter { $0.line != id }
            hasChanged = true
        }
        return hasChanged
    }

    /// Works on one event. An error ends the work on that event, but not on the others.
    /// - Returns: false after an error.
    @discardableResult
    private mutating func isolating(_ event: String, _ work: (inout Self) throws -> Void) throws
        -> Bool
    {
        guard books.errors[event] == nil else { return false }
        do {
            try work(&self)
            return true
        } catch {
            guard books.events[event] != nil else { throw error }
            try reader.record(error, of: event)
            return false
        }
    }

    /// Sets the seats of lost orders aside. If somebody is buying an order's seats, its line gets a
    /// finding in place of its step.
    /// - Returns: false if an event has had an error, which outdates the comparison.
    private mutating func keepSeats(_ comparison: inout Comparison) throws -> Bool {
        var contested: Set<String> = []
        var isCurrent = true
        let byEvent = Dictionary(grouping: comparison.bookings, by: \.order.event)
        for (id, bookings) in byEvent.sorted(by: { $0.key < $1.key }) {
            let isKept = try isolating(id) {
                contested.formUnion(try $0.keeper?.keep(bookings, in: id, comparison) ?? [])
            }
            isCurrent = isCurrent && isKept
        }
        for index in comparison.lines.indices {
            guard case .honour(let booking, _)? = comparison.lines[index].step,
                contested.contains(booking.order.id)
            else { continue }
            comparison.lines[index].replaceStep(by: .lostOrder(.seatsContested))
        }
        return isCurrent
    }

    /// Takes these steps, beginning with the sales. Other steps may free seats that a
    /// lost order needs. The next round must set those seats aside before a sale is opened again,
    /// or a waiting list would get them.
    private mutating func take(_ steps: [Comparison.PlannedStep]) throws {
        if !books.lock.isHeld, !hasWarned {
            hasWarned = true
            report(
                "WARNING: this cluster was restored without --repair, so shops and tills can reach "
                    + "it. A repeated cancellation makes its refund due again until this command "
                    + "closes it. If they aren't stopped, they may pay it twice.\n")
        }
        var sales: [Sale] = []
        var others: [Comparison.PlannedStep] = []
        for planned in steps {
            guard case .honour(let booking, _) = planned.step else {
                others.append(planned)
                continue
            }
            sales.append((planned.id, booking))
        }
        // An exchange frees seats too, so a round has one batch of exchanges, after all others.
        let plain = sales.filter { $0.booking.former == nil }
        for batch in plain.sorted(by: { $0.booking.order.event < $1.booking.order.event })
            .chunks(of: Self.holdsMax)
        {
            try sell(batch)
        }
        try sell(Array(sales.filter { $0.booking.former != nil }.prefix(Self.holdsMax)))
        for (id, step, event) in others {
            try isolating(event) { try $0.take(step, id) }
        }
    }

    private mutating func take(_ step: Step, _ id: StepID) throws {
        let result = try orRefusal { try step.take(with: client, secretFile: secretFile) }
        if result.refusal != nil, case .recordPayment(let order, _, _) = step {
            input.refusedPayments.insert(order.payment?.id ?? "")
        }
        guard record(result, of: id) else { return }
        if case .eraseUser(let user) = step { input.erasedUsers.insert(user) }
        if case .revokeKey = step { try reader.readLock() }
    }

    /// Sells lost orders again: first all holds, then all commits.
    ///
    /// A paused sale refuses new holds, but lets existing holds be paid. So under the lock, which
    /// keeps the public out, the sale is opened for the holds and then paused again. Without the
    /// lock, a person must resume the sale.
    private mutating func sell(_ sales: [Sale]) throws {
        var holds: [String: [(sale: Sale, hold: NewHold)]] = [:]
        let byEvent = Dictionary(grouping: sales, by: \.booking.order.event)
        for (id, sales) in byEvent.sorted(by: { $0.key < $1.key }) {
            try isolating(id) { holds[id] = try $0.hold(sales, in: id) }
        }
        for (id, holds) in holds.sorted(by: { $0.key < $1.key }) {
            try isolating(id) { repair in
                let results = try repair.client.inParallel(holds) { job, client in
                    try orRefusal { try SeatKeeper.commit(job.hold, as: job.sale.booking, client) }
                }
                for (job, result) in zip(holds, results)
                where !repair.record(result, of: job.sale.id) {
                    _ = try? repair.client.sendWrite(.delete, path("/reservations", job.hold.id))
                }
            }
        }
    }

    private mutating func hold(_ sales: [Sale], in id: String) throws -> [(Sale, NewHold)] {
        let event = books.events[id]
        let opens = books.lock.covers(id) && event?.status.isOnSaleOrPaused == true
        if opens { try set(.onSale, ofEvent: id, as: RepairLock.opener) }
        let bookings = sales.map(\.booking)
        let results = try keeper?.hold(bookings, in: id, seconds: event?.holdSecondsMax) ?? []
        if opens { try set(.paused, ofEvent: id, as: RepairLock.opener) }
        return zip(sales, results).compactMap { sale, result in
            refusals[sale.id] = result.refusal?.reason
            return try? (sale, result.get())
        }
    }

    /// - Returns: false if the cluster has refused the step. Its line then tells why.
    private mutating func record(_ result: Result<Void, CommandError>, of step: StepID) -> Bool {
        refusals[step] = result.refusal?.reason
        if result.refusal == nil { taken.insert(step) }
        return result.refusal == nil
    }

    private func set(_ status: APIEventStatus, ofEvent id: String, as seller: Seller? = nil) throws
    {
        let body = JSONValue.fields(["status": .string(status.description)]).bytes
        _ = try client.sendWrite(.patch, path("/events", id), body, headers: seller?.headers ?? [])
    }

    /// Gives the kept seats that no order needs back to the public. Under the lock, also resumes
    /// the sales that the restore has paused, and ends the lock.
    /// - Parameter unlocks: whether the lock ends even if an event has had an error.
    /// - Returns: what it has done, for the operator.
    mutating func finish(_ comparison: Comparison, keepsPaused: [String], unlocks: Bool) throws
        -> String
    {
        var summary = ""
        let unsold = comparison.bookings.filter { !$0.isFromCharge }
        let eventsWithUnsoldOrders = Set(unsold.map(\.order.event))
        let sold = input.shop.eventIDs.union(books.replacements.values).union(input.chargedEvents)
        for event in books.events.values.sorted(by: { $0.id < $1.id })
        where !books.isArchived(event.id) {
            try isolating(event.id) { repair in
                try repair.keeper?.setAsideUnbookedCharges(in: event.id, comparison)
                if sold.contains(event.id), !eventsWithUnsoldOrders.contains(event.id) {
                    try repair.keeper?.close(in: event.id)
                }
                summary += try repair.resume(event, comparison, keepsPaused.contains(event.id))
            }
        }
        for (id, error) in books.errors.sorted(by: { $0.key < $1.key }) {
            let state = books.lock.covers(id) ? pause(id) : "\(id) is unfinished"
            summary += "\(state), because of this error: \(error)\n"
        }
        guard unlocks || books.errors.isEmpty else {
            throw CommandError(summary + "Run the command again, or add --unlock")
        }
        guard books.lock.isHeld else { return summary }
        try endLock()
        return summary + "The repair is finished, and its key is revoked.\n"
    }

    private func resume(_ event: EventState, _ comparison: Comparison, _ isKept: Bool) throws
        -> String
    {
        guard books.lock.covers(event.id), event.status.isOnSaleOrPaused else { return "" }
        let name = "\(event.id) (\(event.name.lineForTerminal))"
        let reason: String? =
            if isKept {
                "as you have asked"
            } else if !comparison.resumes(event, in: scope) {
                "because it wasn't on sale before the restore"
            } else if comparison.hasContestedSeat(event.id) {
                "because a paid seat could be sold again. Settle its lines, and then resume it"
            } else {
                nil
            }
        // A sale is open after `restore --open`, or if a run was killed while it had opened it.
        let status: APIEventStatus = reason == nil ? .onSale : .paused
        if event.status != status { try set(status, ofEvent: event.id) }
        return reason.map { "\(name) stays paused, \($0).\n" } ?? "\(name) is on sale again.\n"
    }

    /// Pauses an event after an error, which may have come while the sale was open for holds. A
    /// later run can still tell from the event's log whether it should be on sale.
    private func pause(_ id: String) -> String {
        let isPaused = (try? set(.paused, ofEvent: id, as: RepairLock.opener)) != nil
        return isPaused ? "\(id) stays paused" : "\(id) may not be paused, so check it"
    }

    /// Like `run()`, but for `--unlock`. After a failure that isn't about one event, any event may
    /// lack orders, so all of them stay paused.
    mutating func run(unlocksAfterFailure: Bool) throws -> Comparison {
        do {
            return try run()
        } catch {
            guard unlocksAfterFailure, books.lock.isHeld, client.isReachable else { throw error }
            let open = books.events.values.filter(\.status.isOnSaleOrPaused).map(\.id)
            for id in Set(open).union(books.errors.keys).sorted()
            where books.lock.covers(id) && !books.isArchived(id) {
                report(pause(id) + ".\n")
            }
            try endLock()
            throw CommandError(
                "\(error)\n  The lock has ended, but no sale was resumed. Run the command again "
                    + "with an administrator's key, before you resume them")
        }
    }

    private func endLock() throws {
        for key in books.lock.keys {
            do {
                try Step.revokeKey(key).take(with: client)
            } catch let failure as CommandError where failure.problem == .unauthenticated {
                // The repair key was used to revoke itself. If an earlier attempt succeeded but its
                // answer was lost, the retry is no longer authenticated.
            }
        }
    }
}
