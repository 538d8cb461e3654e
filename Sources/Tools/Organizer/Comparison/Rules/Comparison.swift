import CommandSupport
import Primitives

/// Compares a restored cluster with the shop's records and the provider's export, and changes
/// nothing. The result is a list of *lines*, each with something that the cluster lacks and the
/// step that repeats it. The lines repeat the lost history step by step, so that every payment and
/// refund gets back into the ledger. Refunds and freed seats can't be undone, so a person decides
/// whenever the evidence is unclear.
///
/// For example, the backup is from 12:00, and the shop's records show that Ann bought A-1 at 12:05.
/// If A-1 is free, her line says to *honour* the order, which means to sell it to her again. If Bob
/// has bought A-1 online since the restore, her line says to refund her.
///
/// "The lock" is `RepairLock`, which keeps shops and tills out of the cluster during a repair.
///
/// The rules in this folder get everything as values, and use no network, file or clock.
struct Comparison {
    /// What stays the same from one comparison to the next.
    struct Input {
        let shop: ShopRecords
        var charges: [Charge]
        /// The files in which no change has a known type.
        let unreadFiles: [String]
        /// The allotment that keeps the seats of lost orders. Nil if the command only reads.
        let allotment: String?
        /// The charges with an unknown status, which are left out of `charges`.
        var unclearCharges: [Charge] = []
        var now = WallTime.zero
        /// False if the command does no more than set seats aside.
        var takesSteps = false
        /// The payments whose money the cluster has refused to record.
        var refusedPayments: Set<String> = []
        /// The users that this command has erased.
        var erasedUsers: Set<String> = []

        /// The events that the charges name. A text that can't be an id is left out.
        var chargedEvents: Set<String> {
            Set((charges + unclearCharges).compactMap(\.purchase?.event))
                .filter { GroupID(ofID: $0.utf8) != nil }
        }
    }

    /// Something that the cluster lacks, and what to do about it.
    struct Line {
        /// The reference that a payment by hand should have.
        var id: String
        var charge: Charge?
        var order: OrderState?
        /// Nil if a person has to decide.
        var step: Step?
        /// What to do without a step, or what to know besides it.
        var finding: Finding?
        var doubt: Doubt?
        /// Whether other steps have to come first.
        var waits = false
        /// The order whose lines have to come first, if the line names it.
        var after: String?
        /// Why the cluster has refused the step.
        var refusal: String?
        /// The order that honours a lost one.
        var newOrder: String?
        /// The API key that a person must name, to act by hand with the repair's key.
        var seller: Seller?

        /// The line's own id if it is about no event, such as a user's or a key's.
        var event: String {
            if case .withdrawWish(_, let event, _)? = step { event } else { order?.event ?? id }
        }
        var isReady: Bool { step != nil && doubt == nil && !waits }

        mutating func replaceStep(by finding: Finding) {
            (step, after, self.finding) = (nil, nil, finding)
        }
    }

    let input: Input
    let books: ClusterBooks
    var feed: ClusterFeed { books.feed }
    /// What is known about each order in the shop's records, by the order's first id.
    let histories: [String: OrderHistory]
    /// For each order's id, the first id of its history.
    private let origins: [String: String]
    /// The cluster's orders, by family. A family is a set of orders that exchanges link.
    private(set) var families: [String: [OrderState]] = [:]
    /// The charges, by each of their ids.
    let charges: [String: Charge]

    /// The result, in the order in which the lines must be carried out.
    var lines: [Line] = []
    /// The lost orders that have been sold again. Their buyers need the new tickets.
    var honoured: [Line] = []
    /// The lost orders whose seats must be kept from the public.
    var bookings: [Booking] = []
    /// The histories with a line that others must wait for, and the families of those histories.
    private(set) var unsettled: Set<String> = []
    private(set) var unsettledFamilies: Set<String> = []
    /// The families whose dispute must be recorded first, because it may cover their refunds.
    var disputedFamilies: Set<String> = []
    /// The histories whose dispute waits for earlier payouts, and the references of those.
    var waitingDisputes: [String: [String]] = [:]
    /// The families that were cancelled with their event, in a cancellation that the restore has
    /// lost. They get no lines, because the event's line covers them.
    var cancelledFamilies: Set<String> = []
    /// How many of their refunds were already paid, by event.
    var cancelledPayouts: [String: Int] = [:]
    /// The lost exchanges that can be repeated now, because their old order is back in the state
    /// that it had when they were made.
    var dueExchanges: Set<String> = []
    /// The cluster's unpaid orders that must be released, and then sold again.
    var ordersToResell: Set<String> = []

