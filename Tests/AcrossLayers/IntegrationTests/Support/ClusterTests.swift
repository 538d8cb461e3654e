import Foundation
import Synchronization
import Testing

/// All tests that run processes. A failure is reported with the end of the nodes' logs.
@Suite(.sideBySide, .compactMapIssues(withNodeLogs))
struct ClusterTests {}

/// How often a test may restart. If it keeps losing its precondition, the program is at fault.
private let attemptsMax = 5

/// Runs a test with a running cluster, and always takes the cluster down. If the test throws
/// `LostPrecondition`, it restarts with a new cluster.
/// - Parameter prepare: changes files before the nodes start.
func withCluster(
    _ size: ClusterSize, _ succession: Succession = .byOrder, settings: [String: String] = [:],
    prepare: (ClusterFiles) throws -> Void = { _ in }, _ body: (TestCluster) throws -> Void
) throws {
    for attempt in 1...attemptsMax {
        do {
            return try withOneCluster(size, succession, settings, prepare, body)
        } catch let loss as LostPrecondition where attempt < attemptsMax {
            print("attempt \(attempt) does not count: \(loss)")
        }
    }
}

private func withOneCluster(
    _ size: ClusterSize, _ succession: Succession, _ settings: [String: String],
    _ prepare: (ClusterFiles) throws -> Void, _ body: (TestCluster) throws -> Void
) throws {
    let cluster = try TestCluster(size, succession, settings: settings)
    try prepare(cluster.files)
    NodeLogs.current.show(.files(cluster.files.size.nodes.map(cluster.files.log)))
    do {
        try cluster.startAll()
        try body(cluster)
        NodeLogs.current.show(.none)
    } catch {
        // The error is recorded only after the files are gone.
        NodeLogs.current.show(.text(NodeLogs.current.text))
        throw error
    }
}

/// The logs of a test's cluster, or of its last one if that failed.
final class NodeLogs: Sendable {
    enum Content {
        case none
        case files([String])
        case text(String)
    }

    /// The logs of the test that is running in this task.
    @TaskLocal static var current = NodeLogs()
    private static let linesMax = 30

    private let content = Mutex(Content.none)

    func show(_ new: Content) { content.withLock { $0 = new } }

    var text: String {
        switch content.withLock(\.self) {
        case .none: ""
        case .text(let text): text
        case .files(let files):
            files.map { file in
                let log = (try? String(contentsOfFile: file, encoding: .utf8)) ?? ""
                let lines = log.split(separator: "\n").filter(isRelevant).suffix(Self.linesMax)
                return "\(file):\n" + lines.joined(separator: "\n")
            }
            .joined(separator: "\n")
        }
    }
}

/// Keeps log lines, errors from before the log begins, and a crash's reason and our own frames.
private func isRelevant(_ line: Substring) -> Bool {
    ["{", "holdfast "].contains(where: line.hasPrefix)
        || ["Fatal error", "Precondition failed", " in holdfast"].contains(where: line.contains)
}

@Sendable private func withNodeLogs(_ issue: Issue) -> Issue? {
    let text = NodeLogs.current.text
    let comment = Comment(rawValue: text)
    // A suite's trait sees an issue once for the suite, the test and the case.
    guard !text.isEmpty, !issue.comments.contains(comment) else { return issue }
    var issue = issue
    issue.comments.append(comment)
    return issue
}
