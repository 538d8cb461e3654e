/// The name and organization of the API key that has created a venue or an event. Rows store both
/// in one text, from which the ids of venues and events are derived, too. So two organizations can
/// use the same names and idempotency keys.
package struct Owner: Sendable {
    package let name: String
    package let organization: String?

    /// The unit separator. No name of a key or of an organization may contain it.
    package static let separator: UInt8 = 0x1F

    package init(name: String, organization: String?) {
        self.name = name
        self.organization = organization
    }

    package init(_ text: String) {
        let parts = text.utf8.split(separator: Self.separator, maxSplits: 1)
            .map { String(decoding: $0, as: UTF8.self) }
        (name, organization) = parts.count == 2 ? (parts[1], parts[0]) : (text, nil)
    }

    /// Without an organization, this is only the name, as all releases have stored it.
    package var text: String { organization.map { "\($0)\u{1F}\(name)" } ?? name }

    /// Whether a key of this organization may see what the owner has made. Keys without an
    /// organization see everything.
    package static func isVisible(_ owner: String?, to organization: String?) -> Bool {
        guard let organization else { return true }
        guard let owner, owner.utf8.starts(with: organization.utf8) else { return false }
        return owner.utf8.dropFirst(organization.utf8.count).first == separator
    }
}

// Everything in an event shard belongs to the owner of its event. The answer is nil if the id names
// nothing.
extension Inventory {
    package func owner(of id: VenueID) -> String? { system.venues[id]?.row.content.owner }

    package func owner(of id: EventID) -> String? {
        shardNumber(id.shard).flatMap { shardNumber in
            eventShards[shardNumber].rawIndex(of: id).flatMap {
                eventShards[shardNumber].owner(ofEvent: $0)
            }
        }
    }

    package func owner(of id: HoldID) -> String? {
        shardNumber(id.shard).flatMap { eventShards[$0].owner(of: id) }
    }

    package func owner(of id: OrderID) -> String? {
        shardNumber(id.shard).flatMap { shardNumber in
            eventShards[shardNumber].rawIndex(of: id).flatMap {
                eventShards[shardNumber].owner(ofOrder: $0)
            }
        }
    }

    package func owner(of id: PaymentID) -> String? { payment(id).flatMap { owner(of: $0.order) } }
    package func owner(of id: RefundID) -> String? { refund(id).flatMap { owner(of: $0.payment) } }

    /// Venues with equal layouts share one, so a layout may belong to several organizations.
    package func hasLayout(_ hash: UInt128, in organization: String) -> Bool {
        system.venues.values.contains {
            $0.row.content.layoutHash == hash
                && Owner.isVisible($0.row.content.owner, to: organization)
        }
    }
}

extension EventShard {
    func owner(ofEvent index: EventIndex) -> String? {
        events.contains(index) ? events[index].row.content.owner : nil
    }

    func owner(ofOrder index: OrderIndex) -> String? {
        orders.contains(index) ? owner(ofEvent: orders[index].row.eventIndex) : nil
    }

    func owner(of change: KeptChange) -> String? {
        event(of: change).flatMap { owner(ofEvent: $0) }
    }

    fileprivate func owner(of id: HoldID) -> String? {
        if let slot = holds.slot(ofID: id) {
            return owner(ofEvent: holds.row(at: slot).eventIndex)
        }
        return order(ofArchivedHold: id).flatMap { owner(ofOrder: $0) }
    }
}
