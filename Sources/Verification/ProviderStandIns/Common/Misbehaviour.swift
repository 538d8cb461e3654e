import Primitives

/// A fault that a stand-in (a test double of a payment provider) can inject into a request.
package enum Fault: Hashable, Sendable {
    /// The request never arrives.
    case requestLost
    /// The provider processes the request, but the response is lost.
    case answerLost
    /// The provider processes the request, but a proxy answers 504.
    case gatewayTimeout
    /// The provider rejects the request without reading it.
    case refused(Refusal)
    /// The provider fails internally.
    case failed(Failure)

    package enum Refusal: String, Hashable, Sendable, CaseIterable {
        /// 429.
        case tooManyRequests = "too_many_requests"
        /// 409.
        case conflict
    }

    package enum Failure: String, Hashable, Sendable, CaseIterable {
        /// 500, and the request had no effect.
        case beforeEffect = "before_effect"
        /// 500, although the request took effect.
        case afterEffect = "after_effect"
        /// The request takes effect, but the client times out. Its idempotency key stays in use for
        /// a few seconds.
        case stillInFlight = "still_under_way"
    }

    package static var all: [Fault] {
        [.requestLost, .answerLost, .gatewayTimeout] + Refusal.allCases.map(Fault.refused)
            + Failure.allCases.map(Fault.failed)
    }

    /// The fault's name in serialized form.
    var name: String {
        switch self {
        case .requestLost: "request_lost"
        case .answerLost: "answer_lost"
        case .gatewayTimeout: "gateway_timeout"
        case .refused(let refusal): refusal.rawValue
        case .failed(let failure): failure.rawValue
        }
    }

    init?(name: String) {
        guard let fault = Self.all.first(where: { $0.name == name }) else { return nil }
        self = fault
    }
}

/// Decides which faults occur: those in a list, those drawn from a seed, or none.
package struct Misbehaviour: Hashable, Sendable {
    /// The faults of the shop's next requests, in order. Nil means no fault.
    package var nextFaults: [Fault?] = []
    private var seed: UInt64?
    /// How many random decisions have been made.
    private var drawn: UInt64 = 0
    /// Whether the webhook of some event was never sent.
    package private(set) var hasLostWebhook = false

    /// One in this many requests has a fault.
    private static let requestsPerFault: UInt64 = 10
    private static let webhooksPerRepetition: UInt64 = 8
    private static let webhooksPerDelay: UInt64 = 4
    private static let webhooksPerLoss: UInt64 = 32
    /// A short delay changes the order of events, and a long one outlasts a hold.
    private static let delaysMaxMilliseconds: [UInt64] = [20_000, 3_600_000]

    /// Nothing goes wrong.
    package static let none = Misbehaviour()

    private init() {}

    /// Injects these faults, then no more.
    package init(_ faults: Fault?...) { nextFaults = faults }

    /// One request in ten has a fault, and webhooks arrive twice, late, out of order or never.
    package init(seed: UInt64) { self.seed = seed }

    mutating func nextFault() -> Fault? {
        if !nextFaults.isEmpty { return nextFaults.removeFirst() }
        guard var random = draw(), random.next(below: Self.requestsPerFault) == 0 else {
            return nil
        }
        return Fault.all[random.next(in: 0...Fault.all.count - 1)]
    }

    /// The delay between an event and its webhook, one for each copy that is sent.
    mutating func nextDelays() -> [Milliseconds] {
        guard var random = draw() else { return [.zero] }
        if random.next(below: Self.webhooksPerLoss) == 0 {
            hasLostWebhook = true
            return []
        }
        let count = random.next(below: Self.webhooksPerRepetition) == 0 ? 2 : 1
        return (0..<count).map { _ in
            let isLate = random.next(below: Self.webhooksPerDelay) == 0
            let delayMax = Self.delaysMaxMilliseconds[random.next(in: 0...1)]
            return Milliseconds(isLate ? Int64(random.next(below: delayMax)) : 0)
        }
    }

    /// A random number generator for the next decision, or nil without a seed. Each decision gets
    /// its own, so it doesn't depend on how many numbers the others drew.
    private mutating func draw() -> PRNG? {
        guard let seed else { return nil }
        drawn += 1
        return PRNG(seed: mix64(seed) &+ drawn)
    }
}
