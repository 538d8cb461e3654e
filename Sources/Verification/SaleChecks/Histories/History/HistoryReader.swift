import HTTPProtocol
import Primitives

/// Reads a history file incrementally, in chunks of any size.
///
/// The file is UTF-8 text, a JSON object on each line, none of them blank. Unknown fields are
/// ignored, so that a recorder can keep whatever else it likes. The first line is
///
/// ```
/// {"history": "holdfast", "version": 1, "clock_tolerance_ms": 1000}
/// ```
///
/// and every other one is an operation, in any order:
///
/// | field | |
/// |---|---|
/// | `process` | integer: who asked |
/// | `call`, `return` | integers: nanoseconds since 1970, by one clock that never steps |
/// | `op` | `hold`, `commit`, `release`, `amend`, `cancel`, `read_hold`, `read_seats` |
/// | `outcome` | `ok`, `refused`, `unknown`; without `return` only `unknown` |
/// | `answer` | with `ok` and `refused`, the body of the response as it came |
///
/// | `op` | its own fields (`?`: may be left out) | in the answer |
/// |---|---|---|
/// | `hold` | `event_id`, `user_id`, `client_reservation_id`, `seat_ids`, more below | a hold |
/// | `commit` | `hold_id`, `idempotency_key` | an order |
/// | `release` | `hold_id` | |
/// | `amend` | `hold_id`, `extend_seconds`?, `release_seat_ids`?, `idempotency_key`? | a hold |
/// | `cancel` | `order_id` | |
/// | `read_hold` | `hold_id`, `consistency`? | a hold |
/// | `read_seats` | `event_id`, `consistency`? | `seats`: a list of `{"seat_id", "state"}` |
///
/// A request for a hold may have its `ttl_seconds`, and whether the response had
/// `Idempotent-Replayed: true` as `replayed`. A hold in an answer is `hold_id`, `status`,
/// `seat_ids`?, `expires_at`?, `order_id`?; an order is `order_id`, `status` (`confirmed`,
/// `pending`), `hold_id`?, `seat_ids`?. When `refused` the answer is the problem document:
/// `code`, and with `seats_unavailable` its `conflicts`. `consistency` is `linearizable` unless
/// it says `local`.
package struct HistoryReader {
    private var history: History?
    private var partial: [UInt8] = []
    private var line = 1

    package init() {}

    /// Takes the file's next bytes. After an error the reader must not be used again.
    package mutating func read(_ bytes: [UInt8]) throws(HistoryError) {
        var rest = bytes[...]
        while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
            partial += rest[..<end]
            try readLine()
            rest = rest[(end + 1)...]
        }
        partial += rest
    }

    /// Returns the history. Call it at the end of the file.
    package mutating func finish() throws(HistoryError) -> History {
        if !partial.isEmpty { try readLine() }
        guard let history else {
            throw HistoryError(line: 1, message: "the file is empty: the first line is missing")
        }
        return history
    }

    /// Reads a whole file at once.
    package static func history(_ bytes: [UInt8]) throws(HistoryError) -> History {
        var reader = HistoryReader()
        try reader.read(bytes)
        return try reader.finish()
    }

    private mutating func readLine() throws(HistoryError) {
        do {
            let object = try HistoryLine(partial)
            if history == nil {
                history = History(clockTolerance: try object.clockTolerance())
            } else {
                history?.operations.append(try object.operation())
            }
        } catch {
            throw HistoryError(line: line, message: error.message)
        }
        partial.removeAll(keepingCapacity: true)
        line += 1
    }
}

/// Explains why a file isn't a valid history.
package struct HistoryError: Error, Hashable, Sendable, CustomStringConvertible {
    /// Starts at 1.
    package let line: Int
    package let message: String
    package init(line: Int, message: String) {
        self.line = line
        self.message = message
    }
    package var description: String { "line \(line): \(message)" }
}
