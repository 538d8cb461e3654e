/// Why a command failed, and what to do next.
package struct CommandFailure: Error, CustomStringConvertible {
    package var reason: String
    /// Whether the command line was invalid.
    package var isMisuse = false
    /// The `code` in the problem document of a node's refusal.
    package var problem: String?

    package init(_ reason: String) { self.reason = reason }

    package var description: String { reason }

    package static func misused(_ reason: String) -> CommandFailure {
        var failure = CommandFailure(reason)
        failure.isMisuse = true
        return failure
    }
}
