import Foundation
import HTTPProtocol
import Primitives
import Testing

/// The requests that a release accepted from a shop, with its answers. They are a file in
/// `Releases`, which `scripts/parts/keep-release` records by playing `ShopProgram`.
struct KeptRequests: Codable {
    /// The feature level that the release reached.
    let level: Int
    var exchanges: [KeptRelease.Exchange] = []

    private static let ending = ".requests.json"
    static let releases = KeptRelease.names(endingIn: ending)

    init(level: Int) { self.level = level }

    init(of release: String) throws {
        self = try JSONDecoder().decode(Self.self, from: Data(contentsOf: Self.file(of: release)))
    }

    func write(of release: String) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        try (encoder.encode(self) + Data("\n".utf8)).write(to: Self.file(of: release))
    }

    private static func file(of release: String) -> URL {
        KeptRelease.folder.appending(path: release + ending)
    }

    /// Sends the requests to a new cluster. Its answers may have more fields than the release's.
    func replay(in cluster: TestCluster, startingAt node: Int) throws {
        try cluster.awaitFeatureLevel(level)
        var names = GeneratedNames()
        for var exchange in exchanges {
            exchange.path = names.replaced(in: exchange.path)
            exchange.body = names.replaced(in: exchange.body)
            exchange.followChangelog()
            let answer = try cluster.persist(exchange.call, startingAt: node)
            let story = "\(exchange.method) \(exchange.path) \(exchange.body): \(answer.text)"
            try #require(answer.status == exchange.status, "\(story)")
            guard !exchange.answer.isEmpty else { continue }
            let new = try #require(answer.json, "\(story)")
            let old = names.renamed(try JSONValue(parsing: Array(exchange.answer.utf8)), like: new)
            #expect(new.says(old), "\(story), once \(exchange.answer)")
        }
    }
}

extension KeptRelease.Exchange {
    /// Takes the changelog's steps for a handover, and for the payment of a hold that has grown.
    fileprivate mutating func followChangelog() {
        let added = [
            #"{"user_id":"ben"}"#: #""keep_tickets":true"#,
            #"{"payment_token":"tok_visa","idempotency_key":"pay-3"}"#: #""expected_amount":10000"#,
        ]
        if let field = added[body] { body = "\(body.dropLast()),\(field)}" }
    }
}

/// Maps the ids and codes of the recording cluster to those of the replaying one.
private struct GeneratedNames {
    private var names: [String: String] = [:]

    func replaced(in text: String) -> String {
        text.replacing(/\w+/) { names[String($0.output)] ?? String($0.output) }
    }

    /// `old` with the values of `new` wherever a cluster chooses them. An id or a code must
    /// correspond to the same one in all answers.
    mutating func renamed(_ old: JSONValue, like new: JSONValue?) -> JSONValue {
        switch old {
        case .object(var members):
            // The provider may or may not have made a refund by the time of the next request.
            if [old, new].contains(where: Self.awaitsProvider) {
                members.removeAll { ["refund_owed", "open_refunds"].contains($0.key) }
            }
            return .object(members.map { .init($0.key, renamed($0.value, like: new?[$0.key])) })
        case .array(let elements):
            return .array(elements.enumerated().map { renamed($1, like: new?[$0]) })
        case .string(let text):
            guard let own = new?.text else { return old }
            if Self.isClockTime(text), Self.isClockTime(own) { return .string(own) }
            // An order's number is a part of its id.
            if [text, own].allSatisfy({ $0.wholeMatch(of: /[0-9A-Z]{4}-[0-9A-Z]{4}/) != nil }) {
                return .string(own)
            }
            if names[text] == nil, let form = Self.form(text), form == Self.form(own) {
                names[text] = own
            }
            return .string(replaced(in: text))
        case .integer, .number, .boolean, .null: return old
        }
    }

    private static func awaitsProvider(_ order: JSONValue?) -> Bool {
        order?["open_refunds"]?[0]?["waits_for"]?.text == "provider"
    }

    /// All times in the requests are in the year 2999.
    private static func isClockTime(_ text: String) -> Bool {
        WallTime(rfc3339: text.utf8) != nil && !text.hasPrefix("2999")
    }

    /// The prefix of an id, or an empty text for a ticket's code. Nil for other texts.
    private static func form(_ text: String) -> Substring? {
        if text.wholeMatch(of: /[0-9A-Z]{20}/) != nil { return "" }
        return text.wholeMatch(of: /([a-z_]+_)[0-9a-z]{16,}/)?.1
    }
}

extension TestCluster {
    /// The feature level of the nodes' program.
    func programLevel() throws -> Int {
        let version = try Program.run(["version"], of: program).output
        return try #require(version.firstMatch(of: /commands (\d+)/).flatMap { Int($0.1) })
    }

    /// A new cluster takes a moment to reach the level of its program.
    func awaitFeatureLevel(_ level: Int) throws {
        _ = try eventually("the feature level is \(level)") {
            let reached = try nodes.map {
                try ask(.get("/cluster/status"), of: $0)["feature_level"]?.integer ?? 0
            }
            return reached.allSatisfy { $0 >= level } ? true : nil
        }
    }
}
