/// Something that can happen next in the order of events that the linearizability checker builds.
/// The payloads are the indexes of operations (for `answer` and `effect`) or of holds. The code
/// calls an operation, which is a request with its answer, a *step*.
enum Event: Hashable {
    /// An answered operation takes effect as its answer says.
    case answer(Int32)
    /// An operation takes effect separately from its answer. Either the answer was lost, or the
    /// operation begins a payment, which is answered later.
    case effect(Int32)
    /// The log's clock passes a hold's deadline.
    case lapse(Int32)
    /// A lapsed hold's expiry is recorded, which changes only seat maps.
    case recordExpiry(Int32)
    /// The provider reports on a payment.
    case provider(ProviderReport, payment: UInt8, Int32)
}

/// Whether an event can happen now.
enum Possibility {
    case changes(HoldState)
    /// Not until the state of the hold or seat changes.
    case blocked(Resource)
    case impossible
    /// It depends on a part of the state for which several alternatives are still open. The payload
    /// is that part's id in `Subproblems`.
    case depends(on: Int32)
}

/// A hold or seat that must change before an event can happen.
enum Resource: Hashable {
    case hold(Int32)
    case seat(Int32)
}

/// Whether a claim is true now.
enum Truth: Equatable {
    case yes
    case no
    case depends(on: Int32)
}

/// Collects the events to try when an operation returns, working backwards from its answer to the
/// possible causes.
struct CandidateEvents {
    private(set) var events: [Event] = []
    private var steps: [Int32]
    private var nextStep = 0
    private var resources: [Resource] = []

    init(goal: Int32) { steps = [goal] }

    /// The next answer to explain.
    mutating func popStep() -> Int32? {
        guard nextStep < steps.count else { return nil }
        nextStep += 1
        return steps[nextStep - 1]
    }

    mutating func add(step: Int32) {
        if !steps.contains(step) { steps.append(step) }
    }

    /// Returns false if the event is already a candidate.
    mutating func add(event: Event) -> Bool {
        guard !events.contains(event) else { return false }
        events.append(event)
        return true
    }

    /// Returns false if the resource was already added.
    mutating func add(resource: Resource) -> Bool {
        guard !resources.contains(resource) else { return false }
        resources.append(resource)
        return true
    }
}
