import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// Turns the answer of the core (`NodeCore`) to one request into an HTTP response. This file
/// dispatches on the kind of answer. The files with the routes extend it with their own responses.
struct Rendering {
    let incoming: Incoming
    /// The time since this node last knew that its data was current. Nil if that isn't known.
    let staleness: Milliseconds?
    let shared: Shared
    var configuration: APIConfiguration { shared.configuration }

    /// A reference to the configuration, which is too large to copy for each response.
    final class Shared: Sendable {
        let configuration: APIConfiguration
        init(_ configuration: APIConfiguration) { self.configuration = configuration }
    }

    /// Returns the response for the answer, or `staleResponse` if the data is too old.
    func responseUnlessStale(_ answer: Answer) -> HTTPResponse {
        if case .unavailable = answer { return response(answer) }
        return staleResponse ?? response(answer)
    }

    /// 503 if a local read's answer has become too old since the core gave it. Otherwise nil.
    var staleResponse: HTTPResponse? {
        guard incoming.route.isRead, incoming.consistency == .local, let staleness,
            staleness > configuration.stalenessMax
        else { return nil }
        return response(.unavailable(.stale(staleness, max: configuration.stalenessMax)))
    }

    func response(_ answer: Answer) -> HTTPResponse {
        switch answer {
        case .outcome(let outcome): response(outcome)
        case .paymentPending(let order): pendingPayment(order)
        case .paymentAwaits(let order, let step): pendingPayment(order, step)
        case .tokenMissing: tokenMissing
        case .eventOrders(let page): eventOrders(page)
        case .changes(let page): changes(page)
        case .changesForgotten: changesGone
        // `ResponseRenderer` renders these, from its caches.
        case .events, .layout, .seatMap: unexpected(answer)
        case .feature: routeGroupResponse(answer)
        // The request handler never renders this. It asks the core again for the rest.
        case .unfinished: unexpected(answer)
        case .orders(let page): orders(page)
        case .status(let status): self.status(status)
        case .holds(let holds, let next): uncached(.holdList, (holds, next.map(HoldCursor.text)))
        case .unknownSeats(let positions, let list):
            incoming.problemResponse(incoming.unknownSeats(positions, list))
        case .notLeader(let hint): redirect(hint)
        case .transferFailed(let error): incoming.problemResponse(Problem(error))
        case .membershipChangeFailed(let error): incoming.problemResponse(Problem(error))
        case .unavailable(let unavailability): incoming.problemResponse(Problem(unavailability))
        case .outcomeUnknown:
            incoming.problemResponse(
                Problem(
                    .outcomeUnknown,
                    "The request may or may not have succeeded. Retry with the same key."))
        }
    }

    private func response(_ outcome: Outcome) -> HTTPResponse {
        // A payment provider repeats a webhook until it gets a success. So acknowledge it even if
        // the core has refused it, because a repetition would change nothing.
        if incoming.endpoint == .webhook { return incoming.webhookReceipt }
        switch outcome {
        case .done, .refundsDue: return done
        case .event(let event, let replay): return self.event(event, replay)
        case .blocked(let event, let revision, let orders):
            return incoming.json(.ok, .blockResult, (event, revision, orders))
        case .feature: return routeGroupResponse(.outcome(outcome))
        case .hold(let hold, let replay): return self.hold(hold, replay)
        case .released: return incoming.response(.noContent) { _ in }
        case .payment, .venue: unexpected(.outcome(outcome))
        case .order(let order, let replay): return self.order(order, replay)
        case .orders(let orders, let replay):
            var response = uncached(.bookedOrders, orders, isForSeller: true)
            if replay == .replayed { response.headers.add("Idempotent-Replayed", "true") }
            return response
        case .paidOut(let amount, _):
            return incoming.json(.ok, .paidOut, (incoming.parameter, amount))
        case .payout(let payout, _):
            return incoming.json(.ok, .payoutState, (incoming.parameter, payout))
        case .refused(let refusal):
            // A read's "not found" may be due to old data, so it gets `Holdfast-Staleness-Ms` like
            // any other read.
            var response = incoming.problemResponse(incoming.problem(refusal))
            addRevision(nil, to: &response.headers)
            return response
        }
    }

    /// The response for an outcome without data. A flush or a membership change is complete by now.
    /// A transfer of leadership, a snapshot or the resending of tickets has only begun.
    private var done: HTTPResponse {
        switch incoming.endpoint {
        case .transferLeadership: accepted("transferring", at: "/cluster/status")
        case .beginSnapshot: accepted("copying", at: "/metrics")
        case .resendTickets: incoming.json(.accepted, .resending, ())
        case .reportDispute: incoming.json(.ok, .disputeReceipt, incoming.parameter)
        default: incoming.response(.noContent) { _ in }
        }
    }

    /// - Parameter location: where to see its progress.
    private func accepted(_ status: String, at location: HTTPHeaderValue) -> HTTPResponse {
        incoming.json(.accepted, .progress, status) { $0.add("Location", location) }
    }

    /// 307 to the leader, with the same path and query. 503 if that can't help.
    private func redirect(_ hint: LeaderHint) -> HTTPResponse {
        let target = String(decoding: incoming.head.pathAndQuery, as: UTF8.self)
        // Payment providers don't follow redirects, and a redirect to this node would loop.
        guard incoming.endpoint != .webhook, hint.leader != configuration.node,
            let leader = configuration.member(hint.leader),
            let location = HTTPHeaderValue(leader.httpURL + target),
            let name = HTTPHeaderValue("\(hint.leader);term=\(hint.term.rawValue)")
        else { return incoming.problemResponse(Problem(.noLeader)) }
        return incoming.response(.temporaryRedirect) { headers in
            headers.add("Location", location)
            headers.add("Holdfast-Leader", name)
            headers.add("Cache-Control", "no-store")
        }
    }

    /// The response for an answer that only one `RouteGroup` knows.
    private func routeGroupResponse(_ answer: Answer) -> HTTPResponse {
        for group in RouteGroup.all {
            if let response = group.response(answer, self) { return response }
        }
        unexpected(answer)
    }

    /// An answer that no cache may keep.
    func uncached<Subject>(
        _ body: ResponseBody<Subject>, _ subject: Subject, revision: Revision? = nil,
        _ replay: Replay = .first, isForSeller: Bool? = nil
    ) -> HTTPResponse {
        incoming.json(.ok, body, subject, isForSeller: isForSeller) { headers in
            headers.add("Cache-Control", "no-store")
            addReplay(replay, to: &headers)
            addRevision(revision, to: &headers)
        }
    }

    /// Crashes, because the core must never give this kind of answer to this route.
    func unexpected(_ answer: Answer) -> Never {
        // Leaves out the answer itself, because anyone who reads a hold's id in a log could act on
        // the hold.
        let kind = Mirror(reflecting: answer).children.first?.label ?? "nothing"
        invariantFailure("INV-93: \(incoming.endpoint) is answered with \(kind)")
    }

    func addReplay(_ replay: Replay, to headers: inout HeaderBlock) {
        switch replay {
        case .first: break
        case .replayed: headers.add("Idempotent-Replayed", "true")
        }
    }
}

extension HeaderBlock {
    mutating func addLocation<Kind>(_ path: StaticString, _ id: ResourceID<Kind>) {
        add("Location", countMax: path.utf8CodeUnitCount + ResourceID<Kind>.textLength) {
            $0.put(path)
            $0.put(id)
        }
    }
}
