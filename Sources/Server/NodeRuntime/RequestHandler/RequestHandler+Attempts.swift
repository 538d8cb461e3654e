import API
import HTTPConnections
import NodeCore
import Primitives
import Raft
import Synchronization
import SystemIO

/// What a request handler needs to know of the cluster. It may be out of date.
struct ClusterView: Hashable, Sendable {
    var stamp = LeadershipStamp.none
    /// `NodeCore.clockCorrection`
    var clockCorrection = Milliseconds.zero
}

// The handler's part in making an answer final. `NodeCore+Attempts.swift` explains the whole.
extension RequestHandler {
    /// The time for keys. A machine with a wrong clock must not reject them.
    var wallTime: WallTime { loop.instant.wall + cluster.clockCorrection }
    /// The same for tokens and signatures, whose senders know nothing of `POST /dev/clock`.
    var realTime: WallTime { loop.realWall + cluster.clockCorrection }

    /// A moment at which the attempt's caller was still waiting. Nil if it has given up.
    func stamp(for incoming: Incoming, from origin: Origin) -> LeadershipStamp? {
        switch origin {
        case .client(let place):
            server?.hasClientClosed(place.connection) == false ? cluster.stamp : nil
        // Followers of earlier versions send no stamp.
        case .peer, .subscribers: incoming.head.forwardedStamp ?? cluster.stamp
        }
    }

    /// Decodes a request for a new API key. The leader answers all attempts of a call with the key
    /// that the first one created, so they must all draw the same secret.
    ///
    /// A later leader doesn't know that answer. It gets another secret, because the key may have
    /// been revoked since.
    func decodeNewKey(
        _ incoming: inout Incoming, _ body: [UInt8], call: CallID, from origin: Origin
    ) -> Decision {
        let term = stamp(for: incoming, from: origin)?.term ?? .zero
        let callInTerm = CallID(high: call.high ^ term.rawValue, low: call.low)
        let source = keySecrets.source(for: callInTerm, at: loop.now)
        var count: UInt8 = 0
        return decoder.decode(&incoming, body: body, at: wallTime) {
            count += 1
            return [count].withUnsafeBytes { source.code(of: $0).high }
        }
    }
}

/// The sources of the secrets that recent calls have drawn for new API keys.
final class KeySecrets: Sendable {
    private let sources = Mutex<[CallID: (source: HMACSHA256, usedAt: MonotonicTime)]>([:])

    /// A little longer than the leader remembers the answer. After that, a caller who reuses the
    /// id must not bring a revoked key back.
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
    /// Within one term, the handlers' view needn't be exact, and each message wakes their threads.
    private static let viewInterval = Milliseconds(100)

    /// Call this before replies are delivered, so that no reply is of a later term than the view.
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
