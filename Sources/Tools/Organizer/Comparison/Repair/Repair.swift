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

    /// The most holds that one round makes before it commits them, so that none expires.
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
        self.scope = scope
        self.secretFile = secretFile
        reader = try BookReader(client, named: events, input.shop)
        keeper = input.allotment.map { SeatKeeper(client, allotment: $0, lock: books.lock) }
    }

    /// - Returns: the last comparison, whose lines are those that are left.
    mutating func run() throws -> Comparison {
        // Whether a step has succeeded since the refused steps were last given another try.
        var hasProgressed = false
        var waitsLeft = Self.waitsMax
        while true {
            var comparison = Comparison(input, books)
            try keepSeats(&comparison)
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
            do {
                try step.take(with: client)
            } catch let failure as CommandError where failure.isRefusal {
                continue
            }
            // Forget the steps taken for this event, so that its settings can be set back.
            taken = taken.filter { $0.line != id }
            hasChanged = true
        }
        return hasChanged
    }

    /// Sets the seats of lost orders aside. If an order's event is archived, or somebody is buying
    /// its seats, its line gets a finding in place of its step.
    private mutating func keepSeats(_ comparison: inout Comparison) throws {
        for booking in comparison.bookings {
            do {
                try keeper?.keep(booking, comparison)
            } catch let failure as CommandError {
                let findings: [ProblemCode?: Finding] = [
                    .eventArchived: .eventArchived, .seatsUnavailable: .seatsContested,
                ]
                guard let finding = findings[failure.problem] else {
                    throw CommandError(
                        "\(failure)\n  This happened at \(booking.order.id). Run the command "
                            + "again. Until it succeeds, you can't know who gets seats. Seats that "
                            + "it has set aside stay that way")
                }
                for (index, line) in comparison.lines.enumerated() {
                    guard case .honour(let own, _)? = line.step, own.order.id == booking.order.id
                    else { continue }
                    comparison.lines[index].replaceStep(by: finding)
                }
            }
        }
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
        var sales: [(id: StepID, booking: Booking)] = []
        var others: [Comparison.PlannedStep] = []
        for (id, step) in steps {
            guard case .honour(let booking, _) = step else {
                others.append((id, step))
                continue
            }
            if sales.count < Self.holdsMax { sales.append((id, booking)) }
        }
        try sell(sales)
        for (id, step) in others {
            let isTaken = try attempt(id) { [client, secretFile] in
                try step.take(with: client, secretFile: secretFile)
            }
            guard isTaken else { continue }
            taken.insert(id)
            if case .eraseUser(let user) = step { input.erasedUsers.insert(user) }
            if case .revokeKey = step { try reader.readLock() }
        }
    }

    /// Sells lost orders again: first all holds, then all commits.
    ///
    /// A paused sale refuses new holds, but lets existing holds be paid. So under the lock, which
    /// keeps the public out, the sale is opened for the holds and then paused again. Without the
    /// lock, a person must resume the sale.
    private mutating func sell(_ sales: [(id: StepID, booking: Booking)]) throws {
        guard let keeper else { return }
        var holds: [(id: StepID, booking: Booking, hold: NewHold)] = []
        let byEvent = Dictionary(grouping: sales, by: \.booking.order.event)
        for (id, sales) in byEvent.sorted(by: { $0.key < $1.key }) {
            let event = books.events[id]
            let opens = books.lock.covers(id) && event?.status.isOnSaleOrPaused == true
            // If the event can't be opened, its holds fail with the reason.
            if opens { try? set(.onSale, ofEvent: id, as: RepairLock.opener) }
            for (step, booking) in sales {
                _ = try attempt(step) {
                    let hold = try keeper.hold(booking, seconds: event?.holdSecondsMax)
                    holds.append((step, booking, hold))
                }
            }
            if opens { try set(.paused, ofEvent: id, as: RepairLock.opener) }
        }
        for (step, booking, hold) in holds {
            if try attempt(step, { try keeper.commit(hold, as: booking) }) {
                taken.insert(step)
            } else {
                _ = try? client.sendWrite(.delete, path("/reservations", hold.id))
            }
        }
    }

    /// - Returns: false if the cluster refuses the step. Its line then tells why.
    private mutating func attempt(_ step: StepID, _ act: () throws -> Void) throws -> Bool {
        do {
            try act()
            return true
        } catch let failure as CommandError where failure.isRefusal {
            refusals[step] = failure.reason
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
        var summary = ""
        let eventsWithUnsoldOrders = Set(comparison.bookings.map(\.order.event))
        let sold = input.shop.eventIDs.union(books.replacements.values)
        for event in books.events.values.sorted(by: { $0.id < $1.id }) {
            if sold.contains(event.id), !eventsWithUnsoldOrders.contains(event.id) {
                try keeper?.close(in: event.id)
            }
            guard books.lock.covers(event.id), event.status.isOnSaleOrPaused else {
                continue
            }
            let name = "\(event.id) (\(event.name.lineForTerminal))"
            let isKept = keepsPaused.contains(event.id)
            let opens = !isKept && comparison.resumes(event, in: scope)
            // A sale is open after `restore --open`, or if a run was killed while it had opened it.
            let status: APIEventStatus = opens ? .onSale : .paused
            if event.status != status { try set(status, ofEvent: event.id) }
            let reason =
                isKept ? "as you have asked" : "because it wasn't on sale before the restore"
            summary += opens ? "\(name) is on sale again.\n" : "\(name) stays paused, \(reason).\n"
        }
        guard books.lock.isHeld else { return "" }
        try endLock()
        return summary + "The repair is finished, and its key is revoked.\n"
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
