/// Why a command failed, and what to do next.
struct CommandFailure: Error, CustomStringConvertible {
    var reason: String
    /// Whether the command line was not understood.
    var isMisuse = false
    /// The `code` of the problem document by which a node has refused.
    var problem: String?

    init(_ reason: String) { self.reason = reason }

    var description: String { reason }

    static func misused(_ reason: String) -> CommandFailure {
        var failure = CommandFailure(reason)
        failure.isMisuse = true
        return failure
    }
}
