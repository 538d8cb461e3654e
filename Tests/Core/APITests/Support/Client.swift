import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

/// A response as a client reads it off the wire.
struct Received {
    var status: Int
    var fields: HTTPFields
    var body: String
    var bytes: [UInt8]

    subscript(_ name: StaticString) -> String? { fields.text(name) }
    /// The problem document's code.
    var code: String? { document?["code"]?.text }
    /// The fields that the problem document blames.
    var blamed: [String] { errors.compactMap { $0["field"]?.text } }
    /// The message for each of those fields.
    var advice: [String] { errors.compactMap { $0["message"]?.text } }
    private var errors: [JSONValue] {
        guard case .array(let errors)? = document?["errors"] else { return [] }
        return errors
    }
    var document: JSONValue? { try? JSONValue(parsing: bytes) }
}

struct UnreadableResponse: Error {}

/// A client that talks to a request decoder and a response renderer.
struct Client {
    static let buyer = "buyer-key"
    static let seller = "seller-key"
    static let organizer = "organizer-key"
    static let operating = "operator-key"
    static let monitoring = "monitoring-key"
    static let admin = "admin-key"
    static let digests: [(text: String, digest: String, role: KeyRole)] = [
        (buyer, "68a34cff1e34101c175da35204216308d587ab147ab29ee1ded97b8dc288bc96", .buyer),
        (seller, "1b844d73d605c1c3738dbd29002e94e24be351fd994c7b933c19a3b4dd794b0a", .seller),
        (organizer, "5eb8847fa2184e323c60823fd501a7316abd275dbf57cd8bd56f42b2e1a61b14", .organizer),
        (operating, "c9736463f555cdb7d2a78cfd7aa8b8c4f09d906d78f8dab9228eda30a28c2818", .operator),
        (
            monitoring, "66e4eb9dda9248e88b5937a2fa01655a161b46ac908f58077210b2057c4f5b24",
            .monitoring
        ),
        (admin, "69a5265506c94c77b787a7d7377b7685a0eff82e33920a71e7ee22cd6154953e", .admin),
    ]

    static var configuration: APIConfiguration {
        var configuration = APIConfiguration(
            node: NodeID(2), clusterID: "c1",
            members: [
                MemberAddress(
                    id: NodeID(1), httpURL: "http://127.0.0.1:8101", raftAddress: "127.0.0.1:9101"),
                MemberAddress(
                    id: NodeID(2), httpURL: "http://127.0.0.1:8102", raftAddress: "127.0.0.1:9102"),
            ], stalenessMax: .seconds(5))
        configuration.keys = digests.map { text, digest, role in
            let bytes = Hex.decode(digest.utf8) ?? []
            let number = { (part: ArraySlice<UInt8>) in
                part.reduce(UInt128(0)) { $0 << 8 | UInt128($1) }
            }
            return APIKey(
                name: text,
                digest: Digest256(high: number(bytes[..<16]), low: number(bytes[16...])),
                role: role)
        }
        configuration.webhookSecrets = [
            WebhookSecret(provider: "simulated", secret: Array("whsec_test".utf8))
        ]
        return configuration
    }

    var configuration = Client.configuration
    var key: String? = Client.admin
    /// The last "random" number; the next one is one more.
    var drawn: UInt128 = 100
    var now = Sample.now

    /// Building a decoder's routes takes longer than a request, so most clients share a decoder.
    private static let usualDecoder = RequestDecoder(Client.configuration)
    private var decoder: RequestDecoder {
        configuration == Self.usualDecoder.configuration
            ? Self.usualDecoder : RequestDecoder(configuration)
    }

    init() {}

    static func head(
        _ method: String, _ target: String, headers: [(String, String)] = []
    ) throws -> RequestHead {
        var text = "\(method) \(target) HTTP/1.1\r\nHost: h\r\n"
        for (name, value) in headers { text += "\(name): \(value)\r\n" }
        var parser = RequestParser()
        parser.feed(Array((text + "\r\n").utf8))
        guard case .head(let head) = parser.next() else { throw UnreadableResponse() }
        return head
    }

