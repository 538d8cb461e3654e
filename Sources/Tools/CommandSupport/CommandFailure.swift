/// Why a command failed, and what to do next.
struct CommandFailure: Error, CustomStringConvertible {
    var reason: String
    /// Whether the command line was invalid.
    var isMisuse = false
    /// The `code` in the problem document of a node's refusal.
    var problem: String?

    init(_ reason: String) { self.reason = reason }

    var description: String { reason }

    static func misused(_ reason: String) -> CommandFailure {
        var failure = CommandFailure(reason)
        failure.isMisuse = true
        return failure
    }
}
