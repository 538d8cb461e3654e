/// A possible next event in a linearization.
enum Event: Hashable {
    /// An answered operation takes effect as its answer says.
    case answer(Int32)
    /// An operation takes effect apart from its answer, which is lost or is a commit's.
    case effect(Int32)
    /// The log's clock passes a hold's deadline.
    case lapse(Int32)
    /// A lapsed hold's expiry is recorded, which changes only seat maps.
    case write(Int32)
    /// The provider reports on a payment.
    case provider(ProviderReport, payment: UInt8, Int32)
}

/// Whether an event can happen now.
enum Possibility {
    case changes(HoldState)
    /// Not until the state of the hold or seat changes.
    case blocked(Place)
    case impossible
    /// The alternatives of a subproblem that has not been joined disagree.
    case depends(on: Int32)
}

/// A hold or seat that must change before an event can happen.
enum Place: Hashable {
    case hold(Int32)
    case seat(Int32)
}

/// Whether a claim is true now.
enum Truth: Equatable {
    case yes
    case no
    case depends(on: Int32)
}

/// Collects the events to try at a return, working backwards from an answer to its possible causes.
struct CandidateEvents {
    private(set) var events: [Event] = []
    private var steps: [Int32]
    private var nextStep = 0
    private var places: [Place] = []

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

    /// Returns false if the place was already added.
    mutating func add(place: Place) -> Bool {
        guard !places.contains(place) else { return false }
        places.append(place)
        return true
    }
}