    /// Whether a request with this head is admitted.
    func admit(
        _ method: String, _ target: String, headers: [(String, String)] = []
    ) throws -> RequestDecoder.Admission {
        let authorization = key.map { [("Authorization", "Bearer \($0)")] } ?? []
        let head = try Client.head(method, target, headers: authorization + headers)
        return decoder.admit(head) { drawn }
    }

    func incoming(
        _ method: String, _ target: String, headers: [(String, String)] = []
    ) throws -> Incoming {
        guard case .admitted(let incoming, _) = try admit(method, target, headers: headers) else {
            throw UnreadableResponse()
        }
        return incoming
    }

    /// Decodes an admitted request.
    mutating func decode(
        _ method: String, _ target: String, headers: [(String, String)] = [],
        body: [UInt8]
    ) throws -> (Incoming, Decision) {
        var incoming = try incoming(method, target, headers: headers)
        let decision = decoder.decode(&incoming, body: body, at: now) {
            drawn += 1
            return drawn
        }
        return (incoming, decision)
    }

    /// The answer that the request gets from its head or body alone, or nil if it is submitted to
    /// the core.
    mutating func refusal(
        _ method: String, _ target: String, headers: [(String, String)] = [], _ body: String = ""
    ) throws -> Received? {
        if case .refused(let response) = try admit(method, target, headers: headers) {
            return try Client.receive(response)
        }
        let (_, decision) = try decode(
            method, target, headers: headers, body: Array(body.utf8))
        switch decision {
        case .respond(let response): return try Client.receive(response)
        case .submit, .metrics, .description, .backup, .page, .kill, .health, .advanceClock:
            return nil
        }
    }

    mutating func write(
        _ method: String, _ target: String, headers: [(String, String)] = [], _ body: String = ""
    ) throws -> WriteOperation {
        let (_, decision) = try decode(
            method, target, headers: headers, body: Array(body.utf8))
        guard case .submit(.write(let operation)) = decision else { throw UnreadableResponse() }
        return operation
    }

    mutating func read(_ target: String) throws -> (ReadOperation, Consistency) {
        let (_, decision) = try decode("GET", target, body: [])
        guard case .submit(.read(let operation, let consistency)) = decision else {
            throw UnreadableResponse()
        }
        return (operation, consistency)
    }

    /// The core's answer, as the client receives it. The request's body is empty, because the
    /// operation doesn't matter here.
    mutating func response(
        _ method: String, _ target: String, headers: [(String, String)] = [], to answer: Answer,
        staleness: Milliseconds? = Milliseconds(12)
    ) throws -> Received {
        let (incoming, _) = try decode(method, target, headers: headers, body: [])
        var renderer = ResponseRenderer(configuration)
        let freshAsOf = MonotonicTime.zero + .seconds(1)
        let reply = Reply(
            id: RequestID(1), answer: answer, freshAsOf: staleness == nil ? nil : freshAsOf)
        let step = renderer.respond(
            to: incoming, with: reply, at: freshAsOf + (staleness ?? .zero))
        guard case .respond(let response) = step else { throw UnreadableResponse() }
        return try Client.receive(response, method: incoming.head.method)
    }

    static func wire(_ response: HTTPResponse, method: HTTPMethod = .get) -> [UInt8] {
        var bytes: [UInt8] = []
        ResponseWriter(method: method, version: .http11, persistence: .keepAlive)
            .append(response, date: HTTPDate(Sample.now), to: &bytes)
        return bytes
    }

    static func receive(_ response: HTTPResponse, method: HTTPMethod = .get) throws -> Received {
        var parser = ResponseParser(limits: HTTPLimits(bodyBytesMax: 1_048_576))
        parser.feed(wire(response, method: method))
        guard case .head(let head) = parser.next(answering: method) else {
            throw UnreadableResponse()
        }
        var body: [UInt8] = []
        while case .bodyPart(let part) = parser.next(answering: method) { body += part }
        return Received(
            status: Int(head.statusCode), fields: head.fields,
            body: String(decoding: body, as: UTF8.self), bytes: body)
    }
}
