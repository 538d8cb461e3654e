import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Waits until a newly added node has caught up and votes. Until then it is a Raft learner. This
/// type prints the node's progress, and finds the likely reason if there is none.
struct CatchUp {
    /// What a node's metrics say about its connections to other nodes.
    private struct Traffic {
        let connected: Int64
        let refused: Int64
        let receivedBytes: Int64

        init?(of url: String, _ client: ClusterClient) {
            let call = ClusterClient.Call(
                method: .get, url: "\(url)/metrics", bodyBytesMax: 16 << 20)
            guard let answer = try? client.send(call, with: .key) else { return nil }
            let lines = answer.bytes.split(separator: UInt8(ascii: "\n"))
            func value(_ metric: String) -> Int64? {
                let name = Array("holdfast_\(metric) ".utf8)
                return lines.first { $0.starts(with: name) }
                    .flatMap { UInt64(String(decoding: $0.dropFirst(name.count), as: UTF8.self)) }
                    .flatMap { Int64(exactly: $0) }
            }
            guard let connected = value("peers_connected"),
                let refused = value("peer_connections_refused_total"),
                let receivedBytes = value("peer_received_bytes_total")
            else { return nil }
            self.connected = connected
            self.refused = refused
            self.receivedBytes = receivedBytes
        }
    }

    private let node: Newcomer
    /// The client, and the time limit of `--wait`.
    private let retry: StartupRetry
    /// The node's traffic from before it was added.
    private let initial: Traffic?
    private var latest: Traffic?
    /// The smallest number of entries that the node has lacked.
    private var lagMin = Int64.max
    /// Extra time to wait after a snapshot has arrived. A node restarts to install a snapshot, and
    /// doesn't answer in the meantime.
    private var installationTime = Milliseconds.zero

    /// Fewer bytes between two polls are only heartbeats.
    private static let transferBytesMin: Int64 = 16_384
    /// The assumed speed of installing a snapshot, which is that of a slow disk.
    private static let installedBytesPerSecond: Int64 = 10 << 20
    /// A connected node gets this many times `--wait`, because the leader may be writing a snapshot
    /// for it.
    private static let connectedFactor: Int64 = 4

    /// Call this before you add the node.
    init(of node: Newcomer, _ startupRetry: StartupRetry) {
        self.node = node
        self.retry = startupRetry
        initial = Traffic(of: node.url, startupRetry.client)
        latest = initial
    }

    /// Polls twice a second until the node votes. Throws if it stops answering or making progress.
    /// - Parameter poll: returns the cluster's status.
    /// - Returns: the status in which the node votes and the replaced member is gone.
    mutating func awaitVote(
        replacing replaced: String?, poll: () -> ClusterStatus?
    ) throws(CommandError) -> ClusterStatus {
        var progressAt = SystemClock.monotonicNow()
        var answeredAt = progressAt
        var wasConnected = false
        while true {
            let cluster = poll()
            let member = cluster?.member(node.id)
            let own = try? retry.client.status(of: node.url)
            if let cluster, let member {
                let isGone = replaced.map { cluster.member($0) == nil } ?? true
                // Also require the node's own answer. The leader promotes a node that has the
                // entries in its log, but the node may still have exited while it applied them.
                if member.votes, isGone, own?.leader != nil { return cluster }
                // `match` is the last entry that the node has. Only the leader reports it, and only
                // to some callers. Without it, use the node's own commit index.
                if reportProgress(member.match ?? own?.commit ?? 0, of: cluster.commit) {
                    progressAt = SystemClock.monotonicNow()
                }
            }
            let now = SystemClock.monotonicNow()
            if own != nil { (answeredAt, wasConnected) = (now, wasConnected || isConnected) }
            let seconds = retry.seconds * (wasConnected ? Self.connectedFactor : 1)
            // A node that doesn't answer is timed from its last answer, and any other from its last
            // progress.
            let deadline =
                own == nil
                ? answeredAt + .seconds(retry.seconds) : progressAt + .seconds(seconds)
            guard now <= deadline + installationTime else {
                throw CommandError("node \(node.id) \(diagnosis(after: seconds))")
            }
            retry.client.wait(Milliseconds(500))
        }
    }

    /// Whether the node exchanges data with the members. Also true if its metrics can't be read.
    private var isConnected: Bool {
        guard let initial, let latest else { return true }
        return latest.connected > 0 && latest.receivedBytes != initial.receivedBytes
    }

    /// Prints the node's progress.
    /// - Returns: whether the node lacks fewer entries than ever before, or is receiving a
    ///   snapshot.
    private mutating func reportProgress(_ match: Int64, of commit: Int64) -> Bool {
        let earlier = latest
        latest = Traffic(of: node.url, retry.client) ?? earlier
        let lag = max(commit, 0) - max(min(match, commit), 0)
        if lag < lagMin {
            lagMin = lag
            writeToStandardOutput("node \(node.id) has \(match) of \(commit) entries\n")
            return true
        }
        // The match index stays the same while a snapshot arrives.
        guard match == 0, let earlier, let latest, latest.connected > 0,
            latest.receivedBytes - earlier.receivedBytes >= Self.transferBytesMin
        else { return false }
        installationTime = .seconds(latest.receivedBytes / Self.installedBytesPerSecond)
        writeToStandardOutput("node \(node.id) has received \(latest.receivedBytes) bytes\n")
        return true
    }

    /// Explains why the node doesn't catch up. The text completes the sentence "node 4 …".
    private func diagnosis(after seconds: Int64) -> String {
        let own: ClusterStatus
        do throws(CommandError) {
            own = try retry.client.status(of: node.url)
        } catch {
            return "has stopped while it was catching up (\(error.reason)); its log says why"
        }
        if let initial, let traffic = Traffic(of: node.url, retry.client) {
            let address = node.status.introduction?.raftAddress ?? "its raft_address"
            let hasHeard = traffic.receivedBytes != initial.receivedBytes
            if !hasHeard, traffic.refused > initial.refused {
                return "refuses the members' connections. Its cluster secret is probably "
                    + "different from theirs; compare the files that cluster_secret_file names"
            }
            guard hasHeard else {
                return "can't be reached by the members at \(address); check that address, its "
                    + "raft_listen and the firewall"
            }
            guard traffic.connected > 0 else {
                return "can't reach the members, although they reach it; check the firewall, and "
                    + "put their present addresses into its `members`"
            }
        }
        return "has made no progress for \(seconds) s; see its log, or allow more time with "
            + "--wait. It votes only once it has caught up and enough members' clocks agree"
            + own.impairments.map { " (\($0.code))" }.joined()
    }
}
