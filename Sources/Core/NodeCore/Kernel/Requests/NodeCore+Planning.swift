// Plans a write: turns a client's request into the command that the leader will propose.
//
// A request for the seat "STALLS-A-1" becomes a `HoldSeats` command with that seat's number. A
// request for an unknown seat becomes an answer instead, and needs no entry. So does a command that
// a member with an older feature level couldn't read. Planning only reads the applied state. The
// rules decide the outcome later, when the entry is applied.

import Inventory
import PaymentProtocol
import Primitives
import Wire

/// How to handle a write, according to applied state.
enum Plan {
    /// Propose the command, unless its outcome is already known.
    case propose(Command)
    /// Propose the parts of a venue or a drawing. The last command's outcome is the answer.
    case importVenue([Command])
    /// The write names something that applied state doesn't have, or asks for nothing new.
    case answer(Answer)
    /// A provider's webhook names nothing in applied state, so this command stores it for
    /// operators.
    case keep(Command)
    /// Apply this command first, and then plan the write again.
    case step(Command)
    /// An index or some cold orders are still missing, so plan the write again.
    case later
}

extension NodeCore {
    /// Turns a write into a command, using applied state to look up the things that it names.
    /// Changes nothing. This function and those below are only `mutating` because Swift would
    /// otherwise copy the core, which is large, for each call.
    mutating func plan(_ operation: WriteOperation) -> Plan {
        switch operation {
        case .createVenue(let venue): plan(venue)
        case .amendVenue(let change) where inventory.venue(change.venue) == nil:
            .refuse(.notFound(.venue))
        case .amendVenue(let change): proposal(.system(.amendVenue(change)))
        case .setShop(let shop): proposal(.system(.setShop(shop)))
        case .setDrawing(let drawing): plan(drawing)
        case .createEvent(let event): planCreation(of: event)
        // The organizer saw the event in another history, for example before a restore.
        case .amendEvent(_, let history?) where history != inventory.history:
            .refuse(.eventInvalid(.otherHistory))
        case .amendEvent(let change, _): planChange(change)
        case .setBlocked(let event, let seats, let target, let allotment, let taken, let until):
            plan(event, seats) {
                .setBlocked(
                    SetBlocked(
                        event: event, seats: $0, target: target, allotment: allotment,
                        includesTaken: taken, isUntilBooked: until))
            }
        case .feature(.wishes(.make(let wish))): plan(wish)
        case .feature(.allotments(let change)):
            proposal(.setAllotment(change), of: change.event, .event)
        case .feature(let command):
            proposal(.feature(command), of: command.traits.event, .event)
        case .hold(let hold): plan(hold)
        case .amendHold(let amendment): plan(amendment)
        case .releaseHold(let hold): proposal(.releaseHold(hold), of: hold, .hold)
        case .purchase(let payment): plan(payment)
        case .giveOrder(let command): plan(command)
        case .correctOrder(let command):
            settlement(of: command.order)
                ?? proposal(.correctOrder(command), of: command.order, .order)
        case .bookOrders(let orders): plan(orders)
        case .erasePersonalData(let erasure):
            inventory.nextStep(of: erasure).map { .step($0) } ?? .answer(.outcome(.done))
        case .settlePayment(let settlement): plan(settlement)
        case .payOutRefund, .reportPayout: planPayout(operation)
        case .reportDispute(let report): plan(report)
        // If an exchange that has ended still locks the order's seats, `settlement` returns a step
        // that unlocks them first. The same goes for `giveOrder` and `correctOrder` above.
        case .cancelOrder(let order, let seats?, let amount, _):
            settlement(of: order) ?? planPartialCancellation(of: order, seats, for: amount)
        case .cancelOrder(let order, nil, let amount, let bits):
            settlement(of: order)
                ?? proposal(
                    .cancelOrder(
                        CancelOrder(
                            order: order,
                            refund: refund(of: order) ?? RefundID(beside: order, bits: bits),
                            amount: amount)),
                    of: order, .order)
        case .webhook(let notice): plan(notice)
        // One request with two spellings of its idempotency key. The state may have either.
        case .remembered(let former, let present):
            plan(remembers(former) ? former : present)
        case .keys(let command): plan(command)
        case .by(let requester, let operation): plan(operation, by: requester)
        }
    }

