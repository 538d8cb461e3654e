import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO

/// A blocking client of the nodes' HTTP API.
final class ClusterClient {
    struct Answer {
        var status: Int
        var bytes: [UInt8]
        var fields: HTTPFields
        var location: String? { fields.text("location") }
        var document: JSONValue? { try? JSONValue(parsing: bytes) }
    }

    /// A request, and when it may be sent again.
    struct Call {
        enum Repetition {
            /// When nothing was done, for certain.
            case unlessDone
            /// Also when nobody knows what became of it: it changes nothing twice.
            case always
        }

        var method: HTTPMethod
        var url: String
        var body: [UInt8] = []
        var headers: [(name: StaticString, value: String)] = []
        var repetition = Repetition.unlessDone
        /// Of the answer.
        var bodyBytesMax = 64 * 1_024
        /// Refusals that the caller deals with.
        var returned: Set<Int> = []
        /// For one answer.
        var timeout = Milliseconds.seconds(10)
    }

    /// Whether a request has the caller's key.
    enum Credentials {
        case key
        case none
    }

    private let loop: EventLoop
    private let authorization: HTTPHeaderValue?
    /// Whose key the nodes want, for messages.
    private let keyHolder: String
    /// The longest wait for a quota that the user knows of.
    private var quotaWaitTold = Milliseconds(0)

    private static let redirectsMax = 5
    /// How long to wait for a leader, or for the end of another change.
    private static let leaderTimeout = Milliseconds.seconds(30)

    /// - Parameter keyHolder: such as "an organizer".
    init(keyFile: String?, of keyHolder: String = "an operator") throws(CommandFailure) {
        self.keyHolder = keyHolder
        do {
            loop = try EventLoop(wakeup: try Wakeup())
            guard let keyFile else {
                authorization = nil
                return
            }
            authorization = try Self.authorization(by: readFile(keyFile), in: keyFile)
        } catch let failure as CommandFailure {
            throw failure
        } catch {
            throw CommandFailure("\(error)")
        }
    }

    /// Reads a key. Blanks are ignored wherever they are. Typographic quotes and control characters
    /// are an error: they would be taken for a part of the key.
    private static func authorization(
        by file: [UInt8], in path: String
    ) throws(CommandFailure) -> HTTPHeaderValue {
        let text = file.decodedText ?? file
        let stray = TextPosition(
            in: text,
            ofFirst: { character in
                character.isTypographicQuote && character != "\u{2019}"
                    || character.value < 0x20 && !character.isBlank
            })
        if let stray {
            let title = stray.character?.title ?? ""
            throw CommandFailure("\(path), \(stray): \(title) can't be part of a key")
        }
        let key = String(decoding: text, as: UTF8.self).unicodeScalars.filter { !$0.isBlank }
        guard !key.isEmpty, let value = HTTPHeaderValue("Bearer \(String(key))") else {
            throw CommandFailure("\(path) contains no key")
        }
        return value
    }

    /// Waits, and keeps connections going.
    func wait(_ span: Milliseconds) {
        let end = loop.now + span
        while loop.now < end { loop.turn(waitingAtMost: Milliseconds(20)) }
    }

    /// The status of a node that the user has named.
    func status(of url: String) throws(CommandFailure) -> ClusterStatus {
        try status(of: url, with: .key)
    }

    /// A node's status. Without a key where the address comes from another node's answer: an
    /// operator can set such addresses, and would get an administrator's key.
    private func status(
        of url: String, with credentials: Credentials
    ) throws(CommandFailure) -> ClusterStatus {
        let answer = try send(Call(method: .get, url: "\(url)/cluster/status"), with: credentials)
        guard let status = ClusterStatus(answer.bytes) else {
            // A node that is ending because of its state says so.
            throw CommandFailure(
                answer.status == 503
                    ? "\(url): \(answer.detail)" : "\(url) is not a Holdfast node")
        }
        return status
    }

    /// The leader's status, which knows most, if this node names one that answers; else its own.
    func clusterStatus(at url: String) throws(CommandFailure) -> ClusterStatus {
        let status = try status(of: url)
        guard status.role != "leader", let leader = status.leaderURL else { return status }
        return (try? self.status(of: leader, with: .none)) ?? status
    }

    /// What the members that answer say of themselves.
    func reports(of cluster: ClusterStatus) -> [(node: String, status: ClusterStatus)] {
        cluster.members.filter(\.isHealthy).compactMap { member in
            let status = member.id == cluster.node ? cluster : try? status(of: member.url)
            return status.map { (member.id, $0) }
        }
    }

