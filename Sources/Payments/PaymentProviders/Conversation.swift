import HTTPProtocol
package import PaymentProtocol
package import Primitives

/// The series of calls to a provider that one request or webhook needs, as a state machine without
/// I/O.
///
/// It asks for one call at a time, takes each answer, and ends with a `Finding`. For example, a
/// refund at Stripe asks for `GET /v1/refunds`, finds none in the answer, asks for `POST
/// /v1/refunds`, and ends with the new refund.
///
/// It keeps no state for the next conversation, so any instance of the program can continue where
/// another stopped.
package protocol Conversation: Sendable {
    /// The first step. Called once, before anything else.
    mutating func begin() -> ConversationStep
    /// The step that follows the answer to the last call.
    /// - Parameter response: nil if none arrived, in which case the provider may or may not have
    ///   acted.
    mutating func takeResponse(_ response: WebResponse?) -> ConversationStep
    /// Why the provider rejected our request (as opposed to the buyer's card). A person has to
    /// correct something. Read it at the end.
    var rejection: ProviderRejection? { get }
    /// For a conversation about a provider's event, the payment that the event concerns. Nil for
    /// refunds and disputes.
    var eventHint: PaymentEventHint? { get }
}

extension Conversation {
    package var rejection: ProviderRejection? { nil }
    package var eventHint: PaymentEventHint? { nil }
}

/// What a provider's event says about a payment, before any lookup.
package struct PaymentEventHint: Sendable {
    /// The provider's id of the payment.
    package let reference: String
    /// Whether this event may be the one that reports the payment's success. False if a success
    /// would have an event of its own.
    package let mayBeSuccess: Bool
}

/// The provider's error code for a mistake of ours, and the parameter. It omits the message, which
/// may contain part of the API key.
package struct ProviderRejection: Hashable, Sendable {
    package var code: String
    /// Empty if the provider names none.
    package var parameter: String
    package init(code: String, parameter: String = "") {
        self.code = code
        self.parameter = parameter
    }
}

/// A conversation's next step.
package enum ConversationStep: Hashable, Sendable {
    case call(OutgoingCall)
    case end(Finding)
}

/// A conversation's result: the current state of a payment, refund or dispute, or an error.
package enum Finding: Hashable, Sendable {
    case payment(ProviderPayment)
    case refund(ProviderRefund)
    case dispute(ProviderDispute)
    case problem(ProviderProblem)

    /// The event to send to the nodes. Nil for a problem, a pending refund, and objects that aren't
    /// ours, whose id is empty.
    package var event: PaymentEvent? {
        switch self {
        case .payment(let payment): payment.id.isEmpty ? nil : .payment(payment)
        case .refund(let refund):
            refund.id.isEmpty || refund.status == .pending
                ? nil : .refund(refund, of: "", currency: "")
        case .dispute(let dispute): dispute.payment.isEmpty ? nil : .dispute(dispute)
        case .problem: nil
        }
    }
}

/// A call to a provider.
package struct OutgoingCall: Hashable, Sendable {
    package var operation: Operation
    package var request: WebRequest
    /// Whether it is safe to retry after a lost answer, because it only reads or has an idempotency
    /// key.
    package var isRepeatable: Bool

    package init(_ operation: Operation, _ request: WebRequest, isRepeatable: Bool) {
        self.operation = operation
        self.request = request
        self.isRepeatable = isRepeatable
    }

    /// The kind of a call. Providers limit each operation separately (docs.stripe.com/rate-limits).
    package enum Operation: Int, CaseIterable, Hashable, Sendable {
        case createPayment
        case fetchPayment
        case listPayments
        case searchPayments
        case createMethod
        case confirmPayment
        case cancelPayment
        /// Lists the buyer's attempts to pay an order at Razorpay.
        case listTries
        case createRefund
        case fetchRefund
        case listRefunds
        case listEvents
        case fetchDispute
        /// Reads the form's token, for the address that a receipt goes to.
        case fetchToken
        /// Fetches the form's script, which only a stand-in (a test double of a provider) serves.
        case fetchForm

        /// The priority among waiting calls: payments before refunds, money before lookups, and
        /// begun work before new work.
        package var urgency: CallUrgency {
            switch self {
            case .createMethod, .confirmPayment, .cancelPayment: .begunPayment
            case .createPayment: .newPayment
            case .createRefund: .refund
            case .fetchPayment, .listPayments, .searchPayments, .listTries, .fetchRefund,
                .listRefunds, .listEvents, .fetchDispute, .fetchToken, .fetchForm:
                .lookup
            }
        }
    }
}

/// The order in which waiting calls are made.
package enum CallUrgency: Int, Comparable, Sendable {
    case begunPayment
    case newPayment
    case lookup
    case refund

    /// The more urgent value is the smaller one.
    package static func < (a: CallUrgency, b: CallUrgency) -> Bool { a.rawValue < b.rawValue }
}

/// The interpretation of a webhook.
package enum WebhookVerdict: Sendable {
    /// It isn't from the provider, or is too old.
    case forged
    /// It is genuine, but of no interest to nodes.
    case irrelevant
    /// It concerns an object whose current state this conversation fetches. The webhook itself may
    /// be late, or overtaken by others.
    case relevant(any Conversation)
}

