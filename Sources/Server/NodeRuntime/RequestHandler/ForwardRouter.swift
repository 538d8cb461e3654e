import Primitives
import Wire

/// Spreads the requests that peers forward over the HTTP threads. An edge sends two thirds of all
/// writes to followers, and parsing and answering a write costs more than deciding it.
///
/// Peers can't be told to wait, so the mailboxes must not grow with what they send. The node's own
/// request handler therefore keeps large requests, and those for a thread that is far behind.
struct ForwardRouter {
    private let links: [HandlerLink]
    private var count = 0

    /// A thread gets this many requests in a row, so that a small batch wakes only one thread.
    private static let runLength = 16
    private static let requestBytesMax = 8_192
    static let waitingMessagesMax = 8_192

    init(_ links: [HandlerLink]) { self.links = links }

    /// Nil if the request stays on the node's thread.
    mutating func link(for request: ForwardRequest) -> HandlerLink? {
        guard !links.isEmpty, request.payloadBytes <= Self.requestBytesMax else { return nil }
        count = (count + 1) % (Self.runLength * links.count)
        let link = links[count / Self.runLength]
        return link.waitingCount < Self.waitingMessagesMax ? link : nil
    }
}