    private mutating func plan(_ hold: NewHold) -> Plan {
        guard isOurs(hold.event), let layout = inventory.layout(ofEvent: hold.event) else {
            return .refuse(.notFound(.event))
        }
        var options: HoldOptions?
        // A seller's own prices are resolved with the options, even if there are no others.
        if let wanted = hold.options ?? (hold.amounts == nil ? nil : NewHoldOptions()) {
            do throws(Unresolved) {
                let found = try resolve(wanted, of: hold, in: layout)
                // An exchange between events (a move) copies the old order's personal data, so an
                // erasure of this user's data has to finish first.
                if found.move != nil, let step = stepOfErasure(of: hold.user) { return .step(step) }
                let isPlainHold = found == HoldOptions()
                options = isPlainHold ? nil : found
            } catch {
                return .answer(error.answer)
            }
        }
        switch hold.details(in: layout) {
        case .success(let details):
            var command = HoldSeats(
                event: hold.event, hold: HoldID(beside: hold.event, bits: hold.holdBits),
                details, ttlSeconds: hold.ttlSeconds, amounts: amounts(of: details, in: hold),
                options: options)
            if let annotations = hold.annotations { command.annotations = annotations }
            addAdmission(of: hold, to: &command)
            if let fares = options?.fares, !hold.isBySeller,
                let refusal = refusal(ofBuyers: fares, in: .hold(command), at: hold.event)
            {
                return .refuse(refusal)
            }
            return proposal(.shard(hold.event.shard, .hold(command)))
        case .failure(let unknown): return .answer(.unknownSeats(unknown.positions))
        }
    }

    private mutating func plan(_ request: GiveOrder) -> Plan {
        if !request.mayKeepTickets, members.featureLevel.guardsHandovers, isOurs(request.order),
            let user = request.user, let order = inventory.order(request.order),
            !order.user.utf8.elementsEqual(user.utf8),
            dryRun(.shard(order.id.shard, .giveOrder(request))) == nil
        {
            return .refuse(.optionRefused(.ticketsWouldStay))
        }
        var command = request
        command.mayKeepTickets = true
        return settlement(of: command.order)
            ?? proposal(.giveOrder(command), of: command.order, .order)
    }

    /// Whether a request with the same idempotency key has been answered before.
    private mutating func remembers(_ operation: WriteOperation) -> Bool {
        switch plan(operation) {
        case .propose(let command): dryRun(command)?.isKeyReplay == true
        case .answer(.outcome(let outcome)): outcome.isKeyReplay
        case .importVenue, .answer, .keep, .step, .later: false
        }
    }

    /// Whether the id can exist here. Clients may send any id. If its group or shard isn't this
    /// cluster's, it names nothing, and no entry could carry it.
    func isOurs<Kind>(_ id: ResourceID<Kind>) -> Bool {
        id.group == configuration.group && id.shard.rawValue < inventory.shardCount
    }

    /// The id for a refund of the order's last successful payment that has none yet. It is derived
    /// from the payment's id. So if a restore has lost the refund, asking again gives the same id,
    /// and the provider doesn't pay twice.
    private func refund(of order: OrderID) -> RefundID? {
        inventory.order(order)?.payments.last { payment in
            payment.status == .succeeded && inventory.refund(payment.id.refund) == nil
        }?.id.refund
    }

    /// The plan to propose the command, if the id can exist here and every member can read the
    /// command.
    mutating func proposal<Kind>(
        _ command: ShardCommand, of id: ResourceID<Kind>, _ subject: Missing
    ) -> Plan {
        guard isOurs(id) else { return .refuse(.notFound(subject)) }
        return proposal(.shard(id.shard, command))
    }

    /// The plan to propose the command, or a 503 until every member can read it.
    @inline(__always) mutating func proposal(_ command: Command) -> Plan {
        // Usually, all members have the same version, and the command needn't be measured.
        let isReadable =
            members.featureLevel == .current || members.featureLevel >= command.featureLevel
        return isReadable ? .propose(command) : .answer(.unavailable(.membersAreOlder))
    }

    /// A dry run: the command's outcome at `time` if it would change nothing, and nil if it would
    /// change the state.
    mutating func dryRun(_ command: Command, at time: WallTime = .zero) -> Outcome? {
        inventory.dryRun(command, at: time, by: members.featureLevel)
    }

    /// The command's outcome, if it would change nothing in applied state. Nil if the command has
    /// to be proposed. The outcome must be the same at the log's last time and at the time that an
    /// entry would get now. Otherwise it depends on when the entry is made, because another
    /// leader's clock may differ.
    mutating func knownOutcome(of command: Command) -> Outcome? {
        guard let outcome = dryRun(command) else { return nil }
        let stamp = clocks.log?.stamp(at: now.monotonic) ?? .zero
        guard let next = dryRun(command, at: stamp), next.agrees(with: outcome) else {
            return nil
        }
        return outcome
    }

