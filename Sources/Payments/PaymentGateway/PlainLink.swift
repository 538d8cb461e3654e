import HTTPConnections
import HTTPProtocol
import PaymentPrograms
import PaymentProviders
import Primitives
import SystemIO

/// Calls without TLS, to a local proxy that adds it, or to a stand-in. They take a tenth of the
/// time of calls over TLS here.
final class PlainLink: ProviderLink {
    private let base: String
    private let host: HTTPHost
    private let client: HTTPClient
    private let timeout: Milliseconds
    private var answers: [ProviderAnswer] = []

    /// - Parameters:
    ///   - url: the provider's URL, parsed from `base`, which has no trailing slash.
    ///   - callsMax: the limit on concurrent calls.
    init(
        loop: EventLoop, base: String, url: WebhookURL, callsMax: Int, timeout: Milliseconds
    ) {
        self.base = base
        self.timeout = timeout
        host = url.host
        client = HTTPClient(
            loop: loop, addresses: url.addresses, connectionsMax: callsMax, waitingMax: callsMax,
            limits: HTTPLimits(bodyBytesMax: answerBytesMax))
    }

    func send(_ request: WebRequest, as call: UInt64) {
        guard let method = HTTPMethod.allCases.first(where: { "\($0.name)" == request.method }),
            let target = HTTPURL(base + request.target)?.target
        else { invariantFailure("INV-65: \(request.target) is not a valid target") }
        var headers = HeaderBlock()
        for field in request.headers.fields { _ = headers.add(received: field.name, field.value) }
        let sent = HTTPRequest(method, target, host: host, headers: headers, body: request.body)
        client.send(sent, timeout: timeout) { [weak self] result in
            self?.answers.append(ProviderAnswer(call, result))
        }
    }

    func takeAnswers() -> [ProviderAnswer] {
        defer { answers.removeAll(keepingCapacity: true) }
        return answers
    }
}

extension ProviderAnswer {
    fileprivate init(_ call: UInt64, _ result: Result<ClientResponse, HTTPClientError>) {
        self.call = call
        switch result {
        case .success(let answer):
            var headers = WebHeaders()
            for (name, value) in answer.head.fields.all {
                headers[String(decoding: name, as: UTF8.self)] = String(
                    decoding: value, as: UTF8.self)
            }
            response = WebResponse(Int(answer.status), headers: headers, body: answer.body)
        case .failure(let error):
            response = nil
            failure =
                switch error {
                case .notSent(let reason), .unanswered(let reason): reason
                case .timedOut: "no answer in time"
                }
        }
    }
}
