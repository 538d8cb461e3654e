import Glibc
import Primitives
import SystemIO

/// A condition that didn't become true in time.
struct NeverHappened: Error, CustomStringConvertible {
    let what: String
    let limit: Milliseconds
    var description: String { "not within \(limit.rawValue) ms: \(what)" }
}

/// Polls every few milliseconds until there is a result. The limit is generous, because a loaded
/// machine is slow and the limit only has to catch conditions that never become true.
func eventually<Value>(
    _ what: @autoclosure () -> String, within limit: Milliseconds = .seconds(120),
    _ probe: () throws -> Value?
) throws -> Value {
    let deadline = SystemClock.monotonicNow() + limit
    while true {
        if let value = try probe() { return value }
        guard SystemClock.monotonicNow() < deadline else {
            throw NeverHappened(what: what(), limit: limit)
        }
        usleep(5_000)
    }
}