    /// Plans a command about named seats. The names only have a meaning in the event's layout.
    private mutating func plan(
        _ event: EventID, _ names: [String], _ command: ([SeatIndex]) -> ShardCommand
    ) -> Plan {
        guard isOurs(event), let layout = inventory.layout(ofEvent: event) else {
            return .refuse(.notFound(.event))
        }
        switch seats(names, in: layout) {
        case .success(let seats): return proposal(command(seats), of: event, .event)
        case .failure(let unknown): return .answer(.unknownSeats(unknown.positions))
        }
    }

    private mutating func plan(_ amendment: HoldAmendment) -> Plan {
        guard isOurs(amendment.hold) else { return .refuse(.notFound(.hold)) }
        guard let hold = inventory.hold(amendment.hold, at: .zero) else {
            return .refuse(inventory.refusal(ofMissing: amendment.hold))
        }
        let layout = hold.event.content.layout
        switch (seats(amendment.releaseSeats, in: layout), seats(amendment.addSeats, in: layout)) {
        case (.success(let dropped), .success(let added)):
            var command = AmendHold(
                hold: amendment.hold, extendSeconds: amendment.extendSeconds,
                releaseSeats: dropped, addSeats: added, seatsMax: amendment.seatsMax,
                key: amendment.key)
            command.isBySeller = amendment.isBySeller
            if amendment.isByOrganizer, !added.isEmpty, mayMoveGuests(of: hold.event.content) {
                command.isByOrganizer = true
            }
            command.annotations = amendment.annotations
            do throws(Unresolved) {
                command.fares = try fares(amendment.tickets, amendment.amounts, in: layout)
            } catch {
                return .answer(error.answer)
            }
            let event = hold.event.content.event.event
            if !amendment.isBySeller,
                let refusal = refusal(ofBuyers: command.fares, in: .amendHold(command), at: event)
            {
                return .refuse(refusal)
            }
            return proposal(.amendHold(command), of: amendment.hold, .hold)
        case (.failure(let unknown), _): return .answer(.unknownSeats(unknown.positions))
        case (_, .failure(let unknown)): return .answer(.unknownSeats(unknown.positions, .added))
        }
    }

    private mutating func plan(_ venue: NewVenue) -> Plan {
        let content = venue.content
        let publish = SystemCommand.publishVenue(content)
        if let outcome = dryRun(.system(publish)) { return .answer(.outcome(outcome)) }
        if case .answer(let answer) = proposal(.system(publish)) { return .answer(answer) }
        let commands = ImportVenuePart.parts(venue.layout, of: content.venue).map {
            SystemCommand.importVenuePart($0)
        }
        // If there are too many imports at once, the first part would be refused.
        if let first = commands.first,
            case .refused(let refusal)? = dryRun(.system(first))
        {
            return .refuse(refusal)
        }
        return .importVenue((commands + [publish]).map { .system($0) })
    }

    /// Plans a provider's webhook. If it is about one of our payments, it becomes a command that
    /// records the result. If it says nothing new, or the payment is still in progress, it is only
    /// acknowledged. All others are stored for operators. A notice about another amount doesn't end
    /// an open payment, because the provider may still take the right amount.
    private mutating func plan(_ notice: ProviderNotice) -> Plan {
        switch notice.subject {
        case .payment(let id, let found):
            guard isOurs(id), let payment = inventory.payment(id) else {
                return storeForOperators(notice)
            }
            let isLateCharge = found.status == .succeeded && !payment.status.isOpen
            guard found.matches(payment) || isLateCharge, !found.isSecondCharge(of: payment) else {
                return storeForOperators(notice)
            }
            guard let report = ObservePayment(payment: id, found: found) else {
                return .answer(.outcome(.done))
            }
            // If money arrives after the hold of an exchange between events has ended, the old
            // seats must first be locked (pledged) again. If the buyer has released the hold, they
            // get the money back instead.
            if report.status == .succeeded, found.matches(payment),
                inventory.hold(payment.hold)?.status != .released,
                let step = pledge(forLate: id, report.reference)
            {
                return step
            }
            return proposal(.observePayment(report), of: id, .payment)
        case .refund(let refund, let reference, let amount, let hasFailed):
            guard isOurs(refund), let due = inventory.refund(refund) else {
                return storeForOperators(notice)
            }
            let observation = ObserveRefund(
                refund: refund, reference: reference, status: hasFailed ? .failed : .succeeded,
                wait: notice.isDisputed ? .dispute : nil)
            let wouldChangeState = dryRun(.shard(refund.shard, .observeRefund(observation))) == nil
            // A restored cluster has forgotten later refunds, so the one in the notice may have
            // paid only part of what is due. So it only acknowledges a notice of success, and
            // `pollProviderIfNeeded` asks the provider. That function skips refunds that are no
            // longer due, so news about those goes on below.
            if isRestored, !hasFailed, due.status == .due || !wouldChangeState {
                return .answer(.outcome(.done))
            }
            // If part of a refund failed, it is treated like a failure of the whole refund, because
            // a person has to look at it.
            guard hasFailed || due.amount == amount else { return storeForOperators(notice) }
            return proposal(.observeRefund(observation), of: refund, .refund)
        case .dispute(let id, let found):
            // A dispute that can't be recorded is stored rather than refused, because providers
            // disable an endpoint that doesn't accept their webhooks for a day.
            guard isOurs(id), let payment = inventory.payment(id) else {
                return storeForOperators(notice)
            }
            let command = ObserveDispute(payment: id, dispute: Dispute(found, of: payment))
            // The event was forgotten, there are too many disputes, or this one is closed.
            if case .refused? = dryRun(.shard(id.shard, .observeDispute(command))) {
                return storeForOperators(notice)
            }
            return proposal(.observeDispute(command), of: id, .payment)
        case .unmatched:
            // A planted bug, which only the simulator can switch on.
            if Mutant.earlyNoticeDropped.isPlanted { return .answer(.outcome(.done)) }
            return storeForOperators(notice)
        }
    }