    init(_ input: Input, _ books: ClusterBooks) {
        var input = input
        input.charges = Self.chargesWithoutChargebacks(input, books)
        self.input = input
        self.books = books
        let names = input.charges.flatMap { charge in charge.names.map { ($0, charge) } }
        charges = Dictionary(names) { first, _ in first }
        let matcher = OrderMatcher(input.shop, books, chargeIDs: charges.mapValues(\.reference))
        histories = matcher.histories
        origins = matcher.origins
        let families = Dictionary(grouping: books.ordersByAge) { family(of: $0.id) }
        self.families = families
        let ordered = Array(histories.values).sorted(byTime: \.booking.stamp)
        compareErasuresAndKeys()
        for history in ordered { compareUnusedMoney(of: history) }
        for history in ordered { compareFailedPayouts(of: history) }
        for history in ordered { compareDisputes(of: history) }
        for history in ordered { compareBookedOrder(history) }
        for history in ordered { compareOpenOrder(history) }
        for charge in input.charges { compareProvidersRefunds(of: charge) }
        compareLostOrders(ordered)
        comparePayouts(of: ordered)
        for history in ordered { compareOpenPayouts(of: history) }
        compareCharges(with: ordered)
        reportOpenPayments()
        compareWishes()
        compareEvents()
        setAsideFailedAndForgottenEvents()
        lines += input.unreadFiles.map { Line(id: $0, finding: .unreadFile) }
        lines += input.unclearCharges.flatMap(\.unknownStatuses)
            .map { Line(id: $0.row, finding: .unknownStatus($0)) }
        for index in lines.indices where books.lock.isHeld {
            lines[index].seller = seller(toName: lines[index]) ?? lines[index].seller
        }
    }

    /// The first id that this order had. The repair sells a lost order again under a new id.
    func origin(of id: String) -> String { origins[id] ?? id }

    /// The cluster's order with this id, or the one that has repeated it.
    func current(of id: String) -> OrderState? {
        histories[origin(of: id)]?.current ?? books.orders[id]
    }

    /// The id of the first order in this order's family. Orders that exchanges link are a family,
    /// because they share their payments.
    func family(of id: String) -> String {
        var first = origin(of: id)
        var seen: Set<String> = []
        while seen.insert(first).inserted,
            let former = (histories[first]?.booking.order ?? books.orders[first])?.exchange?.order
        {
            first = origin(of: former)
        }
        return first
    }

    func charge(of order: OrderState) -> Charge? {
        [order.payment?.reference, order.payment?.id].compactMap { $0.flatMap { charges[$0] } }
            .first
    }

    /// Adds a line that other lines about the same order, its seats or its money must wait for.
    mutating func add(blocking line: Line) {
        lines.append(line)
        guard let order = line.order else { return }
        markUnsettled(order.id)
    }

    mutating func markUnsettled(_ order: String) {
        unsettled.insert(origin(of: order))
        unsettledFamilies.insert(family(of: order))
    }

    /// Returns the question to ask before a step overwrites what somebody has done since the
    /// restore. Nil if nobody has done anything, which the repair's lock guarantees.
    /// - Parameter editedAt: nil if the order or event hasn't changed since the restore.
    func doubt(about id: String, editedAt: RecordedTime?) -> Doubt? {
        guard let editedAt, !books.lock.covers(id) else { return nil }
        return .changedSinceRestore(id, at: editedAt)
    }

    func doubt(about order: OrderState) -> Doubt? {
        doubt(about: order.id, editedAt: feed.edits[order.id])
    }

    /// Reports the payments that a seller had begun. No change reports that such a payment has
    /// failed, and its seats never come free by themselves. Without the lock nothing is reported,
    /// because the seller may be taking the money right now.
    private mutating func reportOpenPayments() {
        for order in books.ordersByAge
        where order.awaitsSeller && !order.isPayLater && books.lock.covers(order.id)
            && !unsettled.contains(origin(of: order.id))
        {
            lines.append(
                Line(
                    id: order.id, charge: charge(of: order), order: order,
                    finding: .order(.openPayment)))
        }
    }

    /// Ends the wishes (places on the waiting list) whose lost offer was taken or ran out.
    /// Otherwise they would get the next free seats ahead of the others.
    private mutating func compareWishes() {
        let taken = Set<String?>(histories.values.map(\.booking.order.hold))
        for (event, offers) in input.shop.offers.sorted(by: { $0.key < $1.key }) {
            var waiting = books.sales[event]?.waitingWishes ?? []
            for offer in offers
            where taken.contains(offer.hold) || offer.expiresAt < input.shop.endsAt {
                guard waiting.remove(offer.wish) != nil else { continue }
                let step = Step.withdrawWish(
                    offer.wish, event: event, wasTaken: taken.contains(offer.hold))
                lines.append(Line(id: offer.wish, step: step))
            }
        }
    }

    /// Repeats the erasures and revocations in `left-out.json`.
    ///
    /// If Ann was erased at 15:00, the line stays while one of her older orders shows a name. A
    /// name that she has given since then stays, or a later step brings it back.
    private mutating func compareErasuresAndKeys() {
        for (user, organization, at) in input.shop.erasures {
            let isNameVisible = books.orders.values.contains { order in
                let changedAt = histories[origin(of: order.id)]?.last.stamp.at ?? order.createdAt
                let people = [order.holder] + order.openRefunds.map(\.creditor)
                return changedAt <= at && !feed.recent.contains(order.id)
                    && (people.contains { $0.user == user && $0.details != nil }
                        || order.user == user && order.metadata != nil)
            }
            // No order shows a former holder's name, although the cluster keeps it. So under the
            // lock, each user is erased once even if no name is visible.
            let isDueUnderLock = books.lock.isHeld && !input.erasedUsers.contains(user)
            guard isNameVisible || isDueUnderLock else { continue }
            var line = Line(id: user, step: .eraseUser(user))
            if let organization {
                // This erasure covers one organization's orders, so it needs that organization's
                // key.
                guard isNameVisible else { continue }
                line.doubt = .needsKey(organization: organization)
            }
            lines.append(line)
        }
        for key in input.shop.revokedKeys.sorted() where books.lock.mayBeValid(key: key) {
            lines.append(Line(id: key, step: .revokeKey(key)))
        }
    }
}
