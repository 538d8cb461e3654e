import Primitives

/// The random order of the people who joined a waiting room before the sale. Only draws that an
/// earlier version began use it. Newer draws use `Lobby`.
///
/// Everybody who joins gets a *place*, which counts arrivals from 0. Each place has a *code*: the
/// HMAC-SHA256 of its ticket's text, with the draw's secret as the key. Places are ranked by
/// ascending code, but nothing is sorted. A place is added to a bucket by its code's first bits
/// when somebody joins, and its rank is the number of places in earlier buckets plus those before
/// it in its own bucket. So a draw of a million places takes no time when the sale begins, and
/// computing a rank takes a few microseconds.
struct DrawOrder: Sendable {
    /// A code's first bits select its bucket. With a million places, each bucket has about 61.
    private static let bucketBits: UInt32 = 14
    private static let bucketCount = 1 << Int(bucketBits)
    private static let end = UInt32.max

    private let secret: HMACSHA256
    private let event: EventID
    /// The first 32 bits of each place's code.
    private var codes = ChunkedArray<QueuePlaceIndex, UInt32>()
    /// Each place's successor in its bucket, or `end` for none.
    private var successors = ChunkedArray<QueuePlaceIndex, UInt32>()
    /// The first place in each bucket's linked list, or `end` for none.
    private var heads = [UInt32](repeating: end, count: bucketCount)
    /// The buckets' sizes as a Fenwick tree, so a prefix sum or an update takes 14 steps.
    private var sums = [UInt32](repeating: 0, count: bucketCount + 1)

    init(secret: Digest256, event: EventID) {
        self.secret = HMACSHA256(key: secret.bytes)
        self.event = event
    }

    /// Adds the next place.
    mutating func append(_ ticketBits: UInt128) {
        // `high` has the code's first 128 bits, of which 32 are kept.
        let code = UInt32(truncatingIfNeeded: code(of: ticketBits).high >> 96)
        let bucket = Self.bucket(code)
        let place = UInt32(codes.count)
        codes.append(code)
        successors.append(heads[bucket])
        heads[bucket] = place
        // Count the place in the Fenwick tree. `node & -node` is the node's lowest set bit.
        var node = bucket + 1
        while node <= Self.bucketCount {
            sums[node] += 1
            node += node & -node
        }
    }

    /// How many places come before this one. The place must have been added.
    /// - Parameter ticketAt: returns a place's ticket, to order codes that begin with the same
    ///   bits.
    func rank(of place: UInt32, _ ticketAt: (UInt32) -> UInt128) -> UInt32 {
        let code = codes[QueuePlaceIndex(packed: place)]
        // First count the places in all earlier buckets.
        var rank: UInt32 = 0
        var node = Self.bucket(code)
        while node > 0 {
            rank += sums[node]
            node -= node & -node
        }
        // Then count the places in the same bucket that have a lower code.
        var other = heads[Self.bucket(code)]
        while other != Self.end {
            let otherCode = codes[QueuePlaceIndex(packed: other)]
            if otherCode < code {
                rank += 1
            } else if otherCode == code, other != place {
                // The first 32 bits are equal, so compare the whole codes.
                let (first, second) = (
                    self.code(of: ticketAt(other)), self.code(of: ticketAt(place))
                )
                if (first.high, first.low, other) < (second.high, second.low, place) { rank += 1 }
            }
            other = successors[QueuePlaceIndex(packed: other)]
        }
        return rank
    }

    private func code(of ticketBits: UInt128) -> Digest256 {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: TicketID.textLength) { text in
            TicketID(beside: event, bits: ticketBits).writeID(to: text)
            return secret.code(of: UnsafeRawBufferPointer(text))
        }
    }

    private static func bucket(_ code: UInt32) -> Int { Int(code >> (32 - bucketBits)) }
}