    /// The plan to store a webhook for operators, unless it is stored already.
    private mutating func storeForOperators(_ notice: ProviderNotice) -> Plan {
        let command = Command.system(
            .keepWebhook(
                KeepWebhook(
                    provider: notice.provider, bodyHash: notice.bodyHash,
                    body: Array(notice.body.prefix(KeepWebhook.bodyBytesMax)))))
        if let outcome = dryRun(command) { return .answer(.outcome(outcome)) }
        return .keep(command)
    }

    func seats(
        _ names: [String], in layout: Layout
    ) -> Result<[SeatIndex], UnknownSeats> {
        var seats: [SeatIndex] = []
        var unknown: [Int] = []
        seats.reserveCapacity(names.count)
        for (position, name) in names.enumerated() {
            if let seat = layout.index(ofSeat: name) ?? layout.seat(lookingLike: name) {
                seats.append(seat)
            } else {
                unknown.append(position)
            }
        }
        return unknown.isEmpty ? .success(seats) : .failure(UnknownSeats(positions: unknown))
    }

    private mutating func planPartialCancellation(
        of id: OrderID, _ names: [String], for amount: Int64?
    ) -> Plan {
        guard isOurs(id), let order = inventory.order(id) else { return .refuse(.notFound(.order)) }
        switch seats(names, in: order.event.content.layout) {
        case .success(let seats):
            // The refund's id is derived from the payment and the seats, so a repeated request
            // names the same refund. Surplus payments, such as a second charge, are skipped because
            // they never paid for the order.
            let paid = order.payments.last { $0.status == .succeeded && !$0.isSurplus }
            let cancelledSeats = order.seats.filter { seats.contains($0) }
            let refund = paid.map { $0.id.refund(of: cancelledSeats) }
            let command = CancelSeats(
                order: id, seats: seats, refund: refund ?? RefundID(beside: id, bits: id.bits),
                amount: amount)
            return proposal(.cancelSeats(command), of: id, .order)
        case .failure(let unknown): return .answer(.unknownSeats(unknown.positions))
        }
    }
}

extension Plan {
    static func refuse(_ refusal: Refusal) -> Plan {
        .answer(.outcome(.refused(refusal)))
    }
}

extension Outcome {
    /// Whether this answers a request whose idempotency key was used before.
    var isKeyReplay: Bool {
        switch self {
        case .venue(_, .replayed), .event(_, .replayed), .hold(_, .replayed),
            .payment(_, .replayed), .refused(.paymentDeclined), .refused(.idempotencyKeyReused):
            true
        case .done, .refundsDue, .venue, .event, .blocked, .hold, .released, .payment, .order,
            .orders, .paidOut, .payout, .feature, .refused:
            false
        }
    }

    /// Whether two outcomes of one command, at different times, mean the same.
    fileprivate func agrees(with other: Outcome) -> Bool {
        switch (self, other) {
        case (.refused(let one), .refused(let other)): one == other
        case (.refused, _), (_, .refused): false
        case (.hold(let one, _), .hold(let other, _)): one.status == other.status
        case (_, _): true
        }
    }
}

/// Positions in a request's seat list that name no seat in the layout.
struct UnknownSeats: Error {
    var positions: [Int]
}

extension KeepWebhook {
    /// The part of a message that an operator may want to read. The rest is cut off.
    static let bodyBytesMax = 64 * 1_024
}
