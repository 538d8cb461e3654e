import Foundation
import Synchronization

/// Detects nodes that have fallen silent, such as after a power cut, so that calls avoid them.
///
/// If an answer is late, the node gets a probe (`GET /healthz`). A slow node still answers that,
/// and a silent node doesn't. Probes run in the background, so they never delay a call.
struct Silence: Sendable {
    fileprivate struct Record {
        var isSilent = false
        var checkedAt: ContinuousClock.Instant?
        /// How many probes the node has answered.
        var answerCount = 0
        var failedAt: ContinuousClock.Instant?
    }

    /// What is known about the nodes.
    final class Memory: Sendable {
        /// Shared by all clients, because a program may make a client for each buyer, and each
        /// would otherwise have to detect a silent node again.
        static let shared = Memory()

        fileprivate let records = Mutex([String: Record]())
    }

    /// An attempt may go unanswered this long before its node is probed.
    private static let probeDelay = Duration.milliseconds(250)
    /// How long a probe may go unanswered.
    private static let probeTimeout = Duration.milliseconds(500)
    private static let probeInterval = Duration.seconds(1)
    private static let failureMemory = Duration.seconds(60)
    private static let probeTimeMax = Duration.seconds(2)
    private static let pollInterval = Duration.milliseconds(50)

    let memory: Memory
    let roundTrip: RoundTrip

    func isSilent(_ node: URL) -> Bool { withRecord(of: node) { $0.isSilent } }

    /// Begins to find out whether the silent ones are back.
    func probeSilent(among nodes: [URL]) {
        for node in nodes where isSilent(node) { check(node, against: []) }
    }

    /// Records a 5xx answer, so that `inOrder` puts the node last. Probes wouldn't detect a node
    /// that is cut off from its peers, because it answers them and only fails real calls.
    func recordFailure(of node: URL) { withRecord(of: node) { $0.failedAt = .now } }

    /// Moves the nodes that have failed recently to the end, the latest one last.
    func inOrder(_ nodes: [URL]) -> [URL] {
        let forgotten = ContinuousClock.now - Self.failureMemory
        let times = nodes.map { max(withRecord(of: $0) { $0.failedAt } ?? forgotten, forgotten) }
        return nodes.indices.sorted { (times[$0], $0) < (times[$1], $1) }.map { nodes[$0] }
    }

    /// Runs beside an attempt, and returns once its node is silent while another node isn't.
    func watch(_ node: URL, against others: [URL]) async throws {
        try await Task.sleep(for: Self.probeDelay)
        // Probes the other nodes, too. This node may be waiting for a silent leader, which a retry
        // should then avoid.
        for other in others { check(other, against: [node] + others.filter { $0 != other }) }
        while true {
            check(node, against: others)
            if isSilent(node) { return }
            try await Task.sleep(for: Self.pollInterval)
        }
    }

    /// Probes the node, at most once in `probeInterval`. If it hasn't answered after
    /// `probeTimeout`, probes the `others`, and marks the node as silent if one of them answers
    /// first. A timeout alone isn't enough, because a slow network or a pause of this process
    /// delays all probes.
    private func check(_ node: URL, against others: [URL]) {
        let answerCount: Int? = withRecord(of: node) { record in
            if let last = record.checkedAt, .now < last + Self.probeInterval { return nil }
            record.checkedAt = .now
            return record.answerCount
        }
        guard let answerCount else { return }
        Task { await probe(node) }
        for other in others {
            Task {
                try? await Task.sleep(for: Self.probeTimeout)
                guard withRecord(of: node, { $0.answerCount == answerCount }), await probe(other)
                else { return }
                withRecord(of: node) { if $0.answerCount == answerCount { $0.isSilent = true } }
            }
        }
    }

    /// Whether the node answers. Any status will do, because a proxy in front of the nodes may
    /// refuse this path.
    private func probe(_ node: URL) async -> Bool {
        guard let url = URL(string: node.base + "/healthz") else { return false }
        let request = HoldfastRequest(url: url, timeout: Self.probeTimeMax)
        guard (try? await roundTrip(request)) != nil else { return false }
        withRecord(of: node) { record in
            record.answerCount += 1
            record.isSilent = false
        }
        return true
    }

    private func withRecord<Value: Sendable>(of node: URL, _ work: (inout Record) -> Value) -> Value
    {
        memory.records.withLock { work(&$0[node.base, default: Record()]) }
    }
}
