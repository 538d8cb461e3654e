import Inventory
import Primitives

// The rules of a draw, in a slow reference implementation.
extension EntryDraw {
    /// Whether a draw at this time didn't wait for the lobby to close, or for the public value.
    func isTooEarly(at drawnAt: WallTime, entries: Int) -> Bool {
        guard let closedAt else { return true }
        return beacon != nil && beacon?.value == nil && entries > 0
            && drawnAt < closedAt + .seconds(60)
    }

    /// The places of the public list's lines, in the order that was drawn. In each round of the
    /// shuffle, each pair of places is either swapped or not.
    func order(of lines: [[UInt8]], secret: Digest256) -> [Int] {
        let parts = [secret, SHA256.digest(Array(lines.joined())), beacon?.value].compactMap { $0 }
        let (key, count) = (SHA256.digest(parts.flatMap(\.bytes)).bytes, lines.count)
        var order = Array(0..<count)
        guard count > 0 else { return order }
        for round in 0..<64 as Range<UInt8> {
            let bytes = SHA256.digest(key + [round]).bytes
            let numbers = [0, 8, 16].map { start in
                bytes[start..<start + 8].reduce(0) { $0 << 8 | UInt64($1) }
            }
            let pivot = Int(numbers[0] % UInt64(count))
            for place in order.indices {
                let other = (pivot + count - place) % count
                let coin = (numbers[1] &* UInt64(place) &+ numbers[2]) >> 63
                if other < place, coin == 1 { order.swapAt(place, other) }
            }
        }
        return order
    }
}
