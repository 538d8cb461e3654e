import Primitives

/// Tells the feed's readers to send the tickets of one email address again.
package struct ResendTickets: Hashable, Sendable {
    package var event: EventID
    /// The address's hash, so that the log doesn't record who has asked. A collision does no harm,
    /// because tickets only go to their own order's address.
    var address: UInt64
    /// The hash of the address's key, if that is another.
    fileprivate var key: UInt64?
    package init(event: EventID, email: String) {
        self.event = event
        address = Self.hash(of: email)
        let folded = EmailAddress.key(of: email)
        let key = folded.hasSameUTF8(as: email) ? address : Self.hash(of: folded)
        self.key = key == address ? nil : key
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.added(1, "address_key", &key, since: .eleventh, before: .omitted)
    }

    /// The hash by which addresses are compared.
    fileprivate func wanted(at level: FeatureLevel) -> UInt64 { readable(at: level).key ?? address }

    /// The least time between two requests for one address that have an effect.
    static let interval = Milliseconds.seconds(600)
    /// The most orders for one request, newest first. A box office may use its own address for all.
    static let ordersMax = 20

    /// Only ASCII is folded, because Unicode's tables differ between versions.
    private static func hash(of email: String) -> UInt64 {
        let capitals = UInt8(ascii: "A")...UInt8(ascii: "Z")
        var hash = StableHash(seed: 75)
        hash.combine(email.utf8.map { capitals ~= $0 ? $0 | 0x20 : $0 })
        return hash.value
    }

    /// Anybody may send it, so it waits behind the sale.
    var traits: FeatureCommandTraits { .init(event: event, name: "resend", user: "\t\(address)") }
}

/// An address that an order has, or once had. Searching a stadium's list takes microseconds.
struct OrderAddress: Sendable {
    var tag: UInt32
    var order: UInt32
}

extension EventShard {
    /// Every request goes through the log, so that its duration doesn't reveal who has bought.
    func decideResending(_ command: ResendTickets) -> Decision<EventIndex> {
        eventIndex(command.event).map(Decision.perform) ?? .refuse(.notFound(.event))
    }

    mutating func performResending(
        _ command: ResendTickets, ofEvent index: EventIndex, at now: WallTime
    ) -> Outcome {
        let wanted = command.wanted(at: level)
        let tag = UInt32(truncatingIfNeeded: wanted)
        let candidates = Set(
            events[index].addresses.filter { $0.tag == tag }.map { OrderIndex(packed: $0.order) })
        var found: [OrderIndex] = []
        for order in candidates.sorted(by: >) where found.count < ResendTickets.ordersMax {
            guard orders[order].row.status == .confirmed,
                request(forOrder: order)?.wanted(at: level) == wanted
            else { continue }
            found.append(order)
        }
        let last = found.compactMap { orders[$0].row.origin.resentAt }.max()
        if let last, now < last + ResendTickets.interval { return .done }
        for order in found.reversed() {
            updateOrder(order) { $0.origin.resentAt = now }
            note(.ticketsRequested, ofOrder: order, at: now)
        }
        return .done
    }

    /// Called when the order is booked or loaded, and when its holder has changed.
    mutating func noteAddress(ofOrder index: OrderIndex) {
        guard !holdTerms.isEmpty, orders[index].row.status == .confirmed,
            !isArchived(order: index), let request = request(forOrder: index)
        else { return }
        func add(_ hash: UInt64) {
            events[orders[index].row.eventIndex].addresses.append(
                OrderAddress(
                    tag: UInt32(truncatingIfNeeded: hash),
                    order: UInt32(truncatingIfNeeded: index.position)))
        }
        // The list serves entries of every level.
        add(request.address)
        if let key = request.key { add(key) }
    }

    /// The order has lost seats, or has another address.
    mutating func noteNewTickets(ofOrder index: OrderIndex, at now: WallTime) {
        let mark = level.marksChangedTickets ? ExchangeMark.ticketsChanged : 0
        note(.orderChanged, ofOrder: index, subject: mark, at: now)
    }

    mutating func loadAddresses() {
        for event in events.places where !events[event].isArchived {
            for order in events[event].orders { noteAddress(ofOrder: order) }
        }
    }

    /// The request that names the order's address.
    private func request(forOrder index: OrderIndex) -> ResendTickets? {
        annotations(ofHold: orders[index].row.holdNumber).holder?.email
            .map { ResendTickets(event: .blank, email: $0) }
    }
}
