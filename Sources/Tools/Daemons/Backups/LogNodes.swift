import API
import CommandSupport
import HTTPProtocol
import NodeDirectory
import Primitives
import SystemIO
import Wire

/// Fetches pages of the Raft log for `holdfast backup --follow`, asking the cluster's nodes in
/// rotation. Every node has the committed entries, so it doesn't matter which one leads, and a node
/// that is behind or cut off costs only one attempt.
final class LogNodes {
    private struct Node {
        let url: String
        let client: ClusterClient
        /// After a failure, the node is skipped until this time.
        var restsUntil = MonotonicTime.zero
        /// Why the last request failed. Nil if it didn't.
        var failure: String?
        var answeredAt = MonotonicTime.zero
        /// Whether the node's log differs from the folder's, for example because it is another
        /// cluster's.
        var isForeign = false
    }

    private var nodes: [Node] = []
    /// How long a node may be silent. It grows on a slow network.
    private var silenceTimeout = silenceTimeoutMin

    /// The clock of the node that answered last. Nil before the first answer.
    private(set) var clock: WallTime?

    private static let silenceTimeoutMin = Milliseconds(300)
    private static let silenceTimeoutMax = Milliseconds.seconds(10)
    private static let pageBytesMax = 1 << 20

    init(_ urls: [String], keyFile: String?) throws(CommandError) {
        for url in urls {
            nodes.append(Node(url: url, client: try ClusterClient(keyFile: keyFile)))
        }
    }

    var count: Int { nodes.count }

    /// The nodes whose last request has succeeded.
    var answering: [String] { nodes.filter { $0.failure == nil }.map(\.url) }

    /// Set if one of the addresses leads to another log, which is then not backed up.
    var incident: String? { nodes.filter(\.isForeign).compactMap(\.failure).min() }

    static func divergence(of url: String) -> CommandError {
        var failure = CommandError(
            "\(url) has another log than the folder, because it belongs to another cluster or "
                + "group, was restored, or had its disk rolled back. Keep the folder, because it "
                + "may have sales that the node lacks, and use an empty one for this node")
        failure.problemCode = ProblemCode.revisionMismatch.rawValue
        return failure
    }

    /// Whether the node has been failing for a long time.
    func isLost(_ url: String) -> Bool {
        let now = SystemClock.monotonicNow()
        return nodes.contains {
            $0.url == url && $0.failure != nil && now > $0.answeredAt + Self.silenceTimeoutMax
        }
    }

    /// Whether a snapshot should rather come from another node, because this one has no leader to
    /// confirm it.
    func shouldPassOver(_ url: String) -> Bool {
        count > 1 && nodes.contains { $0.url == url && $0.client.isUnready(url) }
    }

    /// Asks the next node. Throws only if asking again can't help.
    /// - Parameter source: the log that the page must belong to, if that is known yet.
    /// - Returns: nil if the node has failed.
    func page(
        _ query: String, of source: LogSource?
    ) throws(CommandError) -> (page: LogFile, url: String)? {
        let start = SystemClock.monotonicNow()
        // Take the first node that isn't resting, and put it at the back afterwards.
        var node = nodes.remove(at: nodes.firstIndex { $0.restsUntil <= start } ?? 0)
        defer { nodes.append(node) }
        // A client that knows other nodes gives up early on a silent one.
        node.client.nodes = answering
        var elapsed: Int64 { SystemClock.monotonicNow().milliseconds(since: start).rawValue }
        do throws(CommandError) {
            let page = try fetch(query, from: node)
            if let source, page.source != source { throw Self.divergence(of: node.url) }
            node.isForeign = false
            if node.failure.take() != nil { report("\(node.url) answers again") }
            silenceTimeout = min(
                max(Self.silenceTimeoutMin, Milliseconds(2 * elapsed)), Self.silenceTimeoutMax)
            node.answeredAt = start
            return (page, node.url)
        } catch {
            node.isForeign = error.problem == .revisionMismatch
            if error.isAboutKey || node.isForeign && nodes.allSatisfy(\.isForeign) { throw error }
            if node.failure == nil { report(error.reason, as: .warning) }
            node.failure = error.reason
            guard nodes.contains(where: { $0.failure == nil }) else {
                // Every node has failed. The network may be slow, so double the timeout and try
                // them all.
                silenceTimeout = min(silenceTimeout + silenceTimeout, Self.silenceTimeoutMax)
                for other in nodes.indices { nodes[other].restsUntil = .zero }
                return nil
            }
            // Skip the node for ten times as long as this attempt took, so that a silent node takes
            // at most a tenth of the time.
            node.restsUntil = start + Milliseconds(max(500, min(10 * elapsed, 30_000)))
            return nil
        }
    }

    private func fetch(_ query: String, from node: Node) throws(CommandError) -> LogFile {
        var bytes: [UInt8] = []
        do throws(CommandError) {
            try node.client.stream("\(node.url)/cluster/log?\(query)", silence: silenceTimeout) {
                bytes += $1
                self.clock = $0.fields.text("holdfast-clock-ms").flatMap { Int64($0) }
                    .flatMap { WallTime(encoded: $0) }
                return bytes.count <= Self.pageBytesMax ? .more : .enough
            }
        } catch  where error.problem == .revisionMismatch {
            throw Self.divergence(of: node.url)
        }
        guard let page = LogFile(bytes), page.ending == .complete else {
            throw CommandError("\(node.url) didn't answer with a page of its log")
        }
        return page
    }
}
