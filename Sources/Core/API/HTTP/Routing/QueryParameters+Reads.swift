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

    /// The parameter's value. Nil if it is missing. Throws if it occurs twice. It also throws if it
    /// is empty, because a filter from an unset variable must not list everything.
    func text(_ name: StaticString) throws(Problem) -> String? {
        let text = try textOrEmpty(name)
        guard text != "" else { throw .invalid("\(name)", "must not be empty") }
        return text
    }

    /// The text of a cursor. Nil if it is missing or empty, which both mean the beginning.
    func position(_ name: StaticString) throws(Problem) -> String? {
        try textOrEmpty(name)?.nilIfEmpty
    }

    private func textOrEmpty(_ name: StaticString) throws(Problem) -> String? {
        do { return try value(name) } catch { throw Problem(error) }
    }

    /// Whether the query has this parameter, for which `word` is the only valid value.
    func has(_ name: StaticString, _ word: String) throws(Problem) -> Bool {
        guard let text = try text(name) else { return false }
        guard text == word else { throw .invalid("\(name)", "must be \(word)") }
        return true
    }

    /// The id in a parameter that narrows a list. Nil if the parameter is missing.
    func filter<Kind>(_ name: StaticString) throws(Problem) -> ResourceID<Kind>? {
        guard let text = try text(name) else { return nil }
        guard let id = ResourceID<Kind>(text) else {
            throw .invalid("\(name)", "must be an id that begins with \(Kind.prefix)")
        }
        return id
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
        guard let text = try position("cursor") else { return nil }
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
