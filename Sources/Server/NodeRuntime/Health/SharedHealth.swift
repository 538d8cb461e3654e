import API
import Primitives
import Synchronization
import SystemIO

/// The `HealthBoard` of a node and all its request handlers.
final class SharedHealth: Sendable {
    private let board: Mutex<HealthBoard>

    init(watching programs: [WatchedProgram] = []) {
        let now = Instant(monotonic: SystemClock.monotonicNow(), wall: SystemClock.wallNow())
        board = Mutex(HealthBoard(watching: programs, since: now))
    }

    func use<Value: Sendable>(_ body: (inout HealthBoard) -> Value) -> Value {
        board.withLock { body(&$0) }
    }
}
