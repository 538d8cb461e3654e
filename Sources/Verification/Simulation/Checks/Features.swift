import Inventory

// The parts of a feature's answers that must be true.

extension FeatureOutcome {
    var fingerprint: UInt64 {
        switch self {
        case .allotments: AnswerKind.blocked.fingerprint
        case .key, .shop, .drawing, .certificate: AnswerKind.done.fingerprint
        case .door(let outcome): outcome.fingerprint
        case .waitingRoom(let outcome): outcome.fingerprint
        case .wishes(let outcome): outcome.fingerprint
        }
    }
}

extension FeatureCommand {
    /// Random bits that distinguish this operation from all others.
    var ownBits: UInt128? {
        switch self {
        case .allotments, .door, .certificate, .resend: .none
        case .waitingRoom(let command): command.ownBits
        case .wishes(let command): command.ownBits
        }
    }
}
