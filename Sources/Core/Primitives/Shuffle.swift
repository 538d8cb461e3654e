// The shuffle behind a draw, which gives the buyers who came before a sale opened a random order.
// Each buyer has a place, numbered in the order of arrival, and the shuffle gives each place a
// rank. With the same key, every node computes the same ranks.

/// Puts places in an order that a key determines. Nothing is sorted. Finding one place's rank takes
/// a fraction of a microsecond, however many places there are.
///
/// This is the swap-or-not shuffle (Hoang, Morris and Rogaway, CRYPTO 2012). Each round pairs every
/// place with another one, which is equally likely to be any of them, and tosses a coin for each
/// pair. So after `roundCount` rounds the order is fair except for a probability of 2⁻⁶⁴. A coin is
/// the first bit of a linear function whose 64-bit coefficients come from the key, which makes any
/// two coins of a round independent (Dietzfelbinger 1996). Nobody who could benefit may know the
/// key beforehand.
package struct Shuffle: Sendable {
    private struct Round: Sendable {
        var pivot: UInt64
        var factor: UInt64
        var offset: UInt64
    }

    private static let roundCount: UInt8 = 64

    private let count: UInt64
    private let rounds: [Round]

    /// - Parameter count: the number of places.
    package init(key: Digest256, count: UInt32) {
        self.count = UInt64(count)
        let keyBytes = key.bytes
        rounds = (0..<Self.roundCount).map { number in
            let digest = SHA256.digest(keyBytes + [number])
            return Round(
                pivot: UInt64(truncatingIfNeeded: digest.high >> 64) % max(1, UInt64(count)),
                factor: UInt64(truncatingIfNeeded: digest.high),
                offset: UInt64(truncatingIfNeeded: digest.low >> 64))
        }
    }

    /// The place's position in the new order. Both count from 0.
    package func rank(of place: UInt32) -> UInt32 { move(place, through: rounds) }

    /// The place that has this position. Each round undoes itself.
    package func place(at rank: UInt32) -> UInt32 { move(rank, through: rounds.reversed()) }

    private func move(_ place: UInt32, through rounds: some Sequence<Round>) -> UInt32 {
        invariant(place < count, "place \(place) of \(count)")
        var place = UInt64(place)
        for round in rounds {
            // The partner is (pivot - place) modulo `count`. Both have the same maximum, so they
            // get the same coin, and either swap or both stay.
            let other =
                round.pivot >= place ? round.pivot - place : round.pivot + count - place
            let coin = round.factor &* max(place, other) &+ round.offset
            if coin >> 63 == 1 { place = other }
        }
        return UInt32(place)
    }
}
