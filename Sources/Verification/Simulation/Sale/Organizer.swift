import Inventory
import NodeCore
import Primitives

/// A simulated organizer who changes events during their sale: names, prices, limits and times. It
/// also pauses events, and occasionally ends or cancels one, at once or after a moment in which it
/// may take that back. It never touches the first event, which the run needs until the end.
struct Organizer: Participant {
    let interval = Milliseconds(130)
    private static let salesMax = 4

    private var random: PRNG

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        guard
            let sale = sales.dropFirst().suffix(Self.salesMax).last(where: { _ in
                random.next(below: 2) == 0
            })
        else { return }
        let any = NodeID(UInt16(random.next(in: 1...cluster.machines.count)))
        let node = random.next(below: 4) == 0 ? any : cluster.leader ?? any
        // Uses the log's clock, which may be far from true time.
        let now = cluster.safety.sale.inventory.clock
        var change = change(of: sale.event, at: now)
        // Tries to postpone a show, and forgets its sale's end.
        if change.prices != nil,
            cluster.safety.sale.inventory.event(sale.event)?.content.offSaleAt != nil
        {
            change.startsAt = now + .seconds(2)
        }
        cluster.submit(.amendEvent(change), to: node)
    }

    private mutating func change(of event: EventID, at now: WallTime) -> AmendEvent {
        var change = AmendEvent(event: event)
        switch random.next(below: 16) {
        case 0...3:
            change.prices = [SectionPrice(section: "*", amount: [0, 1_000, 3_000].pick(&random))]
        case 4...5: change.status = .paused
        case 6: change.cancelAt = now + Milliseconds(Int64(random.next(in: 0...2_000)))
        case 7...8: change.status = .onSale
        // Withdraws a scheduled cancellation.
        case 9...10:
            change.cancelAt = .some(nil)
            change.status = [nil, .onSale].pick(&random)
        case 11: change.maxSeatsPerUser = .some([nil, 2, 6].pick(&random))
        case 12:
            let number = random.next(below: 9)
            change.name = "Show \(number)"
            // Also changes the ticket types or the date.
            if number < 3 {
                change.ticketTypes = (0..<number).map { TicketType(id: "t\($0)", name: "Type") }
            } else if number < 7 {
                change.startsAt = now + .seconds(number < 5 ? -365 * 86_400 : 2)
                if number == 6 { change.offSaleAt = .some(nil) }
            }
        case 13:
            change.isListed = random.next(below: 2) == 0
            change.offSaleAt = .some(change.isListed == true ? now + .seconds(3) : nil)
            if change.isListed == false { change.endsAt = now + Milliseconds(200) }
        case 14: change.status = random.next(below: 3) == 0 ? .ended : .paused
        default: change.status = .cancelled
        }
        return change
    }
}

/// A simulated organizer who postpones an event that has buyers, without a new date, and ends that
/// pause some seconds later, often when the event is old enough to be archived. It never touches
/// the first event, which the run needs.
struct Postponer: Participant {
    let interval = Milliseconds(900)

    private var random: PRNG
    private var postponed: EventID?

    init(_ random: PRNG) { self.random = random }

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        let inventory = cluster.safety.sale.inventory
        if let event = postponed {
            guard random.next(below: 5) == 0 else { return }
            var change = AmendEvent(event: event)
            change.status = [.onSale, .ended, .cancelled].pick(&random)
            cluster.submit(.amendEvent(change), by: &random)
            postponed = nil
        } else if let sale = sales.dropFirst().last(where: {
            inventory.counts(of: $0.event)?.booked ?? 0 > 0
        }) {
            var change = AmendEvent(event: sale.event)
            // The event's date passes a second later, while it is paused.
            change.startsAt = inventory.clock + .seconds(1)
            change.status = .paused
            cluster.submit(.amendEvent(change), by: &random)
            postponed = sale.event
        }
    }
}

/// A simulated organizer who renames the newest event again and again, without waiting for answers.
/// A call that took effect twice would bring an earlier name back.
struct Renamer: Participant {
    let interval = Milliseconds(150)

    private var count = 0

    mutating func act(_ cluster: inout NodeCluster, _ sales: ArraySlice<NodeSale>) {
        guard let event = sales.last?.event else { return }
        count += 1
        var change = AmendEvent(event: event)
        change.name = "Show \(count)"
        _ = cluster.call(.amendEvent(change))
    }
}
