import API
package import HTTPProtocol
package import HTTPConnections
import NodeCore
import PaymentProtocol
import Primitives
import SystemIO
import Telemetry

extension RequestHandler: HTTPService {
    package func screen(_ head: RequestHead, on connection: ConnectionID) -> Screening {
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
                bodyBytesMax: bodyBytesMax, alone: incoming.endpoint.mayHaveLargeResponse)
        case .refused(let response):
            return .reject(counted(response, of: head))
        }
    }

    package func respond(to request: IncomingRequest, at place: ResponsePlace) {
        guard let incoming = admitted[place.connection.slot].take() else {
            invariantFailure("INV-75: \(place) has a request that was not admitted")
        }
        take(incoming, request.body, from: .client(place), since: loop.now)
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

    /// This comes before a hold's token and body are read, so that a refusal costs little.
    func refusalUnderOverload(of head: RequestHead) -> HTTPResponse? {
        // Purchases may be waiting for a bank, so they are no sign of a queue.
        let requests = pending.count - pending.purchaseCount + loop.backlog.count
        guard gate.isClosed(requests: requests, at: loop.now), decoder.endpoint(of: head) == .hold
        else { return nil }
        metrics.holds[.unavailable].add()
        let response = decoder.problemResponse(
            Problem.tooManyHolds(for: head), of: head, random: { random.nextUInt128() })
        return counted(response, of: head)
    }

    func noteDelay(of endpoint: Endpoint, _ status: HTTPStatus, since start: MonotonicTime) {
        guard endpoint == .hold, status == .created || status == .conflict else { return }
        let delay = loop.now.milliseconds(since: start) + loop.backlog.wait
        gate.noteHoldAnswered(after: delay, at: loop.now)
    }
}
