import HTTPConnections
import HTTPProtocol
import PaymentProviders
import Primitives
import SystemIO

/// Makes calls to a provider, or to a proxy in front of it.
final class ProviderLink {
    private let base: String
    private let host: HTTPHost
    private let client: HTTPClient
    private let timeout: Milliseconds
    private var answers: [ProviderAnswer] = []

    /// The largest answer. A list of a hundred payments has a few hundred KiB.
    private static let answerBytesMax = 16 << 20

    /// - Parameters:
    ///   - base: the provider's URL, without a slash at its end.
    ///   - callsMax: the most calls in progress at once.
    init(loop: EventLoop, base: String, callsMax: Int, timeout: Milliseconds) {
        guard let url = HTTPURL(base) else { invariantFailure("INV-65: \(base) is not a URL") }
        self.base = base
        self.timeout = timeout
        host = url.authority
        client = HTTPClient(
            loop: loop, server: ServerURL(base) ?? ServerURL(tunnellingTo: url),
            connectionsMax: callsMax, waitingMax: callsMax,
            limits: .foreign(bodyBytesMax: Self.answerBytesMax))
    }

    /// Makes the call. A later `takeAnswers` returns its answer.
    func send(_ request: WebRequest, as call: UInt64) {
        guard let method = HTTPMethod.allCases.first(where: { "\($0.name)" == request.method }),
            let target = HTTPURL(base + request.target)?.target
        else { invariantFailure("INV-65: \(request.target) is not a valid target") }
        var headers = HeaderBlock()
        for field in request.headers.fields { _ = headers.add(received: field.name, field.value) }
        // Web application firewalls commonly reject requests without these headers.
        headers.add("User-Agent", fixed: "holdfast-payments")
        if request.headers["accept"] == nil { headers.add("Accept", fixed: "*/*") }
        let sent = HTTPRequest(method, target, host: host, headers: headers, body: request.body)
        client.send(sent, timeout: timeout) { [weak self] result in
            self?.answers.append(ProviderAnswer(call, result))
        }
    }

    /// Removes and returns the answers that have arrived. Call this after each iteration of the
    /// loop.
    func takeAnswers() -> [ProviderAnswer] {
        defer { answers.removeAll(keepingCapacity: true) }
        return answers
    }
}

/// The result of a call.
struct ProviderAnswer {
    let call: UInt64
    let response: WebResponse?
    /// Why there is no response.
    var failure = ""

    fileprivate init(_ call: UInt64, _ result: Result<ClientResponse, HTTPClientError>) {
        self.call = call
        switch result {
        case .success(let answer):
            let headers = WebHeaders(answer.head.fields)
            response = WebResponse(Int(answer.status), headers: headers, body: answer.body)
        case .failure(let error):
            response = nil
            failure = error.reason
        }
    }
}
