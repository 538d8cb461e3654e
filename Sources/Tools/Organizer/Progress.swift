import Primitives
import Synchronization
import SystemIO

/// Says how far a long job is, once a second.
final class Progress: Sendable {
    private let isShown: Bool
    private let state = Mutex((count: 0, reportedAt: SystemClock.monotonicNow()))

    /// A command that only reads reports to a person, because a script may expect silence.
    init(isShown: Bool = isStandardErrorTerminal) { self.isShown = isShown }

    var count: Int { state.withLock { $0.count } }

    /// - Parameter line: gets the sum of all amounts.
    func add(_ amount: Int, _ line: (Int) -> String) {
        let now = SystemClock.monotonicNow()
        let due: Int? = state.withLock { state in
            state.count += amount
            guard isShown, state.reportedAt + .seconds(1) < now else { return nil }
            state.reportedAt = now
            return state.count
        }
        if let due { writeToStandardError(line(due) + "\n") }
    }
}
