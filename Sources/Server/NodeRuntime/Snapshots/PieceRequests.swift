import Primitives
import Wire

/// The requests for pieces of a snapshot that are in flight, in order, and the window that limits
/// their number. The window is hardly larger than the link can hold, because data queued on a slow
/// link delays the votes and heartbeats behind it.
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

    /// The largest window: half of the bytes that may be queued for a peer.
    private static let countLimit = 32
    /// How long answers may queue behind each other on the link.
    private static let waitMax = Milliseconds(50)

    var count: Int { requests.count }

    mutating func add(_ part: SnapshotPart, at now: MonotonicTime) {
        if requests.isEmpty { heardAt = now }
        requests.append(Request(part: part, askedAt: now, inFlightCount: requests.count + 1))
    }

    /// Records the answer to the first request.
    /// - Parameter next: the part that is needed now. If it isn't the next one requested, the other
    ///   requests were wasted.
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
            countMax = min(countMax + 1, Self.countLimit)
        }
    }

    mutating func removeAll() { requests = [] }

    /// How long requests have been outstanding without any answer.
    func silence(at now: MonotonicTime) -> Milliseconds {
        requests.isEmpty ? .zero : now.milliseconds(since: heardAt)
    }
}
