import Inventory
import Primitives

/// What the audits need to know about a log entry besides the rows that it changes: what its
/// commands asked for.
struct EntryFacts {
    /// The provider's reports on payments.
    var observed: [ObservePayment] = []
    /// The sellers' reports on payments.
    var settled: [SettlePayment] = []
    /// How long each shard remembers ended holds, if the entry may make it forget some.
    var windows: [ShardID: Milliseconds] = [:]
    /// The holds that commands ask for.
    var asked: Set<HoldID> = []
    var amended: Set<HoldID> = []
    /// The amounts that cancellations name, by order.
    var refundsAsked: [OrderID: [Int64]] = [:]
    /// Each hold's requested options.
    var options: [HoldID: HoldOptions] = [:]
    /// Holds that need no turn in a waiting room, because a seller amends them, or requests them
    /// without a buyer's waiting room ticket.
    var exemptFromTurns: Set<HoldID> = []
    /// All new holds that sellers request. They may be made after the public sale has ended.
    var requestedBySellers: Set<HoldID> = []
    /// Holds that sellers amend. They may also amend the hold of a pay-later order, whose seats are
    /// kept until its guest pays.
    var amendedBySellers: Set<HoldID> = []
    /// Events that a command cancels at once.
    var cancelled: Set<EventID> = []
    /// Events that a command may have put back on sale.
    var reopened: Set<EventID> = []
    /// Events whose waiting room a command switches off. A later command may open it again.
    var roomsSwitchedOff: Set<EventID> = []
    /// The limits on active buyers that commands set. A later command may replace one again.
    var activeLimits: [EventID: [UInt32]] = [:]
    /// The commands that block or unblock seats.
    var blocks: [SetBlocked] = []
    /// The ages at which commands archive events.
    var archiveAges: [EventID: Milliseconds] = [:]
    /// Events for which a command says when their sale ends.
    var namesSaleEnd: Set<EventID> = []
    /// The payments that a command begins, reports or states, with the amount that it expects.
    var withExpectedAmount: Set<PaymentID> = []
    /// Whether the entry has goodwill refunds, and all of them are recorded as paid.
    var hasOnlyPaidGoodwill: Bool?
    /// The orders that commands state facts about, and the ids that their holds may have.
    var statedOrders: Set<OrderID> = []
    var statedHolds: Set<HoldID> = []
    var statedRefunds: Set<RefundID> = []
    var level = FeatureLevel.current
    var wishing = WishFacts()
    /// Nil if the venue isn't known.
    var layout: (VenueID) -> Layout? = { _ in nil }

    /// Whether the hold is an offer to a waiting buyer: it is new, although no command asked for
    /// it.
    func isOffer(_ hold: HoldChange) -> Bool {
        hold.former == nil && !asked.contains(hold.row.id) && !statedHolds.contains(hold.row.id)
    }

    /// Whether the hold replaces another, or is an organizer's exchange for at most as many seats
    /// during a pause.
    func takesNoFurtherSeat(_ hold: HoldRow, _ status: EventStatus?) -> Bool {
        guard let options = options[hold.id] else { return false }
        let givenBack = options.exchange?.seats.count ?? options.move?.seats.count ?? 0
        return options.replaced != nil
            || options.isByOrganizer == true && status == .paused
                && hold.firstSeats.count <= givenBack
    }

    var hasPaymentReports: Bool { !observed.isEmpty || !settled.isEmpty }

    func hasReport(on payment: PaymentID) -> Bool {
        observed.contains { $0.payment == payment }
            || settled.contains { $0.payment == payment }
    }
}

extension EntryFacts {
    init(_ commands: [Command], _ inventory: Inventory) {
        wishing = WishFacts(commands, inventory)
        layout = { inventory.venue($0)?.layout }
        level = inventory.appliedLevel
        for logged in commands {
            if case .shard(_, let command) = logged.unattributed { recordConsent(in: command) }
            switch logged.unattributed {
            case .shard(_, .observePayment(let report)): observed.append(report)
            case .shard(_, .settlePayment(let report)): settled.append(report)
            case .shard(let shard, .expireDue(let step)):
                windows[shard] = [windows[shard], step.replayWindow].compactMap(\.self).min()
            case .shard(_, .archiveEvent(let step)):
                archiveAges[step.event] = .seconds(Int64(step.ageMinSeconds))
            case .shard(_, .feature(.waitingRoom(.set(let change)))):
                if change.state == .off { roomsSwitchedOff.insert(change.event) }
                if let max = change.activeMax {
                    activeLimits[change.event, default: []].append(max)
                }
            case .shard(_, .setBlocked(let block)): blocks.append(block)
            case .shard(_, .amendEvent(let change)) where change.status == .cancelled:
                cancelled.insert(change.event)
            case .shard(_, .amendEvent(let change))
            where change.status == .onSale || change.cancelAt == .some(nil):
                // `.some(nil)` withdraws a scheduled cancellation.
                reopened.insert(change.event)
            case .shard(_, .hold(let hold)):
                asked.insert(hold.hold)
                options[hold.hold] = hold.options
                if hold.isBySeller { requestedBySellers.insert(hold.hold) }
                if hold.isBySeller, hold.ticketBits == nil { exemptFromTurns.insert(hold.hold) }
            case .shard(_, .amendHold(let amendment)):
                amended.insert(amendment.hold)
                if amendment.isBySeller { exemptFromTurns.insert(amendment.hold) }
                if amendment.isBySeller { amendedBySellers.insert(amendment.hold) }
            case .shard(_, .correctOrder(let correction)):
                if case .reissue(let reissue) = correction.action { asked.insert(reissue.hold) }
            case .shard(_, .bookOrders(let command)):
                for order in command.orders {
                    statedOrders.formUnion([order.id, order.exchange?.order].compactMap(\.self))
                    withExpectedAmount.formUnion(order.payments.map(\.id))
                    statedRefunds.formUnion(order.refunds.map(\.id))
                    statedHolds.formUnion([order.hold, order.spareHold])
                    exemptFromTurns.formUnion([order.hold, order.spareHold])
                }
            case .shard(_, .cancelOrder(let command)):
                if let amount = command.amount {
                    refundsAsked[command.order, default: []].append(amount)
                }
            case .shard(_, .cancelSeats(let command)):
                if let amount = command.amount {
                    refundsAsked[command.order, default: []].append(amount)
                }
            case .shard, .system, .attributed: break
            }
        }
    }

    /// Records the optional fields that lift a safe default.
    private mutating func recordConsent(in command: ShardCommand) {
        if case .amendEvent(let change) = command {
            if change.offSaleAt != nil { namesSaleEnd.insert(change.event) }
            if change.startsAt != nil || change.endsAt != nil || change.offSaleAt != nil {
                reopened.insert(change.event)
            }
        } else if case .beginPayment(let payment) = command, payment.expectedAmount != nil {
            withExpectedAmount.insert(payment.payment)
        } else if case .settlePayment(let report) = command, report.expectedAmount != nil {
            withExpectedAmount.insert(report.payment)
        } else if case .correctOrder(let correction) = command, case .refund = correction.action {
            hasOnlyPaidGoodwill = hasOnlyPaidGoodwill != false && correction.paid != nil
        }
    }
}
