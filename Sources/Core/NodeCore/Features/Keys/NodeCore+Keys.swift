// Handles API keys in the core: lists, issues and revokes them, checks each write against the key
// that it came with, and records that key in the event's log. `NodeCore+Rights.swift` has the rules
// for what a key may touch.

package import Inventory
package import Primitives

/// The holder of the key that a request came with.
package final class Requester: Sendable {
    /// The key's name and organization, as `Owner` writes them.
    package let owner: String
    package let organization: String?
    /// The key's id if it was issued through the API. Nil for a key from the configuration file.
    package let issuedKey: KeyID?
    /// The only event that a buyer's token or a door key may name. Nil for all.
    package let event: EventID?
    /// Whether the key's role is `seller` or above.
    package let maySell: Bool
    /// Whether the key's role is `organizer` or above.
    package let mayOrganize: Bool

    package init(
        name: String, organization: String? = nil, issuedKey: KeyID? = nil, event: EventID? = nil,
        maySell: Bool,
        mayOrganize: Bool
    ) {
        owner = Owner(name: name, organization: organization).text
        self.organization = organization
        self.issuedKey = issuedKey
        self.event = event
        self.maySell = maySell
        self.mayOrganize = mayOrganize
    }

    /// The same requester without the limit to one event.
    package var forAllEvents: Requester {
        guard event != nil else { return self }
        return Requester(
            name: Owner(owner).name, organization: organization, issuedKey: issuedKey,
            maySell: maySell, mayOrganize: mayOrganize)
    }
}

package enum KeyRead: Sendable {
    /// A page of the keys that the requester may see.
    case list(after: (time: WallTime, id: KeyID)?, limit: Int)
    /// Reads nothing. A linearizable read waits until everything committed is applied, so this node
    /// then knows every issued key.
    case catchUp
}

extension NodeCore {
    func read(_ operation: KeyRead, in organization: String?) -> Answer {
        switch operation {
        case .catchUp: return .outcome(.done)
        case .list(let after, let limit):
            let keys = inventory.keyring.keys(of: organization).drop { key in
                after.map { key.position <= $0 } ?? false
            }
            return .feature(.keys(Array(keys.prefix(limit)), hasMore: keys.count > limit))
        }
    }

    mutating func plan(_ command: KeyCommand) -> Plan {
        if case .revoke(let revocation) = command, inventory.keyring[revocation.key] == nil {
            return .refuse(.feature(.keys(.notFound)))
        }
        if case .issue(let key) = command, let event = key.event {
            guard isOurs(event), inventory.stage(of: event) != nil,
                Owner.isVisible(inventory.owner(of: event), to: key.organization)
            else { return .refuse(.notFound(.event)) }
        }
        return proposal(.system(.keys(command)))
    }

    /// Plans a write if the requester may make it, and attributes its command to the requester.
    mutating func plan(_ operation: WriteOperation, by requester: Requester) -> Plan {
        let traits = operation.traits
        if let refusal = refusal(of: traits, to: requester) { return .refuse(refusal) }
        // A seller may make some writes, such as a cancellation, only for their own sales
        // (`NodeCore+Rights.swift`).
        if !requester.mayOrganize, needsOwnSale(operation, about: traits.subject),
            let refusal = refusal(of: traits.subject, toSeller: requester.owner)
        {
            return .refuse(refusal)
        }
        if !requester.mayOrganize, let (shard, report) = operation.sellersReport,
            !inventory.mayReport(report, in: shard, by: requester.owner)
        {
            return .refuse(.feature(.soldByAnother))
        }
        // The rules for a payout check who reports it, so its plan needs the key's owner.
        if case .refund = traits.subject {
            return attributed(planPayout(operation, by: requester.owner), by: requester)
        }
        return attributed(plan(operation), by: requester)
    }
}

extension NodeCore {
    func read(logOf event: EventID, _ filter: EventLogFilter, limit: Int) -> Answer {
        found(event, .event) {
            inventory.log(of: event, filter, limit: limit).map { .feature(.eventLog($0)) }
        }
    }

    /// Attributes the plan's command to the requester's key, so that the event's log can say who
    /// asked for it. `command.isAttributed` means that this kind of command records a key.
    func attributed(_ plan: Plan, by requester: Requester) -> Plan {
        // A step is a command that must be applied before the write's own. Only a seller's steps
        // are attributed.
        if requester.maySell, case .step(.shard(let shard, let command)) = plan,
            command.isAttributed
        {
            return .step(.attributed(by: requester.owner, shard, command))
        }
        guard case .propose(.shard(let shard, let command)) = plan, command.isAttributed else {
            return plan
        }
        // The key on a `beginPayment` is recorded as the order's seller, so a buyer's key is left
        // out.
        if case .beginPayment = command, !requester.maySell { return plan }
        return .propose(.attributed(by: requester.owner, shard, command))
    }
}
