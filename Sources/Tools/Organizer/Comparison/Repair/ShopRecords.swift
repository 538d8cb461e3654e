import CommandSupport
import HTTPProtocol

/// What the changes that a restore has lost say about each order and event. Each change describes a
/// state and not a difference, so changes may be repeated, and some may be missing.
struct ShopRecords {
    /// By event, and oldest first. So an order comes after the one whose seats it has replaced.
    private(set) var orders: [String: [OrderRecord]] = [:]
    /// The changes of each event itself, oldest first.
    private(set) var edits: [String: [Change]] = [:]
    /// By event and seat, whether an import's last word was to keep the seat until it is booked, or
    /// to give it up. Seats that were booked or plainly unblocked since are left out.
    private(set) var waits: [String: [String: Bool]] = [:]
    private(set) var erasedUsers: Set<String> = []
    /// The ids and references of all payments.
    private(set) var paymentNames: Set<String> = []

    var events: Set<String> { Set(orders.keys).union(edits.keys) }

    /// - Parameter changes: in any order. Those without a time and a cursor keep their order.
    init(_ changes: [Change]) {
        let sorted = changes.sorted { $0.precedes($1) }
        var byOrder: [String: [Change]] = [:]
        var ids: [String] = []
        for change in sorted {
            if change.type == .userErased {
                erasedUsers.insert(change.document.id("user_id") ?? "")
            }
            guard let order = change.order else {
                if let event = change.event, change.type != .wishOffered {
                    edits[event, default: []].append(change)
                    let isBlocked = SeatBlock(change.document) != .lifted
                    let isWait = change.document["until_booked"] != nil
                    for seat in change.document.seatIDs where isWait || !isBlocked {
                        waits[event, default: [:]][seat] = isWait ? isBlocked : nil
                    }
                }
                continue
            }
            if change.type == .orderConfirmed {
                for seat in order.listedSeats { waits[order.event]?[seat] = nil }
            }
            if byOrder[order.id] == nil { ids.append(order.id) }
            byOrder[order.id, default: []].append(change)
        }
        let all = ids.compactMap { OrderRecord(byOrder[$0] ?? [], among: byOrder) }
        var records = Dictionary(uniqueKeysWithValues: all.map { ($0.id, $0) })
        for payer in all {
            for refund in payer.ownRefunds {
                let beneficiary = refund.beneficiary.flatMap { records[$0]?.id } ?? payer.id
                records[beneficiary]?.add(refund, paidWith: payer)
            }
            let paid = payer.newest.payments.filter { $0.hasSucceeded && payer.newest.isBooked }
            paymentNames.formUnion(paid.flatMap { [$0.id, $0.reference ?? $0.id] })
        }
        func add(_ id: String) {
            guard let record = records.removeValue(forKey: id) else { return }
            if let former = record.newest.exchange?.order { add(former) }
            orders[record.newest.event, default: []].append(record)
        }
        ids.forEach(add)
    }
}

/// The newest facts about one order.
struct OrderRecord {
    /// The order as its last change shows it.
    let newest: OrderState
    /// The state to restore. It is `newest`, unless seats have gone to an order that can't be
    /// restored with this one. It is then the last state before that, or nil if there is none.
    let state: OrderState?
    /// That order.
    let lostSuccessor: String?
    /// Whether the files have that order, which then is of another event.
    let isSuccessorElsewhere: Bool
    /// Whether the files have its `order.confirmed`, which alone names its seller.
    let hasConfirmation: Bool
    let seller: Seller?
    let tickets: [JSONValue]
    /// The fares of all seats that it has had.
    let fares: [OrderState.Fare]
    /// Its payments' refunds, each as of its last change.
    fileprivate let ownRefunds: [Refund]
    /// The refunds for its seats, whichever order's payment they come from.
    private(set) var refunds: [Refund] = []
    /// Refunds that facts can't state, because their payment is disputed or has bought nothing.
    private(set) var leftOutRefunds: [Refund] = []
    /// The ids of its payments' refunds that came after `state`.
    private let laterRefunds: Set<String>

    var id: String { newest.id }

    /// - Parameter changes: the order's, oldest first.
    fileprivate init?(_ changes: [Change], among all: [String: [Change]]) {
        guard let newest = Self.furthest(in: changes) else { return nil }
        let cut = changes.firstIndex { change in
            guard let successor = change.document.id("moved_to") else { return false }
            return all[successor]?.contains { $0.event == newest.event } != true
        }
        // The refund of an exchange becomes due just before the order loses its seats.
        let earlier = cut.map { cut in changes[..<cut].filter { $0.at != changes[cut].at } }
        self.newest = newest
        state = Self.furthest(in: earlier ?? changes)
        lostSuccessor = cut.flatMap { changes[$0].document.id("moved_to") }
        isSuccessorElsewhere = lostSuccessor.flatMap { all[$0] } != nil
        let confirmation = changes.last { $0.type == .orderConfirmed }?.document
        hasConfirmation = confirmation != nil
        seller = confirmation?.id("seller").map {
            Seller(name: $0, organization: confirmation?.id("seller_organization"))
        }
        let booked = changes.compactMap(\.order).filter(\.isBooked)
        tickets = booked.first { !$0.tickets.isEmpty }?.tickets ?? []
        fares = booked.flatMap(\.fares)
        var latest: [Refund] = []
        for change in changes {
            guard let refund = Refund(in: change.document) else { continue }
            if let slot = latest.firstIndex(where: { $0.id == refund.id }) {
                if refund.status != .due { latest[slot] = refund }
            } else {
                latest.append(refund)
            }
        }
        ownRefunds = latest
        let kept = earlier.map { Set($0.compactMap { Refund(in: $0.document)?.id }) }
        laterRefunds = kept.map { Set(latest.map(\.id)).subtracting($0) } ?? []
    }

    /// A paid order only loses seats and gains refunds, which orders its states even without times.
    private static func furthest(in changes: [Change]) -> OrderState? {
        func rank(_ order: OrderState) -> (Int, Int, Int64) {
            order.isBooked ? (1, -order.seats.count, order.refunded ?? 0) : (0, 0, 0)
        }
        return changes.compactMap(\.order).reversed().max { rank($0) < rank($1) }
    }

    fileprivate mutating func add(_ refund: Refund, paidWith payer: OrderRecord) {
        let payment = payer.newest.payment
        let isPlain =
            refund.isForSeats && payer.newest.isBooked && payment?.id == refund.payment
            && !(payer.id == id && laterRefunds.contains(refund.id))
        // A bank may return the money that is still due. A dispute's own refund moves none.
        let disputes = payment?.disputes ?? []
        let isDisputed =
            !disputes.isEmpty
            && (refund.status != .succeeded || disputes.contains { $0.id == refund.reference })
        if isPlain, !isDisputed { refunds.append(refund) } else { leftOutRefunds.append(refund) }
    }
}
