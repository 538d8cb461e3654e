package import HTTPProtocol
import Inventory
package import NodeCore
package import Primitives
package import Wire

// The second step of handling a request: once its body has arrived, its route decodes it into a
// `Decision`. That is usually an operation for the core (`NodeCore`), which owns the state.

/// The next step for a request whose body has arrived.
package enum Decision: Sendable {
    /// Pass it to the core, and the core's answer to a `ResponseRenderer`.
    case submit(Operation)
    case respond(HTTPResponse)
    /// Collect the metrics and answer with `Incoming.metrics(_:)` or `Incoming.lastDay(_:)`.
    case metrics
    /// Answer with the `APIDescription`.
    case description
    /// Answer with the `WebPages`.
    case page
    /// Post a report to the `HealthBoard`, or else answer with `Incoming.health(_:at:)`.
    case health(HealthReport?)
    /// End the process, as a crash would.
    case kill
    /// Set the clock of `holdfast dev` forward.
    case advanceClock(Milliseconds)
    /// Make a backup and answer with `Incoming.backup(_:of:)`, or else read a page of the log and
    /// answer with `Incoming.log(_:)`.
    case backup(LogQuery?)
}

/// An admitted request whose body has arrived. Its route turns it into an operation.
struct Request {
    var incoming: Incoming
    let bytes: [UInt8]
    /// This machine's clock, for signatures.
    let now: WallTime
    let decoder: RequestDecoder
    var configuration: APIConfiguration { decoder.configuration }

    /// The id in the path. If it is malformed, this throws 404.
    func id<Kind>(_ missing: Missing) throws(Problem) -> ResourceID<Kind> {
        try incoming.id(missing)
    }

    /// Reads and checks the JSON body.
    /// - Parameter empty: the body before any field is read.
    func body<Body: RequestBody>(_ empty: consuming Body) throws(Problem) -> Body {
        var body = consume empty
        var reader = BodyReader(bytes)
        reader.hasBuyer = incoming.buyer != nil
        let route = incoming.route
        if route.method == .patch || route.method == .put { reader.changing = route }
        try body.read(with: &reader)
        return consume body
    }

    func query() throws(Problem) -> QueryParameters { try QueryParameters.of(incoming) }

    /// Submits a read, with the consistency that the client asks for.
    /// - Parameters:
    ///   - query: the request's query, if the route has already parsed it.
    ///   - consistency: the default, if the query has no `consistency`.
    mutating func read(
        _ operation: ReadOperation, _ query: QueryParameters? = nil,
        byDefault consistency: Consistency = .local
    ) throws(Problem) -> Decision {
        let query = if let query { query } else { try self.query() }
        incoming.consistency = try query.consistency(default: consistency)
        return .submit(.read(operation, incoming.consistency))
    }
}

extension Decision {
    static func write(_ operation: WriteOperation) -> Decision { .submit(.write(operation)) }
}

extension RequestDecoder {
    /// Decodes an admitted request. Requests that are wrong in any state are answered here. The
    /// core gets the others.
    /// - Parameters:
    ///   - now: this machine's clock, for signatures.
    ///   - random: 128 bits that nobody can guess, different in each call.
    package func decode(
        _ incoming: inout Incoming, body: [UInt8], at now: WallTime, random: () -> UInt128
    ) -> Decision {
        // The request's API key may be too new for this node. Submit a read that only waits until
        // the node has caught up with the leader. The request is then admitted again.
        if incoming.hasUnconfirmedKey {
            return .submit(.read(.feature(.keys(.catchUp)), .linearizable))
        }
        let route = incoming.route
        var request = Request(incoming: incoming, bytes: body, now: now, decoder: self)
        do {
            if incoming.head.hasQuery, request.isStrict { try request.requireKnownParameters() }
            if !route.takesBody, !body.isEmpty, request.isStrict { try request.requireNoBody() }
            let decision = try route.decide(&request, random)
            incoming = request.incoming
            return decision
        } catch let error where error.code == .malformedRequest && route.request != nil {
            return .respond(incoming.problemResponse(error.withErrorPosition(in: body)))
        } catch {
            return .respond(request.incoming.problemResponse(error))
        }
    }
}
