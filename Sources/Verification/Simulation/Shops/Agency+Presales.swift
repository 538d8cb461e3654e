import Inventory
import NodeCore
import Primitives

// The presales of the simulated ticket agency. With the variant `variedTills`, each event has an
// allotment (seats that are set aside under a name) called "club". Its opening hours change while
// the cashiers sell its seats.
extension Agency {
    private static let presale = "club"
    /// The presale's seats, A-1 to A-10. No other seat is ever in an allotment.
    static let presaleSeats = (0..<10).map(NodeSale.seat)

    static func beginPresale(at sale: NodeSale) -> WriteOperation {
        .setBlocked(event: sale.event, seats: presaleSeats, target: .blocked, allotment: presale)
    }

    /// Returns a request that opens the presale, closes it, or postpones its opening.
    mutating func changeOfPresale(at sale: NodeSale) -> WriteOperation {
        var terms = SetAllotment(event: sale.event, name: Self.presale)
        // `.some(nil)` clears a time, so the presale is open by default. `WallTime(1)` is long
        // past, so it closes the presale at once.
        (terms.opensAt, terms.closesAt) = (.some(nil), .some(nil))
        switch random.next(below: 16) {
        case 0:
            terms.closesAt = WallTime(1)
            terms.afterClosing = .public
        case 1...5: terms.closesAt = WallTime(1)
        case 6...8: terms.opensAt = NodeCluster.epoch + .seconds(86_400)
        default: break
        }
        return .setAllotment(terms)
    }

    /// Adds a seat that the map shows as free to an unpaid order or a hold from the presale.
    func growth(in inventory: Inventory) -> WriteOperation? {
        let ids = inbox.holds.map(\.id) + inbox.unpaidOrders.map(\.hold)
        let hold = ids.compactMap { inventory.hold($0) }.last {
            $0.terms?.allotment != nil && [.held, .paymentPending].contains($0.status)
        }
        guard let hold, let map = inventory.seatMap(hold.event.content.event.event),
            let seat = map.states.lastIndex(of: .available)
        else { return nil }
        var change = HoldAmendment(
            hold: hold.id, extendSeconds: nil, releaseSeats: [], addSeats: [NodeSale.seat(seat)],
            seatsMax: 6, key: nil)
        change.isBySeller = true
        return .amendHold(change)
    }

    /// Adds the presale's name to seven of eight holds that ask for one of its seats.
    mutating func namePresale(in hold: inout NewHold) {
        guard hold.seats.contains(where: Self.presaleSeats.contains), random.next(below: 8) > 0
        else { return }
        var options = hold.options ?? NewHoldOptions()
        options.allotment = AllotmentKey(name: Self.presale)
        hold.options = options
    }
}
