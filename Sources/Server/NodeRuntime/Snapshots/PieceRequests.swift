import Primitives
import Wire

/// The requests for pieces of a snapshot that are in flight, in order, and the window that limits
/// their number. The window allows only about as many pieces as the link carries in one round trip.
/// More would queue up on a slow link, and delay the votes and heartbeats behind them.
///
/// For example, if a round trip takes 100 ms on an idle link, and 200 ms with 8 requests in flight,
/// the window shrinks to 4. While answers hardly queue, it grows by one.
struct PieceRequests {
    private struct Request {
        let part: SnapshotPart
        let askedAt: MonotonicTime
        /// How many requests were in flight at that time, including this one.
        let inFlightCount: Int
    }

    private var requests: [Request] = []
    /// The round-trip time without queueing.
    private var roundTripMin = Milliseconds.zero
    private var heardAt = MonotonicTime.zero
    /// How many requests may be in flight.
    private(set) var countMax = 1

    /// The largest window. Its pieces take half of the source's queue for this node
    /// (`PeerLimits.bulkBytesMax`).
    private static let windowMax = 32
    /// How long answers may queue behind each other on the link.
    private static let waitMax = Milliseconds(50)

    var count: Int { requests.count }

    mutating func add(_ part: SnapshotPart, at now: MonotonicTime) {
        if requests.isEmpty { heardAt = now }
        requests.append(Request(part: part, askedAt: now, inFlightCount: requests.count + 1))
    }

    /// Records the answer to the first request.
    /// - Parameter next: the part that the download needs now. If that isn't the next one in
    ///   flight, the download has started over, and the other requests are forgotten.
    mutating func finishFirst(at now: MonotonicTime, next: SnapshotPart?) {
        guard !requests.isEmpty else { return }
        let request = requests.removeFirst()
        heardAt = now
        if !requests.isEmpty, requests[0].part != next { removeAll() }
        let span = max(Milliseconds(1), now.milliseconds(since: request.askedAt))
        roundTripMin = request.inFlightCount == 1 ? span : min(roundTripMin, span)
        let queueingDelay = span - roundTripMin
        if queueingDelay > Self.waitMax {
            countMax = max(
                1, request.inFlightCount * Int(roundTripMin.rawValue) / Int(span.rawValue))
        } else if request.inFlightCount == countMax {
            countMax = min(countMax + 1, Self.windowMax)
        }
    }

    mutating func removeAll() { requests = [] }

    /// How long requests have been outstanding without any answer.
    func silence(at now: MonotonicTime) -> Milliseconds {
        requests.isEmpty ? .zero : now.milliseconds(since: heardAt)
    }
}
