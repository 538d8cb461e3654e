import HTTPConnections
package import HTTPProtocol
package import Primitives
import SystemIO

/// The blocking client with which commands and daemons call the nodes' HTTP API. It follows
/// redirects to the leader, waits for elections and quotas, and retries a request only if that is
/// safe.
///
/// For example, a write to a follower gets a 307 and is sent to the leader. If the leader dies
/// before it answers, an idempotent write is retried for up to 30 s. Any other write fails, with a
/// warning that it may have been made.
package final class ClusterClient {
    package struct Answer {
        package var status: Int
        package var bytes: [UInt8]
        package var fields: HTTPFields
        /// Whether an earlier attempt of the same call may have had an effect.
        package var isAfterLostAttempt = false
        /// Whether the leader is still working on an earlier attempt of the same request.
        var isInProgress: Bool { status == 409 && problem?.isInProgress == true }
        package var location: String? { fields.text("location") }
        package var document: JSONValue? { try? JSONValue(parsing: bytes) }
    }

    /// A request and its retry policy.
    package struct Call {
        /// When a request may be sent again.
        package enum RetryPolicy {
            /// Only if the request certainly had no effect.
            case unlessDone
            /// Even if the outcome is unknown, because the request is idempotent.
            case always
        }

        package var method: HTTPMethod
        package var url: String
        package var body: [UInt8]
        package var headers: [(name: StaticString, value: String)]
        package var retryPolicy: RetryPolicy
        /// The largest response body that is accepted.
        package var bodyBytesMax: Int
        /// Error statuses that the caller handles itself.
        package var handledStatuses: Set<Int>
        /// Whether the caller can do without this node's answer, even if it knows no other node.
        var isDispensable = false
        /// Nil for a read, and until the call begins.
        var attempts: Attempts?
        /// The `X-Request-Id` of all attempts, by which the logs of the proxy and the nodes know
        /// the call.
        let requestID = "req_" + Attempts.newID()
        var isIdempotent: Bool { method == .get || retryPolicy == .always }

        package init(
            method: HTTPMethod, url: String, body: [UInt8] = [],
            headers: [(name: StaticString, value: String)] = [],
            retryPolicy: RetryPolicy = .unlessDone, bodyBytesMax: Int = 64 * 1_024,
            handledStatuses: Set<Int> = []
        ) {
            self.method = method
            self.url = url
            self.body = body
            self.headers = headers
            self.retryPolicy = retryPolicy
            self.bodyBytesMax = bodyBytesMax
            self.handledStatuses = handledStatuses
        }
    }

    /// Whether a request carries the caller's key.
    package enum Credentials {
        case key
        case none
    }

    /// The addresses at which the caller can make the same calls. The first one is in use. A call
    /// fails early if its node is silent or has no leader, and another of these is left to ask. A
    /// node is *silent* if a `SilenceWatch` finds that its machine doesn't respond at all.
    package var nodes: [String] = []
    /// When each node was last found silent, by its origin.
    var silences: [String: MonotonicTime] = [:]
    /// How many requests have ended early because their machine was silent.
    private(set) var silentCount = 0

    let loop: EventLoop
    let authorization: HTTPHeaderValue?
    /// The role that the key needs, for error messages.
    private let keyHolder: String
    /// The longest wait for a quota that has been reported to the user.
    private var reportedQuotaWait = Milliseconds(0)

    /// The last HTTP client whose connection may be reused. That is done for `https`, because a TLS
    /// handshake is slow, and with `keepsPlainConnections`.
    var kept: (origin: String, address: SocketAddress?, bodyBytesMax: Int, client: HTTPClient)?
    private var keepsPlainConnections = false
    /// Whether the key has been sent over TLS. If so, redirects to plain HTTP aren't followed.
    private var hasUsedTLS = false

    private static let answerTimeout = Milliseconds.seconds(10)
    private static let redirectsMax = 5
    /// How long to wait for a leader, or for another change to finish.
    private static let leaderTimeout = Milliseconds.seconds(30)
    /// Longer than an election. A node that has no leader after that may be cut off or removed.
    private static let electionTimeMax = Milliseconds(1_500)

    /// - Parameter keyHolder: such as "an organizer".
    package init(keyFile: String?, of keyHolder: String = "an operator") throws(CommandError) {
        self.keyHolder = keyHolder
        do {
            loop = try EventLoop(wakeup: try Wakeup())
            guard let keyFile else {
                authorization = nil
                return
            }
            authorization = try Self.authorization(by: readFile(keyFile), in: keyFile)
        } catch let failure as CommandError {
            throw failure
        } catch {
            throw CommandError("\(error)")
        }
    }

    /// Makes clients with the same key and nodes for other threads, because a client's loop belongs
    /// to one thread. They make many calls, so they also keep connections without TLS.
    package var makeCopy: @Sendable () throws -> ClusterClient {
        { [authorization, keyHolder, nodes] in
            try ClusterClient(authorization, of: keyHolder, nodes: nodes)
        }
    }

    private init(_ authorization: HTTPHeaderValue?, of keyHolder: String, nodes: [String]) throws {
        self.authorization = authorization
        self.keyHolder = keyHolder
        self.nodes = nodes
        loop = try EventLoop(wakeup: try Wakeup())
        keepsPlainConnections = true
    }

    /// Reads a key, ignoring all blanks. Typographic quotes and control characters are an error,
    /// because they would be sent as part of the key.
    private static func authorization(
        by file: [UInt8], in path: String
    ) throws(CommandError) -> HTTPHeaderValue {
        let text = file.textOfSecret ?? file
        let stray = TextPosition(
            in: text,
            ofFirst: { character in
                character.isTypographicQuote && character != "\u{2019}"
                    || character.value < 0x20 && !character.isBlank
            })
        if let stray {
            let title = stray.character?.title ?? ""
            throw CommandError("\(path), \(stray): \(title) can't be part of a key")
        }
        let key = String(decoding: text, as: UTF8.self).unicodeScalars.filter { !$0.isBlank }
        guard !key.isEmpty, let value = HTTPHeaderValue("Bearer \(String(key))") else {
            throw CommandError("\(path) contains no key")
        }
        return value
    }

    /// Waits while the loop keeps serving the connections.
    package func wait(_ span: Milliseconds) {
        let end = loop.exactNow + span
        while loop.now < end { loop.iterate(waitingAtMost: Milliseconds(20)) }
    }

    /// The status of a node that the user has named.
    package func status(of url: String) throws(CommandError) -> ClusterStatus {
        try status(of: url, with: .key, isDispensable: false)
    }

    /// A node's status. Leave out the key if the address is from another node's answer, because an
    /// operator can set such addresses and could capture an administrator's key.
    private func status(
        of url: String, with credentials: Credentials, isDispensable: Bool = true
    ) throws(CommandError) -> ClusterStatus {
        var call = Call(method: .get, url: "\(url)/cluster/status")
        call.isDispensable = isDispensable
        let answer = try send(call, with: credentials)
        guard let status = ClusterStatus(answer.bytes) else {
            // A node that is shutting down because of its state reports the reason.
            throw CommandError(
                answer.status == 503
                    ? "\(url): \(answer.detail)" : "\(url) is not a Holdfast node")
        }
        return status
    }

    /// The leader's status if the node names a leader that responds, and otherwise its own.
    package func clusterStatus(at url: String) throws(CommandError) -> ClusterStatus {
        let status = try status(of: url)
        guard status.role != .leader, let leader = status.leaderURL else { return status }
        return (try? self.status(of: leader, with: .none)) ?? status
    }

    /// The status that each responding member reports.
    package func reports(of cluster: ClusterStatus) -> [(node: String, status: ClusterStatus)] {
        cluster.members.filter(\.isHealthy).compactMap { member in
            let credentials: Credentials = wouldExposeKey(member.url) ? .none : .key
            let status =
                member.id == cluster.node
                ? cluster : try? status(of: member.url, with: credentials)
            return status.map { (member.id, $0) }
        }
    }

    /// The responding members that have no data, and so know no members.
    package func emptyMembers(of cluster: ClusterStatus) -> [String] {
        cluster.members.filter { member in
            member.isHealthy && (try? status(of: member.url, with: .none))?.members.isEmpty == true
        }.map(\.id)
    }

    private func wouldExposeKey(_ url: String) -> Bool {
        hasUsedTLS && HTTPURL(url)?.scheme != .https
    }

    /// Sends a change to the leader.
    package func change(
        _ method: HTTPMethod, _ url: String, _ body: [UInt8] = []
    ) throws(CommandError) {
        _ = try answer(to: Call(method: method, url: url, body: body))
    }

    /// Sends a call to the node, follows a redirect to the leader, and returns the successful
    /// answer. Retries while there is no leader or another change is in progress.
    package func answer(to call: Call) throws(CommandError) -> Answer {
        try make(call, by: answerOfLeader)
    }

    /// Begins a call, for which `attempt` may send several requests.
    func make(
        _ call: Call, by attempt: (Call) throws(CommandError) -> Answer
    ) throws(CommandError) -> Answer {
        guard call.method != .get else { return try attempt(call) }
        var call = call
        let attempts = Attempts()
        call.attempts = attempts
        do {
            var answer = try attempt(call)
            answer.isAfterLostAttempt = attempts.isAnyLost
            return answer
        } catch {
            throw attempts.qualify(error)
        }
    }

    func answerOfLeader(to call: Call) throws(CommandError) -> Answer {
        var (target, redirects) = (call.url, 0)
        var end = loop.exactNow + Self.leaderTimeout
        var isRetrying = false
        while true {
            let answer: Answer
            var attempt = call
            // Other nodes may still name a leader that has just died, so don't wait long for a
            // silent leader. If they still name it after an election's time, it is only slow.
            let isRedirected = target != call.url
            attempt.isDispensable =
                isRedirected && (silence(of: target) ?? .zero) < Self.electionTimeMax
            switch try exchange(attempt, at: target) {
            case .answer(let received):
                answer = received
                call.attempts?.record(answer)
            case .silence(let failure, let wasSent):
                if wasSent { call.attempts?.recordLoss() }
                // After a redirect, start again at the first node if that is safe. Retry the first
                // node itself only if no other node is left to ask.
                let triesAgain =
                    isRedirected
                    ? !wasSent || call.isIdempotent
                    : wasSent && call.retryPolicy == .always && !hasAlternative(to: target)
                guard triesAgain, loop.now < end else {
                    throw wasSent ? failure.naming(call) : failure
                }
                (target, redirects) = (call.url, 0)
                wait(Milliseconds(300))
                continue
            }
            switch answer.status {
            case 200..<300: return answer
            case _ where call.handledStatuses.contains(answer.status): return answer
            case 307 where redirects < Self.redirectsMax:
                redirects += 1
                target = answer.location ?? call.url
                guard !wouldExposeKey(target) else {
                    // Print only the origin, because an order's id in the path is a secret.
                    let leader = target.split(separator: "/").prefix(2).joined(separator: "//")
                    throw CommandError(
                        "the leader is at \(leader), which has no TLS. Pass that address with "
                            + "--url if you trust the network. Nothing was done.")
                }
                continue
            case 401, 403: throw refusal(answer, of: call)
            case 429:
                waitForQuota(answer)
                end = loop.now + Self.leaderTimeout
            case _ where !Self.isTransient(answer, call.retryPolicy) || loop.now >= end:
                throw refusal(answer, of: call)
            default:
                (target, redirects) = (call.url, 0)
                if !isRetrying {
                    try requireMember(at: call.url)
                    if hasAlternative(to: call.url) {
                        end = loop.now + Self.electionTimeMax
                    } else {
                        let seconds = Self.leaderTimeout.rawValue / 1_000
                        writeToStandardError("\(answer.detail) Retrying for up to \(seconds) s.\n")
                    }
                    isRetrying = true
                }
                wait(Milliseconds(300))
            }
        }
    }

    /// Waits as long as a 429 asks. A long script uses up its key's quota, which refills gradually.
    func waitForQuota(_ answer: Answer) {
        let span = answer.retryAfter
        if span > reportedQuotaWait {
            let seconds = span.rawValue / 1_000
            writeToStandardError("Continuing in \(seconds) s. \(answer.detail)\n")
            reportedQuotaWait = span
        }
        wait(span)
    }

    /// Throws if the node isn't a member, because such a node will never know a leader.
    private func requireMember(at url: String) throws(CommandError) {
        guard let node = HTTPURL(url)?.origin,
            let status = try? status(of: node), status.members.isEmpty || status.isRemoved
        else { return }
        let advice = hasAlternative(to: url) ? "" : ". Pass a member with --url. Nothing was done."
        throw .nodeUnavailable("\(node) is not a member of the cluster\(advice)")
    }

    /// Whether the refusal is temporary: there is no leader yet, or another change is in progress.
    private static func isTransient(_ answer: Answer, _ retryPolicy: Call.RetryPolicy) -> Bool {
        answer.status == 503 || answer.status == 307 || answer.isInProgress
            || answer.status == 504 && retryPolicy == .always
    }

    func refusal(_ answer: Answer, of call: Call) -> CommandError {
        let needsKey = answer.status == 401 || answer.status == 403
        // API keys are issued through the log, so a node that was removed lacks the newer ones.
        // If this node has no leader, let the caller try another.
        if needsKey, hasAlternative(to: call.url), let node = HTTPURL(call.url)?.origin,
            isUnready(node)
        {
            return .nodeUnavailable("\(node) has no leader, and refuses the key")
        }
        var failure = CommandError(
            answer.explanation(of: call)
                + (needsKey ? " Pass the file with \(keyHolder)'s key with --key-file." : ""))
        failure.problemCode = answer.problem?.code
        failure.isNodeUnavailable = answer.status >= 500
        return failure.isNodeUnavailable ? failure.naming(call) : failure
    }

    /// Sends a request without waiting for a leader, and returns the answer whatever its status is.
    package func send(_ call: Call, with credentials: Credentials) throws(CommandError) -> Answer {
        switch try exchange(call, at: call.url, with: credentials) {
        case .answer(let answer): return answer
        case .silence(let failure, _): throw failure
        }
    }

    private func exchange(
        _ call: Call, at url: String, with credentials: Credentials = .key
    ) throws(CommandError) -> Outcome {
        if mayGiveUp(call, at: url), silence(of: url) != nil {
            return outcome(.failure(.notSent(reason: "it is silent")), of: url)
        }
        return try askEachAddress(call, at: url) { call, destination throws(CommandError) in
            let (client, request) = try prepare(call, at: destination, with: credentials)
            var result: Result<ClientResponse, HTTPClientError>?
            client.send(request, timeout: Self.answerTimeout) { result = $0 }
            while true {
                if let result { return outcome(result, of: url, from: client) }
                loop.iterate(waitingAtMost: Milliseconds(20))
            }
        }
    }

    func prepare(
        _ call: Call, at destination: Destination, with credentials: Credentials = .key
    ) throws(CommandError) -> (HTTPClient, HTTPRequest) {
        let text = destination.url
        guard let url = HTTPURL(text) else {
            throw .misused("\(text) is not a node's URL such as http://host:port")
        }
        var headers = try HeaderBlock(call.headers)
        // Web application firewalls commonly reject requests without these headers.
        if url.scheme == .https {
            headers.add("User-Agent", fixed: "holdfast")
            if !call.headers.contains(where: { "\($0.name)" == "Accept" }) {
                headers.add("Accept", fixed: "*/*")
            }
        }
        if credentials == .key, let authorization { headers.add("Authorization", authorization) }
        if call.method != .get, let id = HTTPHeaderValue((call.attempts ?? Attempts()).id) {
            headers.add("Holdfast-Call", id)
        }
        if let id = HTTPHeaderValue(call.requestID) { headers.add("X-Request-Id", id) }
        // Without this, a leader of 0.7.0 would ignore an invalid option, and report success.
        if !call.body.isEmpty { headers.add("Prefer", "handling=strict") }
        let request = HTTPRequest(
            call.method, url.target, host: url.authority, headers: headers, body: call.body)
        // Refresh the loop's clock, because timeouts count from its last iteration.
        loop.iterate(waitingAtMost: .zero)
        let client = client(for: call, at: url, destination.address)
        // Only reads are resent automatically. A write must first be counted as a lost attempt.
        client.resendsOnStaleConnection = call.method == .get
        let server = ServerURL(url, at: destination.address)
        // A watch ends the request early if the machine is silent, so that another can be asked. A
        // request that isn't idempotent may end early only while nothing has been sent.
        if !destination.hasSpare, !mayGiveUp(call, at: text) {
            client.silenceWatch = nil
        } else if call.isIdempotent {
            client.silenceWatch = client.silenceWatch ?? SilenceWatch(loop: loop, server: server)
        } else {
            client.silenceWatch = SilenceWatch(loop: loop, server: server) { [weak client] in
                client?.hasSentNothing == true
            }
        }
        return (client, request)
    }

    private func client(for call: Call, at url: HTTPURL, _ address: SocketAddress?) -> HTTPClient {
        // Reuse a connection only for an idempotent call, because it may turn out to be closed, and
        // the request must then be sent again.
        if call.isIdempotent, let kept, kept.origin == url.origin, kept.address == address,
            kept.bodyBytesMax == call.bodyBytesMax
        {
            return kept.client
        }
        let client = HTTPClient(
            loop: loop, server: ServerURL(url, at: address), connectionsMax: 1, waitingMax: 1,
            limits: .foreign(bodyBytesMax: call.bodyBytesMax))
        if url.scheme == .https { hasUsedTLS = true }
        if call.isIdempotent, url.scheme == .https || keepsPlainConnections {
            kept = (url.origin, address, call.bodyBytesMax, client)
        }
        return client
    }

    func outcome(
        _ result: Result<ClientResponse, HTTPClientError>, of url: String,
        from client: HTTPClient? = nil
    ) -> Outcome {
        let origin = HTTPURL(url)?.origin ?? url
        switch result {
        case .success(let response):
            silences[origin] = nil
            return .answer(
                Answer(
                    status: Int(response.status), bytes: response.body,
                    fields: response.head.fields))
        case .failure(let error):
            if client?.silenceWatch?.isSilent == true {
                silences[origin] = loop.now
                silentCount += 1
            }
            let node = HTTPURL(url).map { "\($0.host):\($0.port)" } ?? url
            return .silence(
                .nodeUnavailable("\(node) doesn't answer: \(error.reason)"), wasSent: error.wasSent)
        }
    }
}

extension CommandError {
    /// Adds the id by which the logs know the call.
    fileprivate func naming(_ call: ClusterClient.Call) -> CommandError {
        var failure = self
        failure.requestID = call.requestID
        return failure
    }
}

extension HeaderBlock {
    package init(_ fields: [(name: StaticString, value: String)]) throws(CommandError) {
        self.init()
        for (name, text) in fields {
            guard let value = HTTPHeaderValue(text) else {
                throw CommandError("\(name) can't be \(text)")
            }
            add(name, value)
        }
    }
}

extension HTTPClientError {
    /// Whether the server may have acted.
    fileprivate var wasSent: Bool {
        switch self {
        case .notSent: false
        case .unanswered, .timedOut: true
        }
    }
}
