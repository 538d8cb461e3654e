import API
import HTTPConnections
import NodeCore
import Primitives
import Raft
import Synchronization
import SystemIO

// Keeps repeated calls from taking effect twice or too late, and shares the node's view of the
// cluster with its request handlers.

/// What a request handler needs to know of the cluster. It may be out of date.
struct ClusterView: Hashable, Sendable {
    var stamp = LeadershipStamp.none
    /// What to add to this machine's clock to get the cluster's time (`NodeCore.clockCorrection`).
    var clockCorrection = Milliseconds.zero
}

// A client may send one call several times, and each of these is an *attempt*. An attempt that the
// client has given up on must not take effect later. So the handler gives each attempt a *stamp*,
// which names a term and a round of heartbeats at which the client was still connected.
// `NodeCore+Attempts.swift` explains what the leader does with it.
extension RequestHandler {
    /// The cluster's time, by which API keys expire. A machine with a wrong clock must not reject
    /// them.
    var wallTime: WallTime { loop.instant.wall + cluster.clockCorrection }
    /// The same without the jumps of `POST /dev/clock`. This is the time for tokens and signatures,
    /// whose senders know nothing of such jumps.
    var realTime: WallTime { loop.realWall + cluster.clockCorrection }

    /// A moment at which the attempt's caller was still waiting. Nil if it has given up.
    func stamp(for incoming: Incoming, from origin: Origin) -> LeadershipStamp? {
        switch origin {
        case .client(let slot):
            server?.hasClientClosed(slot.connection) == false ? cluster.stamp : nil
        // A request that this node makes for its subscribers has no stamp.
        case .peer, .subscribers: incoming.head.forwardedStamp ?? cluster.stamp
        }
    }

    /// Decodes a request for a new API key. The leader answers all attempts of a call with the key
    /// that the first one created, so they must all generate the same secret.
    ///
    /// A later leader doesn't know that answer, and would create the key again. With the same
    /// secret, that would revive a key that may have been revoked since. So the secret also depends
    /// on the term.
    func decodeNewKey(
        _ incoming: inout Incoming, _ body: [UInt8], call: CallID, from origin: Origin
    ) -> Decision {
        let term = stamp(for: incoming, from: origin)?.term ?? .zero
        let callInTerm = CallID(high: call.high ^ term.rawValue, low: call.low)
        let source = keySecrets.source(for: callInTerm, at: loop.now)
        // Give the decoder repeatable "random" numbers: the HMACs of 1, 2, 3… under the call's
        // seed.
        var count: UInt8 = 0
        return decoder.decode(&incoming, body: body, at: wallTime) {
            count += 1
            return [count].withUnsafeBytes { source.code(of: $0).high }
        }
    }
}

/// Remembers the random seed of each recent call for a new API key, so that a retry of the call
/// generates the same secret.
final class KeySecrets: Sendable {
    private let sources = Mutex<[CallID: (source: HMACSHA256, usedAt: MonotonicTime)]>([:])

    /// How long a seed is kept: a little longer than the leader remembers the answer. After that, a
    /// caller who reuses the call's id must not bring a revoked key back.
    private static let lifetime = Milliseconds.seconds(75)

    func source(for call: CallID, at now: MonotonicTime) -> HMACSHA256 {
        var random = SecureRandom()
        let key = Digest256(high: random.nextUInt128(), low: random.nextUInt128())
        return sources.withLock { sources in
            sources = sources.filter { now < $1.usedAt + Self.lifetime }
            let source = sources[call]?.source ?? HMACSHA256(key: key.bytes)
            sources[call] = (source, now)
            return source
        }
    }
}

extension Node {
    /// How often the handlers get a new view within one term. It needn't be exact, and each message
    /// wakes their threads.
    private static let viewInterval = Milliseconds(100)

    /// Passes the current `ClusterView` to the request handlers. Call this before replies are
    /// delivered. Otherwise a client that has seen a new leader's answer could get the old term's
    /// stamp for its next call, which that leader rejects.
    func shareView(_ core: inout NodeCore) {
        let isNewTerm = core.raft.leader != nil && core.raft.term != sharedView.stamp.term
        guard isNewTerm || viewSharedAt + Self.viewInterval <= loop.now else { return }
        viewSharedAt = loop.now
        let view = ClusterView(
            stamp: core.leadershipStamp ?? sharedView.stamp, clockCorrection: core.clockCorrection)
        guard view != sharedView else { return }
        sharedView = view
        for handler in handlers { handler.learn(view) }
    }
}
