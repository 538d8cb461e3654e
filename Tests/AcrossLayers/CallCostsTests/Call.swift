import API
import Fuzzing
import HTTPProtocol

/// A request that is as expensive as its endpoint allows.
struct Call {
    let endpoint: Endpoint
    /// Describes what makes the request expensive.
    let name: String
    private let target: (_ repetition: Int) -> String
    private let body: String
    private let headers: [String]

    /// The limit for an ordinary request, which the node's own thread handles.
    static let bodyBytesMax = 64 * 1_024 - 1

    /// - Parameters:
    ///   - target: the path with its query, at each repetition.
    ///   - body: a text in which `@` stands for the number of the repetition, from 1.
    init(
        _ endpoint: Endpoint, _ name: String, _ target: @escaping (Int) -> String,
        _ body: String = "", headers: [String] = []
    ) {
        self.endpoint = endpoint
        self.name = name
        self.target = target
        self.body = body
        self.headers = headers
    }

    init(
        _ endpoint: Endpoint, _ name: String, _ target: String, _ body: String = "",
        headers: [String] = []
    ) {
        self.init(endpoint, name, { _ in target }, body, headers: headers)
    }

    /// The request's bytes.
    func request(_ repetition: Int) -> [UInt8] {
        let text = body.split(separator: "@", omittingEmptySubsequences: false)
            .joined(separator: "\(repetition)")
        let body = Array(text.utf8)
        var head = "\(endpoint.method.name) \(target(repetition)) HTTP/1.1\r\nHost: a\r\n"
        for header in headers { head += header + "\r\n" }
        head += "Authorization: Bearer \(NodeStage.key)\r\n"
        if [.createVenue, .createEvent, .bookOrders].contains(endpoint) {
            head += "Idempotency-Key: \(name) \(repetition)\r\n"
        }
        if endpoint == .webhook { head += Self.signature(of: body) }
        if !body.isEmpty { head += "Content-Type: application/json\r\n" }
        head += "Content-Length: \(body.count)\r\nConnection: close\r\n\r\n"
        return Array(head.utf8) + body
    }

    /// The provider's signature, and as many others as a header may have.
    private static func signature(of body: [UInt8]) -> String {
        let others = String(repeating: ",v1=" + String(repeating: "0", count: 64), count: 200)
        return
            "Stripe-Signature: \(NodeStage.signature(of: body, at: NodeStage.start))\(others)\r\n"
    }

    /// Repeats an item between two texts, as often as it fits into a body.
    static func repeated(
        _ before: String, _ after: String, separator: String = ",",
        bytesMax: Int = Call.bodyBytesMax, countMax: Int = .max, _ item: (Int) -> String
    ) -> String {
        var text = before
        var space = bytesMax - before.utf8.count - after.utf8.count
        for number in 0..<countMax {
            let next = (number > 0 ? separator : "") + item(number)
            space -= next.utf8.count
            guard space >= 0 else { break }
            text += next
        }
        return text + after
    }
}
