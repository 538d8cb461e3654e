import API
import HTTPConnections
import HTTPProtocol
package import Inventory
package import NodeCore
import Primitives
import SystemIO

/// A request handler's copy of the *issued* API keys, and the streams that were opened with them.
/// Issued keys are created through the API and stored in the Raft log, unlike those in the
/// configuration file.
struct HandlerKeys {
    fileprivate var keyring = Keyring()
    /// Whether the keys in the configuration file are still the cluster's.
    fileprivate var standing = KeyStanding.current
    /// The API key of each open stream, by its connection's slot, so that revoking a key ends its
    /// streams. The entry of a stream that has ended stays until a later stream replaces it.
    fileprivate var streams: [Int: (response: ResponseSlot, key: KeyID)] = [:]
    /// The earliest time at which a stream's key may expire.
    fileprivate var checkAt = WallTime(.max)
}

extension RequestHandler {
    /// Followers apply an entry a moment after the leader. The answer to a change of keys waits
    /// this long, so that the client's next call finds the change on every connected node.
    private static let keyChangeDelay = Milliseconds(250)

    /// Checks a request's route and key.
    /// - Parameter keysAreCurrent: whether this node knows every key that was issued before the
    ///   request arrived.
    /// - Parameter tag: the request's id, if it was admitted before.
    func admit(
        _ head: RequestHead, keysAreCurrent: Bool = false, as tag: RequestTag? = nil
    ) -> RequestDecoder.Admission {
        decoder.admit(
            head, as: tag, isUnderRepair: keys.keyring.repairKey != nil, standing: keys.standing,
            random: { random.nextUInt128() },
            keys: {
                KnownKeys(
                    keys.keyring, tokens, at: wallTime, tokenTime: realTime,
                    areCurrent: keysAreCurrent)
            })
    }

    package func learn(_ keyring: Keyring) {
        keys.keyring = keyring
        // Check all streams now, because a key may have been revoked.
        keys.checkAt = .zero
        endStreamsOfInvalidKeys()
    }

    package func learn(_ standing: KeyStanding) { keys.standing = standing }

    /// Handles two kinds of answer that can't be sent at once. A request with an unknown key may
    /// have one that was issued a moment ago, so the core was only asked to catch up with the
    /// leader. It now has, and the request is admitted again. If the request has issued or revoked
    /// a key, its answer waits for `keyChangeDelay`.
    /// - Returns: `.unhandled` if the answer can be sent now.
    func continueWithKeys(_ request: PendingRequest, after answer: Answer) -> Handling {
        guard case .outcome = answer else { return .unhandled }
        if request.incoming.hasUnconfirmedKey {
            admitAgain(request)
            return .handled
        }
        let endpoint = request.incoming.endpoint
        guard endpoint == .issueKey || endpoint == .revokeKey, !request.wasDelayed,
            !isEnding
        else { return .unhandled }
        if case .outcome(.refused) = answer { return .unhandled }
        var request = request
        request.wasDelayed = true
        // Put the request back into `pending`, so that a stopping node waits for its answer.
        let id = pending.insert(request)
        loop.schedule(after: Self.keyChangeDelay) { [weak self] in
            self?.receiveReply(Reply(id: id, answer: answer, freshAsOf: nil))
        }
        return .handled
    }

    /// Checks the request's key again, and refuses the request if the key is no longer valid. While
    /// a request waits for its body, a leader or a backup, its key may be revoked, or this node may
    /// learn that it has missed a revocation. The core checks only issued keys, and not those of
    /// operators' calls.
    @inline(__always)
    func refuseRevokedKey(_ incoming: Incoming, from origin: Origin, since start: MonotonicTime)
        -> Handling
    {
        if let key = incoming.issued?.issuedKey {
            if keys.keyring[key]?.isValid(at: wallTime) == true { return .unhandled }
        } else {
            guard case .outdated = keys.standing, incoming.hasConfiguredKey else {
                return .unhandled
            }
        }
        guard
            case .refused(let response) = admit(
                incoming.head, keysAreCurrent: true, as: incoming.requestID)
        else { return .unhandled }
        finish(response, incoming, origin, since: start)
        return .handled
    }

    /// Keeps the answer to a read from a configured key that was revoked while this node was away.
    /// A returning node may hear its leader a moment before it has compared the members' keys. The
    /// read then waits as it would for a leader.
    func withholdRead(_ request: PendingRequest, _ reply: Reply) -> Handling {
        let (incoming, origin) = (request.incoming, request.origin)
        guard keys.standing != .current, incoming.hasConfiguredKey, incoming.endpoint.isRead,
            !request.isStreaming, case .client = origin
        else { return .unhandled }
        guard keys.standing == .unknown else {
            return refuseRevokedKey(incoming, from: origin, since: request.startedAt)
        }
        // A node that is cut off can learn nothing, and serves its data until that is too old.
        guard let freshAsOf = reply.freshAsOf, loop.now < freshAsOf + .seconds(1) else {
            return .unhandled
        }
        if !leaderless.keep(request, leaderSeenAt: freshAsOf, at: loop.now) {
            respond(to: request, with: .unavailable(.noLeader))
        }
        return .handled
    }

    private func admitAgain(_ request: PendingRequest) {
        switch admit(request.incoming.head, keysAreCurrent: true, as: request.incoming.requestID) {
        case .refused(let response):
            finish(response, request.incoming, request.origin, since: request.startedAt)
        case .admitted(let incoming, _):
            incoming.timing = request.incoming.timing
            if let refusal = limiter?.refusal(of: incoming, from: nil, at: loop.now) {
                return finish(refusal, incoming, request.origin, since: request.startedAt)
            }
            take(incoming, request.body, from: request.origin, since: request.startedAt)
        }
    }

    func watchKey(ofStream responseSlot: ResponseSlot, _ incoming: Incoming) {
        guard let key = incoming.issued?.issuedKey else { return }
        keys.streams[responseSlot.connection.slot] = (responseSlot, key)
        // Check when the key expires, or at once if it is unknown.
        let end = keys.keyring[key].map { $0.content.expiresAt ?? WallTime(.max) } ?? .zero
        keys.checkAt = min(keys.checkAt, end)
    }

    func endStreamsOfInvalidKeys() {
        let now = wallTime
        guard keys.checkAt <= now else { return }
        keys.checkAt = WallTime(.max)
        for (slot, stream) in keys.streams {
            if let key = keys.keyring[stream.key], key.isValid(at: now) {
                keys.checkAt = min(keys.checkAt, key.content.expiresAt ?? WallTime(.max))
            } else {
                keys.streams[slot] = nil
                server?.end(at: stream.response)
            }
        }
    }
}

extension Node {
    /// Passes the issued keys to the request handlers if they have changed. Call this before
    /// replies are delivered, so that no reply is newer than its handler's keys.
    func shareKeys(_ core: inout NodeCore) {
        if core.keyStanding != sharedKeyStanding {
            sharedKeyStanding = core.keyStanding
            for handler in handlers { handler.learn(sharedKeyStanding) }
        }
        let keyring = core.inventory.keyring
        guard keyring.digest != sharedKeysDigest else { return }
        sharedKeysDigest = keyring.digest
        for handler in handlers { handler.learn(keyring) }
    }
}
