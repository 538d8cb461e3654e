import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// Reads typed values from a request's query, such as times, cursors and limits. An invalid value
// throws a `Problem` that names the parameter.

extension QueryParameters {
    static func of(_ incoming: Incoming) throws(Problem) -> QueryParameters {
        do {
            return try QueryParameters(
                incoming.head.query, known: incoming.route.queryNames)
        } catch {
            throw Problem(error)
        }
    }

    /// The parameter's value. Nil if it is missing. Throws if it occurs twice.
    func text(_ name: StaticString) throws(Problem) -> String? {
        do { return try value(name) } catch { throw Problem(error) }
    }

    func consistency(default defaultValue: Consistency) throws(Problem) -> Consistency {
        switch try text("consistency") {
        case nil: defaultValue
        case "linearizable"?: .linearizable
        case "local"?: .local
        case _?: throw .invalid("consistency", "must be linearizable or local")
        }
    }

    func time(_ name: StaticString) throws(Problem) -> WallTime? {
        guard let text = try text(name) else { return nil }
        guard let time = WallTime(bound: text.normalized.utf8) else {
            throw .invalid(
                "\(name)",
                "must be an RFC 3339 time, such as 2026-11-22T10:15:30Z or "
                    + "2026-11-22T11:15:30+01:00")
        }
        return time
    }

    func cursor<Position>(
        _ read: (String) -> Position?
    ) throws(Problem) -> Position? {
        guard let text = try text("cursor") else { return nil }
        guard let position = read(text) else {
            throw .invalid("cursor", "must be a cursor from an earlier response")
        }
        return position
    }

    func limit(_ range: ClosedRange<Int>) throws(Problem) -> Int? {
        try integer("limit", range)
    }

    func integer(
        _ name: StaticString, _ range: ClosedRange<Int>
    ) throws(Problem) -> Int? {
        guard let text = try text(name) else { return nil }
        guard text.utf8.first != UInt8(ascii: "+"), let number = Int(text), range ~= number else {
            throw .invalid(
                "\(name)", "must be an integer from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }
}
