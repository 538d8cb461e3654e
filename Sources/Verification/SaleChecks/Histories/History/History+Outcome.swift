/// An outcome without the payload of a success.
enum Ending: Hashable {
    case ok
    case refused(History.Refusal)
    case unknown
}

extension History.Outcome {
    var ending: Ending {
        switch self {
        case .ok: .ok
        case .refused(let refusal, _): .refused(refusal)
        case .unknown: .unknown
        }
    }

    var returned: History.Instant? {
        switch self {
        case .ok(_, let instant), .refused(_, let instant): instant
        case .unknown: nil
        }
    }
}

extension History.Action {
    var ending: Ending {
        switch self {
        case .hold(_, let outcome): outcome.ending
        case .purchase(_, let outcome): outcome.ending
        case .release(_, let outcome), .cancel(_, let outcome): outcome.ending
        case .amend(_, let outcome): outcome.ending
        case .readHold(_, _, let outcome): outcome.ending
        case .readSeats(_, _, let outcome): outcome.ending
        }
    }

    /// Nil when the outcome is unknown.
    var returned: History.Instant? {
        switch self {
        case .hold(_, let outcome): outcome.returned
        case .purchase(_, let outcome): outcome.returned
        case .release(_, let outcome), .cancel(_, let outcome): outcome.returned
        case .amend(_, let outcome): outcome.returned
        case .readHold(_, _, let outcome): outcome.returned
        case .readSeats(_, _, let outcome): outcome.returned
        }
    }
}
