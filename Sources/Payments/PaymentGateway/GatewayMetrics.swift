import HTTPProtocol
import PaymentProviders
import Primitives
import Telemetry

/// The metrics that `holdfast-payments` serves at `GET /metrics`.
struct GatewayMetrics {
    let refusedConversations: Counter
    let waitingCalls: Gauge
    let callsInFlight: Gauge
    let notices: Labeled<NoticeOutcome, Counter>
    let webhooks: Labeled<WebhookOutcome, Counter>
    /// One counter for each pair of operation and outcome: all outcomes of the first operation,
    /// then all of the second, and so on.
    private let calls: [Counter]
    private let durations: Histogram
    private let registry: MetricsRegistry

    init() {
        var registry = MetricsRegistry()
        let labels = OutgoingCall.Operation.allCases.flatMap { operation in
            CallOutcome.allCases.map { outcome in
                [
                    MetricLabelPair("operation", operation.text),
                    MetricLabelPair("outcome", outcome.text),
                ]
            }
        }
        calls = registry.counters(
            "provider_calls_total", "Calls to the payment provider, including retries.",
            labels: labels)
        durations = registry.histogram(
            "provider_call_seconds", "Time from a call to its response, or to giving up.")
        waitingCalls = registry.gauge(
            "provider_calls_waiting", "Calls waiting until the provider's limits allow them.")
        callsInFlight = registry.gauge(
            "provider_calls_under_way", "Calls in progress at the provider.")
        refusedConversations = registry.counter(
            "provider_refused_requests_total",
            "Requests rejected because too many calls were waiting.")
        notices = registry.counters(
            "provider_notices_total", "Notices sent to the nodes.", by: NoticeOutcome.self)
        webhooks = registry.counters(
            "provider_webhooks_total", "Webhooks received from the provider.",
            by: WebhookOutcome.self)
        self.registry = registry
    }

    func count(
        _ operation: OutgoingCall.Operation, _ response: WebResponse?, from begin: MonotonicTime,
        to end: MonotonicTime
    ) {
        let outcome = CallOutcome(response)
        calls[operation.rawValue * CallOutcome.allCases.count + outcome.rawValue].add()
        durations.observe(nanoseconds: end.nanoseconds - min(begin.nanoseconds, end.nanoseconds))
    }

    var response: HTTPResponse {
        var headers = HeaderBlock()
        headers.add("Content-Type") { $0 += MetricsRegistry.contentType.utf8 }
        return HTTPResponse(.ok, headers: headers, body: registry.prometheusText())
    }
}

extension OutgoingCall.Operation: MetricLabel {
    package static var name: String { "operation" }
}

/// How a provider answered a call.
private enum CallOutcome: Int, MetricLabel {
    case success
    /// 4xx. Most of these are declines by the buyer's bank.
    case refused
    case tooManyRequests
    case failed
    case noAnswer

    static var name: String { "outcome" }

    init(_ response: WebResponse?) {
        switch response?.status {
        case nil: self = .noAnswer
        case 429?: self = .tooManyRequests
        case (200...299)?: self = .success
        case (400...499)?: self = .refused
        case _?: self = .failed
        }
    }
}

/// The result of sending a notice, which is this program's own webhook to the nodes.
enum NoticeOutcome: Int, MetricLabel {
    /// A node accepted the notice.
    case taken
    /// No node accepted the notice, so the nodes will find out by polling.
    case untaken

    static var name: String { "outcome" }
}

/// The result of handling a provider's webhook.
enum WebhookOutcome: Int, MetricLabel {
    /// A node accepted the notice about it.
    case told
    /// A node already has the payment's result.
    case known
    case irrelevant
    /// The signature is wrong or too old.
    case forged
    /// Answered with 503, so that the provider sends it again.
    case postponed

    static var name: String { "outcome" }
}
