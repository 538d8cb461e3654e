import Inventory
import NodeCore
import Primitives
import SaleChecks

/// A simulated shop that takes the money itself, and then reports to Holdfast whether the buyer has
/// paid. Its buyers compete for a few seats. Its reports come late and several times, with and
/// without a reference.
struct OwnCheckout: Participant {
    static let key = Requester(name: "checkout", maySell: true, mayOrganize: true)

    let interval = Milliseconds(40)
    private var random: PRNG
    private var inbox = Inbox()
    /// The latest orders that have waited for a report, whatever has become of them.
    private var begun: [OrderView] = []
    private var step = 0

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        inbox.collect(from: cluster)
        begun += inbox.unpaidOrders.filter { order in !begun.contains { $0.id == order.id } }
        begun = begun.suffix(12)
        step += 1
        let operation = operation(at: sales.suffix(2).pick(&random))
        inbox.expect(cluster.submit(.by(Self.key, operation), by: &random))
    }

    private mutating func operation(at sale: NodeSale) -> WriteOperation {
        let hold = inbox.holds.isEmpty ? nil : inbox.holds.suffix(2).pick(&random).id
        let order = begun.isEmpty ? nil : begun.pick(&random)
        let seat = NodeSale.seat(random.next(in: 0...(NodeSale.seatCount - 1)))
        let user = "k\(random.next(below: 2))"
        switch (random.next(below: 26), hold, order) {
        case (0...4, let hold?, _):
            let form = PurchaseForm.paying(
                seconds: [1, 4].pick(&random), isPayLater: random.next(below: 2) == 0)
            return .purchase(
                NewPayment(hold: hold, key: "k\(step)", form, paymentBits: bits, orderBits: bits))
        case (5...12, _, let order?):
            let report = SettlePayment(
                payment: order.payments.pick(&random).id, isPaid: random.next(below: 3) > 0,
                reference: ["", "", "charge 1", "charge 2"].pick(&random))
            return .settlePayment(report)
        case (13...15, let hold?, _):
            return .amendHold(
                HoldAmendment(
                    hold: hold, extendSeconds: nil, releaseSeats: [], addSeats: [seat], seatsMax: 6,
                    key: "k\(step)"))
        case (16, let hold?, _): return .releaseHold(hold)
        case (17...18, _, let order?): return .cancelOrder(order.id, refundBits: bits)
        case (19, _, let order?): return .giveOrder(GiveOrder(order: order.id, user: user))
        case (_, _, _):
            return .hold(
                NewHold(
                    event: sale.event, user: user, key: "k\(step)", seats: [seat],
                    ttlSeconds: [1, 1, 5].pick(&random), holdBits: bits))
        }
    }

    /// The random part of this step's ids. Its range is far from those of other participants.
    private var bits: UInt128 { NodeSale.bits(1 << 45 + step) }
}

/// Checks the answers to sellers who report that they have the money. A repeated report must get
/// the same verdict, because the seller keeps or returns the money on the first one.
struct ReportCheck {
    private struct Report: Hashable {
        let payment: PaymentID
        let reference: String
        let method: String?
        let key: String
    }

    private enum Verdict: Hashable {
        case keepTheMoney, seatsUnavailable, holdCommitted, holdReleased
    }

    private(set) var violations: [Violation] = []

    init(_ history: NodeHistory) {
        var verdicts: [Report: Verdict] = [:]
        let intact = Self.intactPayments(in: history)
        for call in history.calls {
            guard case .write(.by(let key, .settlePayment(let sent))) = call.operation, sent.isPaid,
                sent.refundsIfUnused == nil, let verdict = Self.verdict(of: call.answer)
            else { continue }
            let report = Report(
                payment: sent.payment, reference: sent.reference, method: sent.method,
                key: key.owner)
            if let other = verdicts.updateValue(verdict, forKey: report), other != verdict {
                violations.append(
                    Violation(.returnIsFinal, "\(report) got both \(other) and \(verdict)"))
            }
            // The seller must not be told that the hold was released if it has never touched it.
            if verdict == .holdReleased, intact.contains(sent.payment) {
                violations.append(Violation(.trueRefusal, "nobody released the hold of \(report)"))
            }
        }
    }

    /// Nil if the answer doesn't say what to do with the money.
    private static func verdict(of answer: Answer?) -> Verdict? {
        switch answer {
        case .outcome(.order)?: .keepTheMoney
        case .outcome(.refused(.seatsUnavailable))?, .outcome(.refused(.seatsRefused))?:
            .seatsUnavailable
        case .outcome(.refused(.holdCommitted))?: .holdCommitted
        case .outcome(.refused(.holdReleased))?: .holdReleased
        default: nil
        }
    }

    /// The checkout's payments whose holds and orders it has never tried to change or to end.
    private static func intactPayments(in history: NodeHistory) -> Set<PaymentID> {
        var payments: [(id: PaymentID, hold: HoldID)] = []
        var holdsOfOrders: [OrderID: HoldID] = [:]
        var changed: Set<HoldID?> = []
        for call in history.calls {
            guard case .write(.by(let key, let write)) = call.operation,
                key.owner == OwnCheckout.key.owner
            else { continue }
            switch write {
            case .purchase(let new):
                payments.append((PaymentID(beside: new.hold, bits: new.paymentBits), new.hold))
                holdsOfOrders[OrderID(beside: new.hold, bits: new.orderBits)] = new.hold
            case .amendHold(let change): changed.insert(change.hold)
            case .releaseHold(let hold): changed.insert(hold)
            case .cancelOrder(let order, _, _, _): changed.insert(holdsOfOrders[order])
            default: break
            }
        }
        return Set(payments.filter { !changed.contains($0.hold) }.map(\.id))
    }
}
