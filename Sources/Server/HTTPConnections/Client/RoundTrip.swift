package import HTTPProtocol
package import Primitives

/// One request of an `HTTPClient`, with its deadline and its completion handler.
final class RoundTrip {
    let request: HTTPRequest
    /// Applies to the wait for a free connection, and again to the response.
    let timeout: Milliseconds
    var deadline: MonotonicTime
    let stream: BodyStream?
    let completion: (Result<ClientResponse, HTTPClientError>) -> Void

    init(
        request: HTTPRequest, timeout: Milliseconds, deadline: MonotonicTime, stream: BodyStream?,
        completion: @escaping (Result<ClientResponse, HTTPClientError>) -> Void
    ) {
        self.request = request
        self.timeout = timeout
        self.deadline = deadline
        self.stream = stream
        self.completion = completion
    }

    func fail(_ error: HTTPClientError) { completion(.failure(error)) }
}

/// Receives the body of a 200 in pieces, for bodies that are too large for memory.
package struct BodyStream {
    /// How long the server may stay silent.
    let silenceMax: Milliseconds
    let onPiece: (ResponseHead, [UInt8]) -> Void

    /// - Parameter onPiece: called with each piece as it arrives. Nothing is received while it
    ///   runs.
    package init(
        silenceMax: Milliseconds, onPiece: @escaping (ResponseHead, [UInt8]) -> Void
    ) {
        self.silenceMax = silenceMax
        self.onPiece = onPiece
    }
}

/// A complete response. The body is empty if it went to a `BodyStream`.
package struct ClientResponse: Sendable {
    package let head: ResponseHead
    package let body: [UInt8]
    package var status: UInt16 { head.statusCode }
    package var isSuccess: Bool { (200...299).contains(status) }
}

/// Why there is no response.
package enum HTTPClientError: Error, Hashable, Sendable {
    /// No byte of the request was sent, because there is no connection or too many requests are
    /// waiting. It is safe to retry.
    case notSent(reason: String)
    /// The request was sent, at least in part. Whether the server has acted on it is unknown.
    case unanswered(reason: String)
    /// No response arrived in time. Whether the server has acted on the request is unknown.
    case timedOut

    package var reason: String {
        switch self {
        case .notSent(let reason), .unanswered(let reason): reason
        case .timedOut: "no answer in time"
        }
    }
}

/// The requests that wait for a connection, oldest first.
struct WaitingTrips {
    private var trips = Ring<RoundTrip>()
    /// A lower bound on all deadlines. It may belong to a round trip that was already removed.
    private var firstDeadline: MonotonicTime?

    var count: Int { trips.count }

    mutating func append(_ trip: RoundTrip) {
        trips.append(trip)
        firstDeadline = min(firstDeadline ?? trip.deadline, trip.deadline)
    }

    mutating func popFirst() -> RoundTrip? { trips.popFirst() }

    /// Removes the trips whose deadline has passed, or all of them when `now` is nil.
    mutating func removeAll(dueAt now: MonotonicTime? = nil) -> [RoundTrip] {
        guard let firstDeadline else { return [] }
        if let now, firstDeadline > now { return [] }
        var due: [RoundTrip] = []
        self.firstDeadline = nil
        for trip in trips.popAll() {
            if let now, trip.deadline > now { append(trip) } else { due.append(trip) }
        }
        return due
    }
}
