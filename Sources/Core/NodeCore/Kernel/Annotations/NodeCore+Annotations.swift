import Inventory

extension NodeCore {
    /// Older members would halt at annotations. Their versions have always ignored them in
    /// requests, so they are left out until all members are upgraded.
    func readable(_ annotations: Annotations?) -> Annotations? {
        members.featureLevel.hasAnnotations ? annotations?.readable(at: members.featureLevel) : nil
    }

    /// Nil unless the command pays for an exchange between events.
    @inline(__always) mutating func inheritance(of command: Command) -> Annotations? {
        if case .shard(_, .hold) = command { return nil }
        guard inventory.inheritance(of: command, after: []) != nil else { return nil }
        return inheritanceAfterProposals(of: command)
    }

    /// Swift copies the inventory for this call, so other payments must not get here.
    @inline(never) private mutating func inheritanceAfterProposals(of command: Command)
        -> Annotations?
    {
        inventory.inheritance(of: command, after: proposals.changesOfInheritance)
    }

    /// The command of an exchange between events has a copy of the old order's name. An erasure
    /// that is under way could end before that copy arrives, so its next step has to come first.
    func stepOfErasure(of user: String) -> Command? {
        let digest = ErasePersonalData(user: user).user
        return continuations.sorted { $0.key.rawValue < $1.key.rawValue }.lazy.compactMap {
            guard case .plan(let operation) = $0.value, let erasure = operation.erasure,
                erasure.user == digest
            else { return nil }
            return inventory.nextStep(of: erasure)
        }.first
    }
}

extension WriteOperation {
    fileprivate var erasure: ErasePersonalData? {
        if case .by(_, let operation) = self { return operation.erasure }
        if case .erasePersonalData(let erasure) = self { return erasure }
        return nil
    }
}
