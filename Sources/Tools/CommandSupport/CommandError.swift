/// The error that commands and daemons throw. Its text tells the user why the command failed, and
/// what to do next.
package struct CommandError: Error, CustomStringConvertible {
    package var reason: String
    /// Whether the command line was invalid.
    package var isMisuse = false
    /// The `code` in the problem document of a node's refusal.
    package var problemCode: String?
    /// Whether the node was unable to answer, so that another node may do better.
    package var isNodeUnavailable = false
    /// The id of the request that failed at a node. It isn't part of `reason`, because daemons
    /// compare reasons to report each only once.
    var requestID: String?

    package init(_ reason: String) { self.reason = reason }

    package var description: String { reason + (requestID.map { " (request \($0))" } ?? "") }

    package static func nodeUnavailable(_ reason: String) -> CommandError {
        var failure = CommandError(reason)
        failure.isNodeUnavailable = true
        return failure
    }

    package static func misused(_ reason: String) -> CommandError {
        var failure = CommandError(reason)
        failure.isMisuse = true
        return failure
    }
}