    /// The members that answer and know no members: they have no data.
    func emptyMembers(of cluster: ClusterStatus) -> [String] {
        cluster.members.filter { member in
            member.isHealthy && (try? status(of: member.url, with: .none))?.members.isEmpty == true
        }.map(\.id)
    }

    /// Sends a change to the leader.
    func change(
        _ method: HTTPMethod, _ url: String, _ body: [UInt8] = []
    ) throws(CommandFailure) {
        _ = try answer(to: Call(method: method, url: url, body: body))
    }

    /// The answer of the node, or of the leader if it says so, that the call succeeded. Repeats it
    /// as long as there is no leader, or another change is under way.
    func answer(to call: Call) throws(CommandFailure) -> Answer {
        var (target, redirects) = (call.url, 0)
        var end = loop.now + Self.leaderTimeout
        var isTold = false
        while true {
            let answer: Answer
            switch try exchange(call, at: target) {
            case .answer(let received): answer = received
            case .silence(let failure, let wasSent):
                // Other nodes may still name a leader that has just died.
                guard target != call.url || wasSent && call.repetition == .always, loop.now < end
                else { throw failure }
                (target, redirects) = (call.url, 0)
                wait(Milliseconds(300))
                continue
            }
            switch answer.status {
            case 200..<300: return answer
            case _ where call.returned.contains(answer.status): return answer
            case 307 where redirects < Self.redirectsMax:
                redirects += 1
                target = answer.location ?? call.url
                guard !target.hasPrefix("https:") else {
                    throw CommandFailure(
                        "the leader is at \(target), behind a proxy; pass its own address, "
                            + "http://host:port, with --url")
                }
                continue
            case 401, 403: throw refusal(answer, of: call)
            case 429:
                waitForQuota(answer)
                end = loop.now + Self.leaderTimeout
            case _ where !Self.isPassing(answer, call.repetition) || loop.now >= end:
                throw refusal(answer, of: call)
            default:
                (target, redirects) = (call.url, 0)
                if !isTold {
                    try requireMember(at: call.url)
                    let seconds = Self.leaderTimeout.rawValue / 1_000
                    writeToStandardError(
                        "\(answer.detail) Retrying for up to \(seconds) s.\n")
                    isTold = true
                }
                wait(Milliseconds(300))
            }
        }
    }

    /// A long script uses up its quota, which comes back bit by bit.
    private func waitForQuota(_ answer: Answer) {
        let span = answer.retryAfter
        if span > quotaWaitTold {
            let seconds = span.rawValue / 1_000
            writeToStandardError("Continuing in \(seconds) s. \(answer.detail)\n")
            quotaWaitTold = span
        }
        wait(span)
    }

    /// A node that is no member will never know a leader.
    private func requireMember(at url: String) throws(CommandFailure) {
        guard let node = HTTPURL(url).map({ "http://\($0.authority.text)" }),
            let status = try? status(of: node), status.members.isEmpty || status.isRemoved
        else { return }
        throw CommandFailure(
            "\(node) is not a member of the cluster. Pass a member with --url. Nothing was done.")
    }

    /// No leader yet, or another change under way.
    private static func isPassing(_ answer: Answer, _ repetition: Call.Repetition) -> Bool {
        answer.status == 503 || answer.status == 307
            || answer.status == 504 && repetition == .always
            || answer.document?["code"]?.text == "idempotency_in_progress"
    }

    private func refusal(_ answer: Answer, of call: Call) -> CommandFailure {
        let needsKey = answer.status == 401 || answer.status == 403
        var failure = CommandFailure(
            answer.explanation(of: call)
                + (needsKey ? " Pass the file with \(keyHolder)'s key with --key-file." : ""))
        failure.problem = answer.document?["code"]?.text
        return failure
    }

    /// Sends a request once, and returns the answer whatever its status is.
    func send(_ call: Call, with credentials: Credentials) throws(CommandFailure) -> Answer {
        switch try exchange(call, at: call.url, with: credentials) {
        case .answer(let answer): return answer
        case .silence(let failure, _): throw failure
        }
    }

    /// What came of a request that was sent once.
    private enum Outcome {
        case answer(Answer)
        /// `wasSent`: it may have been done.
        case silence(CommandFailure, wasSent: Bool)
    }

