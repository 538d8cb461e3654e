import HTTPProtocol
import PaymentProtocol
import PaymentProviders
import Primitives
import Telemetry

/// Logs why the nodes' requests have failed: each reason once a minute, with a count.
final class ThrottledErrorLog {
    private let logger: Logger
    private var throttle = LogThrottle(intervalMax: .seconds(60))

    init(logger: Logger) { self.logger = logger }

    func record(_ problem: ProviderProblem, at now: MonotonicTime) {
        // A 404 is normal, because nodes look for payments that may never have been created.
        guard problem.status != .notFound else { return }
        count(problem.detail, at: now) { times in
            let fields: LogFields = [
                "reason": .string(problem.detail),
                "status": .integer(Int64(problem.status.rawValue)), "times": .integer(times),
            ]
            if problem.status == .badGateway {
                // This needs a person, because the key, the account or our request is wrong.
                logger.error("the provider rejects this program's calls", fields)
            } else {
                logger.warn("a request failed", fields)
            }
        }
    }

    /// Logs that the provider has rejected a request of ours. Another card, or another try, won't
    /// help.
    func record(_ rejection: ProviderRejection, at now: MonotonicTime) {
        count("\(rejection.code) \(rejection.parameter)", at: now) { times in
            logger.error(
                "the provider rejected a request",
                [
                    "code": .string(rejection.code), "parameter": .string(rejection.parameter),
                    "times": .integer(times),
                ])
        }
    }

    /// Logs that a refund waits for the shop's balance.
    func recordLowBalance(at now: MonotonicTime) {
        count("low balance", at: now) { times in
            logger.warn("refunds wait for your balance at the provider", ["times": .integer(times)])
        }
    }

    /// Logs that the provider has not answered a call.
    func recordNoResponse(_ reason: String, at now: MonotonicTime) {
        count(reason, at: now) { times in
            logger.warn(
                "the provider isn't responding",
                ["reason": .string(reason), "times": .integer(times)])
        }
    }

    /// Counts an occurrence of `text`. If a line is due, it calls `write` with the count.
    private func count(_ text: String, at now: MonotonicTime, _ write: (Int64) -> Void) {
        if let times = throttle.admit(text, at: now) { write(Int64(times)) }
    }
}
