// Lets a buyer ask for their tickets again by giving their email address.
//
// The inventory sends no mail. It finds the event's confirmed orders with that address and adds a
// `ticketsRequested` change to the feed for each, which the mail daemon reads. The answer is the
// same whether or not any order was found.

import Primitives

/// Tells the feed's readers to send the tickets of one email address again.
package struct ResendTickets: Hashable, Sendable {
    package var event: EventID
    /// The address's hash, so that the log doesn't record who has asked. A collision does no harm,
    /// because tickets only go to their own order's address.
    var address: UInt64
    /// The hash of the address's normalized form (`EmailAddress.key`), if that differs.
    fileprivate var normalizedAddress: UInt64?
    package init(event: EventID, email: String) {
        self.event = event
        address = Self.hash(of: email)
        let folded = EmailAddress.key(of: email)
        let foldedHash = folded.hasSameUTF8(as: email) ? address : Self.hash(of: folded)
        normalizedAddress = foldedHash == address ? nil : foldedHash
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "address_key", &normalizedAddress, since: .v11)
    }

    /// The hash by which addresses are compared.
    fileprivate func addressHash(at level: FeatureLevel) -> UInt64 {
        level.normalizesAddresses ? normalizedAddress ?? address : address
    }

    /// After an address has got its tickets, further requests do nothing for this long.
    static let interval = Milliseconds.seconds(600)
    /// One request sends at most this many orders, the newest ones. The limit is needed because a
    /// box office may give its own address for all its sales.
    static let ordersMax = 20

    /// Ignores the case of ASCII letters only, because nodes may have different versions of
    /// Unicode's tables.
    private static func hash(of email: String) -> UInt64 {
        let capitals = UInt8(ascii: "A")...UInt8(ascii: "Z")
        var hash = StableHash(seed: 75)
        hash.combine(email.utf8.map { capitals ~= $0 ? $0 | 0x20 : $0 })
        return hash.value
    }

    /// Anybody may send this command, so `user` is set, which gives it a lower priority than sales.
    /// The sender has no user id, so the address's hash stands in for one.
    var traits: FeatureCommandTraits { .init(event: event, name: "resend", user: "\t\(address)") }
}

/// An address that an order has, or once had. A linear search of a stadium's list takes
/// microseconds.
struct OrderAddress: Sendable {
    /// The low 32 bits of the address's hash.
    var tag: UInt32
    var order: UInt32
}

/// An index of each event's addresses. It isn't stored, but rebuilt from the orders at startup.
struct Resending: Feature {
    private var addresses: [EventIndex: [OrderAddress]] = [:]
    var digestChange: UInt64 = 0
}

protocol ResendingKernel: FeedKernel {
    mutating func updateOrigin(ofOrder index: OrderIndex, _ change: (inout OrderOrigin) -> Void)
}

extension Resending {
    /// Performs the command even if no order matches. An early answer would be faster than a log
    /// entry, and so reveal who has bought nothing.
    func decideResending(_ command: ResendTickets, _ kernel: some ResendingKernel) -> Decision<
        EventIndex
    > {
        kernel.eventIndex(command.event).map(Decision.perform) ?? .refuse(.notFound(.event))
    }

    mutating func performResending(
        _ command: ResendTickets, ofEvent index: EventIndex, at now: WallTime,
        _ kernel: inout some ResendingKernel
    ) -> Outcome {
        let wanted = command.addressHash(at: kernel.level)
        let tag = UInt32(truncatingIfNeeded: wanted)
        let candidates = Set(
            (addresses[index] ?? []).filter { $0.tag == tag }.map { OrderIndex(packed: $0.order) })
        // The index may have an address that the order no longer has, so each order is checked.
        var found: [OrderIndex] = []
        for order in candidates.sorted(by: >) where found.count < ResendTickets.ordersMax {
            guard kernel.orders[order].row.status == .confirmed,
                request(forOrder: order, kernel)?.addressHash(at: kernel.level) == wanted
            else { continue }
            found.append(order)
        }
        let lastResentAt = found.compactMap { kernel.orders[$0].row.origin.resentAt }.max()
        if let lastResentAt, now < lastResentAt + ResendTickets.interval { return .done }
        for order in found.reversed() {
            kernel.updateOrigin(ofOrder: order) { $0.resentAt = now }
            kernel.appendToFeed(.ticketsRequested, ofOrder: order, subject: 0, at: now)
        }
        return .done
    }

    /// Called when the order is booked or loaded, and when its holder has changed.
    mutating func indexAddress(ofOrder index: OrderIndex, _ kernel: some ResendingKernel) {
        // Addresses are stored in holds' terms, so a shard without any terms has none.
        guard !kernel.holdTerms.isEmpty, kernel.orders[index].row.status == .confirmed,
            !kernel.isArchived(order: index), let request = request(forOrder: index, kernel)
        else { return }
        func add(_ hash: UInt64) {
            addresses[kernel.orders[index].row.eventIndex, default: []].append(
                OrderAddress(
                    tag: UInt32(truncatingIfNeeded: hash),
                    order: UInt32(truncatingIfNeeded: index.position)))
        }
        // Both hashes are added, because the cluster's feature level decides which one
        // `addressHash` searches for.
        add(request.address)
        if let normalizedAddress = request.normalizedAddress { add(normalizedAddress) }
    }

    /// Indexes the order's new address, and lets it ask for the tickets without waiting for
    /// `interval`.
    mutating func didChangeAddress(ofOrder index: OrderIndex, _ kernel: inout some ResendingKernel)
    {
        indexAddress(ofOrder: index, kernel)
        guard kernel.orders[index].row.origin.resentAt != nil else { return }
        kernel.updateOrigin(ofOrder: index) { $0.resentAt = nil }
    }

    mutating func forgetAddresses(ofEvent index: EventIndex) { addresses[index] = nil }

    mutating func loadAddresses(_ kernel: some ResendingKernel) {
        for event in kernel.events.presentIndices where !kernel.events[event].isArchived {
            for order in kernel.events[event].orders { indexAddress(ofOrder: order, kernel) }
        }
    }

    /// A command with the order's own address. It is made only to get that address's hashes.
    private func request(forOrder index: OrderIndex, _ kernel: some ResendingKernel)
        -> ResendTickets?
    {
        kernel.annotations(ofHold: kernel.orders[index].row.holdNumber).holder?.email
            .map { ResendTickets(event: .blank, email: $0) }
    }
}