/// Translates between Holdfast's payment protocol and one provider's API. It does no I/O: it only
/// builds calls and reads their answers.
package protocol ProviderAdapter: Sendable {
    /// Returns the conversation that carries out a node's request.
    /// - Parameters:
    ///   - key: the request's `Idempotency-Key`, or empty if it has none.
    ///   - now: decides whether the provider still remembers the creation's idempotency key.
    func conversation(
        for request: PaymentRequest, key: String, at now: WallTime
    ) -> any Conversation
    /// Checks the signature and reads the webhook.
    func read(webhook body: [UInt8], _ headers: WebHeaders, at now: WallTime) -> WebhookVerdict
    /// Whether the call should be retried unchanged, after a pause.
    func shouldRepeat(_ call: OutgoingCall, after response: WebResponse?) -> Bool
    /// The provider's limits per second: for one operation, and for all together.
    var operationsPerSecond: Int { get }
    var callsPerSecond: Int { get }
    /// Whether a cancel may be sent during a confirm, because the provider lets only one of them
    /// win.
    var canCancelDuringConfirm: Bool { get }
    /// The provider's own address, without a trailing slash.
    var url: String { get }
    /// The details that a page needs to show the provider's own form.
    /// - Parameter standIn: the address of a stand-in, which serves the form's script itself.
    func form(from standIn: String?) -> PaymentForm
    /// Requests the form's script from the API's address. Only a stand-in serves it there.
    var formCall: OutgoingCall { get }
    /// Fetches what the buyer typed into the form, to get the address for a receipt. Nil if there
    /// is nothing to fetch.
    func receiptCall(for terms: PaymentTerms) -> OutgoingCall?
    /// Reads the answer to `receiptCall`.
    func receiptAddress(in response: WebResponse) -> String?
    /// How far back a review looks. A review is a poll for events whose webhooks were missed.
    var reviewSpan: Milliseconds { get }
    /// The longest pause between two reviews while nobody pays.
    var reviewPauseMax: Milliseconds { get }
    /// Asks for recent events that webhooks may have missed.
    /// - Parameter page: the cursor of `ReviewPage`, or nil for the first page.
    func reviewCall(since: WallTime, at now: WallTime, page: String?) -> OutgoingCall
    /// Reads the answer to `reviewCall`. Returns nil if it isn't a valid page.
    func reviewPage(_ response: WebResponse, page: String?, at now: WallTime) -> ReviewPage?
    /// Whether the API key is known to move no real money.
    var hasTestKey: Bool { get }
    /// Tries the calls that the shop or `--rehearse` will need, without moving money.
    /// - Returns: what the account's owner has to change, if anything.
    func accountProblem(
        isRehearsal: Bool, calling send: (OutgoingCall) throws -> WebResponse
    ) throws -> String?
    /// The test cases for `--rehearse`: every flow that a test account can run without a browser.
    var testCases: [ProviderTestCase] { get }
}

/// One page of recent events.
package struct ReviewPage: Sendable {
    /// An event, with the provider's stable id for it.
    package struct Item: Sendable {
        package let id: String
        package let conversation: any Conversation
    }

    /// In the provider's order.
    package var items: [Item]
    /// Where the next page begins, or nil after the last one.
    package var next: String?
}

extension ProviderAdapter {
    package func receiptCall(for _: PaymentTerms) -> OutgoingCall? { nil }
    package func receiptAddress(in _: WebResponse) -> String? { nil }
}

extension PaymentForm {
    /// A form whose script and frames all come from one address.
    init(members: [JSONValue.Member], script: String, at standIn: String) {
        // Keep the scheme and the host, such as `http://127.0.0.1:8901`, and drop any path.
        let origin = standIn.split(separator: "/", maxSplits: 3, omittingEmptySubsequences: false)
            .prefix(3).joined(separator: "/")
        self.init(
            members: members + [JSONValue.Member("script", .string(standIn + script))],
            sources: ["script-src", "frame-src", "connect-src"].map { Source($0, [origin]) })
    }
}

/// A conversation that is over before its first call.
struct FinishedConversation: Conversation {
    let finding: Finding

    var eventHint: PaymentEventHint? {
        guard case .payment(let payment) = finding else { return nil }
        return PaymentEventHint(
            reference: payment.reference, mayBeSuccess: payment.status == .succeeded)
    }

    func begin() -> ConversationStep { .end(finding) }
    func takeResponse(_: WebResponse?) -> ConversationStep { .end(finding) }
}

extension ConversationStep {
    static func problem(_ status: ProblemMeaning, _ detail: String) -> Self {
        .end(.problem(ProviderProblem(status.http, detail)))
    }
}

/// The payment protocol's error statuses, named by what they mean for a node.
enum ProblemMeaning {
    /// The provider will never make this payment, because the request is wrong.
    case refused
    /// The provider hasn't made this payment and never will, but may make an identical new one.
    case notMade
    /// The provider has no such payment.
    case absent
    /// Nothing was done. Retry soon.
    case busy
    /// The outcome isn't known yet. Look it up.
    case unknown
    /// The provider rejects our API key or our request, so a person has to investigate.
    case misconfigured
    /// The shop's balance at the provider is less than the refund.
    case balanceTooLow

    var http: HTTPStatus {
        switch self {
        case .refused: .unprocessableContent
        case .absent: .notFound
        case .busy: .tooManyRequests
        case .unknown: .serviceUnavailable
        case .misconfigured: .badGateway
        case .notMade, .balanceTooLow: .paymentRequired
        }
    }
}
