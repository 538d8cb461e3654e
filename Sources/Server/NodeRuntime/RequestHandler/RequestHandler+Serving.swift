import API
package import HTTPConnections
package import HTTPProtocol
import NodeCore
import PaymentProtocol
import Primitives
import SystemIO
import Telemetry

/// The calls that the HTTP server makes for each request: first with its head, so that a request
/// can be refused before its body is read, and then with the whole request.
extension RequestHandler: HTTPService {
    package func validateHead(_ head: RequestHead, on connection: ConnectionID) -> HeadDecision {
        if let refusal = refusalUnderOverload(of: head) { return .reject(refusal) }
        switch admit(head) {
        case .admitted(let incoming, let bodyBytesMax):
            if let refusal = limiter?.refusal(
                of: incoming, from: server?.clientAddress(of: connection), at: loop.now)
            {
                return .reject(counted(refusal, of: head))
            }
            incoming.arrive(at: loop.now)
            while admitted.count <= connection.slot { admitted.append(nil) }
            admitted[connection.slot] = incoming
            return .accept(
                bodyBytesMax: bodyBytesMax, isExclusive: incoming.endpoint.mayHaveLargeResponse)
        case .refused(let response):
            return .reject(counted(response, of: head))
        }
    }

    package func respond(to request: IncomingRequest, at slot: ResponseSlot) {
        guard let incoming = admitted[slot.connection.slot].take() else {
            invariantFailure("INV-75: \(slot) has a request that was not admitted")
        }
        take(incoming, request.body, from: .client(slot), since: loop.now)
    }

    package func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse {
        let answer =
            switch error {
            case .malformed(let error):
                decoder.problemResponse(error, of: head, random: { random.nextUInt128() })
            case .noSpace:
                decoder.problemResponse(
                    Problem(Unavailability.overloaded), of: head, random: { random.nextUInt128() })
            case .tooSlow:
                decoder.problemResponse(
                    Problem(.requestTimeout, "The request took too long to arrive."), of: head,
                    random: { random.nextUInt128() })
            }
        return counted(answer, of: head, waited: error == .tooSlow ? requestTimeout : .zero)
    }
}

extension RequestHandler {
    func learn(_ form: PaymentForm) { pages.paymentForm = form }

    /// Returns the refusal if the request is for a new hold, and the `HoldGate` is closed. This
    /// comes before the hold's token and body are read, so that a refusal costs little.
    func refusalUnderOverload(of head: RequestHead) -> HTTPResponse? {
        // Count the requests in this handler, and those that still wait in their sockets. Purchases
        // don't count, because they may be waiting for a bank and not in a queue.
        let requests = pending.count - pending.purchaseCount + loop.backlog.count
        guard gate.isClosed(requests: requests, at: loop.now), decoder.endpoint(of: head) == .hold
        else { return nil }
        metrics.holds[.unavailable].add()
        let response = decoder.problemResponse(
            Problem.tooManyHolds(for: head), of: head, random: { random.nextUInt128() })
        return counted(response, of: head)
    }

    /// Tells the `HoldGate` how long a hold has taken, including its wait in the socket.
    func recordDelay(of endpoint: Endpoint, _ status: HTTPStatus, since start: MonotonicTime) {
        guard endpoint == .hold, status == .created || status == .conflict else { return }
        let delay = loop.now.milliseconds(since: start) + loop.backlog.wait
        gate.recordHoldAnswered(after: delay, at: loop.now)
    }
}

/// Refuses new holds while they would slow down the purchases of buyers who already have seats.
///
/// A limit on a queue's length can't do this, because it depends on the machine how long that queue
/// takes, and because most requests wait in their sockets. So the gate watches delays, as CoDel
/// does (RFC 8289): a burst is harmless, but a delay that lasts means that too much is let in.
///
/// It watches only the delays of holds. They pass through the same queues as purchases, but never
/// wait for a bank, and refusing holds wouldn't make a bank any faster.
struct HoldGate {
    /// A hold is late after this time. A purchase waits up to three times as long as a hold, and
    /// should take less than 2 s.
    private static let delayMax = Milliseconds(250)
    /// With fewer requests in flight, a delay comes from a slow disk, not from a queue.
    private static let requestsMin = 128
    /// The gate closes once all holds have been late for this long.
    private static let toleratedSpan = Milliseconds(100)

    /// The times of the first and last answer in the current run of late answers.
    private var lateAnswers: (first: MonotonicTime, last: MonotonicTime)?
    /// Five seconds after the latest purchase. From then on the gate stays open, because there are
    /// no purchases to protect.
    private var hasBuyersUntil = MonotonicTime.zero

    mutating func recordPurchase(at now: MonotonicTime) { hasBuyersUntil = now + .seconds(5) }

    mutating func recordHoldAnswered(after delay: Milliseconds, at now: MonotonicTime) {
        guard delay > Self.delayMax else {
            lateAnswers = nil
            return
        }
        // A long pause without any answer begins a new run.
        let runStart = lateAnswers.flatMap { run in
            now < run.last + Self.delayMax + Self.delayMax ? run.first : nil
        }
        lateAnswers = (runStart ?? now, now)
    }

    func isClosed(requests: Int, at now: MonotonicTime) -> Bool {
        guard let late = lateAnswers, now < hasBuyersUntil, requests >= Self.requestsMin else {
            return false
        }
        // Holds have been late for long enough, and the latest of them was answered just now.
        return late.last >= late.first + Self.toleratedSpan && now < late.last + Self.delayMax
    }
}
