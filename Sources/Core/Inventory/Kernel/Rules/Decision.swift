/// The rules' decision about a command: an answer that changes nothing, or a plan. `judge` only
/// uses the answer, and `apply` carries out the plan. So the same rules judge a request and apply
/// it.
enum Decision<Plan> {
    case answer(Outcome)
    case perform(Plan)

    static func refuse(_ refusal: Refusal) -> Decision { .answer(.refused(refusal)) }

    /// Nil if there is something to do.
    var answer: Outcome? {
        switch self {
        case .answer(let outcome): outcome
        case .perform: nil
        }
    }
}

/// State that commands change in two steps: `decide…`, and then `perform…`.
protocol Rules {}

extension Rules {
    @inline(__always)
    mutating func perform<Plan>(
        _ decision: Decision<Plan>, _ action: (inout Self, Plan) -> Outcome
    ) -> Outcome {
        switch decision {
        case .answer(let outcome): outcome
        case .perform(let plan): action(&self, plan)
        }
    }
}