    private func exchange(
        _ call: Call, at url: String, with credentials: Credentials = .key
    ) throws(CommandFailure) -> Outcome {
        let (client, request) = try prepare(call, at: url, with: credentials)
        var result: Result<ClientResponse, HTTPClientError>?
        client.send(request, timeout: call.timeout) { result = $0 }
        while true {
            if let result { return outcome(result, of: url) }
            loop.turn(waitingAtMost: Milliseconds(20))
        }
    }

    /// Whether a body's receiver wants more of it.
    enum Demand {
        case more
        case enough
    }

    /// Gives `take` the body of a 200 as it arrives, until it has enough.
    /// - Parameter silence: how long the node may send nothing.
    func stream(
        _ url: String, silence: Milliseconds, accept: String? = nil,
        _ take: @escaping (ResponseHead, [UInt8]) -> Demand
    ) throws(CommandFailure) {
        let headers = accept.map { [(name: "Accept" as StaticString, value: $0)] } ?? []
        let call = Call(method: .get, url: url, headers: headers, bodyBytesMax: 1 << 50)
        while let answer = try receiveStream(call, silence: silence, take) { waitForQuota(answer) }
    }

    /// - Returns: the refusal, if the caller's quota is used up.
    private func receiveStream(
        _ call: Call, silence: Milliseconds, _ take: @escaping (ResponseHead, [UInt8]) -> Demand
    ) throws(CommandFailure) -> Answer? {
        let url = call.url
        let (client, request) = try prepare(call, at: url)
        var demand = Demand.more
        let stream = BodyStream(silence: silence) { head, piece in
            if demand == .more { demand = take(head, piece) }
        }
        var result: Result<ClientResponse, HTTPClientError>?
        client.send(request, timeout: silence, into: stream) { result = $0 }
        while demand == .more {
            switch result.map({ outcome($0, of: url) }) {
            case nil: break
            case .silence(let failure, _)?: throw failure
            case .answer(let answer)?:
                guard answer.status != 429 else { return answer }
                guard answer.status == 200 else { throw refusal(answer, of: call) }
                return nil
            }
            loop.turn(waitingAtMost: Milliseconds(20))
        }
        return nil
    }

    private func prepare(
        _ call: Call, at text: String, with credentials: Credentials = .key
    ) throws(CommandFailure) -> (HTTPClient, HTTPRequest) {
        guard let url = HTTPURL(text), url.scheme == .http else {
            throw .misused("\(text) is not a node's URL such as http://host:port")
        }
        var headers = HeaderBlock()
        if credentials == .key, let authorization { headers.add("Authorization", authorization) }
        // A command must not report success if a node has ignored one of its options.
        if !call.body.isEmpty { headers.add("Prefer", "handling=strict") }
        for (name, text) in call.headers {
            guard let value = HTTPHeaderValue(text) else {
                throw CommandFailure("\(name) can't be \(text)")
            }
            headers.add(name, value)
        }
        let request = HTTPRequest(
            call.method, url.target, host: url.authority, headers: headers, body: call.body)
        let addresses = try addresses(of: url)
        // Timeouts count from the loop's last turn, which may be long ago.
        loop.turn(waitingAtMost: .zero)
        let client = HTTPClient(
            loop: loop, addresses: addresses, connectionsMax: 1, waitingMax: 1,
            limits: HTTPLimits(bodyBytesMax: call.bodyBytesMax))
        return (client, request)
    }

    private func outcome(
        _ result: Result<ClientResponse, HTTPClientError>, of url: String
    ) -> Outcome {
        switch result {
        case .success(let response):
            return .answer(
                Answer(
                    status: Int(response.status), bytes: response.body,
                    fields: response.head.fields))
        case .failure(let error):
            let node = HTTPURL(url).map { "\($0.host):\($0.port)" } ?? url
            return .silence(
                CommandFailure("\(node) doesn't answer: \(error.reason)"), wasSent: error.wasSent)
        }
    }

    private func addresses(of url: HTTPURL) throws(CommandFailure) -> [SocketAddress] {
        let host = url.host.contains(":") ? "[\(url.host)]" : url.host
        do {
            return try SocketAddress.resolve("\(host):\(url.port)")
        } catch {
            throw CommandFailure("\(error)")
        }
    }
}

extension HTTPClientError {
    fileprivate var reason: String {
        switch self {
        case .notSent(let reason), .unanswered(let reason): reason
        case .timedOut: "no answer in time"
        }
    }

    /// Whether the server may have acted.
    fileprivate var wasSent: Bool {
        switch self {
        case .notSent: false
        case .unanswered, .timedOut: true
        }
    }
}
