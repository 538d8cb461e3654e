import Inventory

extension NodeCore {
    func read(logOf event: EventID, after number: UInt64, limit: Int) -> Answer {
        found(event, .event) {
            inventory.log(of: event, after: number, limit: limit).map { .feature(.eventLog($0)) }
        }
    }

    /// Adds the requester's key to the command. While a member can't read that, commands go
    /// unsigned, so requests still work but aren't recorded.
    func signed(_ plan: Plan, by requester: Requester) -> Plan {
        if requester.maySell, case .step(.shard(let shard, let command)) = plan, command.isSigned {
            return .step(.signed(by: requester.owner, shard, command))
        }
        guard members.featureLevel.hasSignedCommands,
            case .propose(.shard(let shard, let command)) = plan, command.isSigned
        else { return plan }
        // A buyer's key sells nothing.
        if case .beginPayment = command, !requester.maySell { return plan }
        return .propose(.signed(by: requester.owner, shard, command))
    }
}
