import Inventory
import Primitives
import Raft
import Wire

/// The contents of log entries: batches of commands, the layout parts in them, and memberships.
enum CommandProperties {
    static func check(_ input: [UInt8]) throws(BrokenProperty) -> Verdict {
        if let membership = ClusterMembership(decoding: input) {
            try require(membership.encoded == input, "a membership has one encoding")
            let instances = membership.members.compactMap { $0.incarnation }
            try require(
                instances.count == membership.members.count, "every member has an incarnation")
            return .accepted
        }
        let isLayout = try checkLayout(input)
        guard let batch = try? CommandBatch(decoding: input) else {
            return isLayout ? .accepted : .refused
        }
        let size = batch.commands.reduce(CommandBatch.overheadBytesMax) {
            $0 + CommandBatch.encodedBytesMax(of: $1)
        }
        try require(input.count <= size, "a batcher counts no less than a batch has")
        try require(batch.encoded() == input, "a batch has one encoding")
        try require(CommandBatch.head(of: input)?.stamp == batch.stamp, "its stamp is found alone")
        for case .system(.importVenuePart(let part)) in batch.commands {
            _ = try checkLayout(part.bytes)
        }
        return .accepted
    }

    private static func checkLayout(_ bytes: [UInt8]) throws(BrokenProperty) -> Bool {
        guard let layout = try? LayoutCodec.decode(bytes) else { return false }
        let again = LayoutCodec.encode(layout.sections)
        // Released programs also read the second version where the first would suffice.
        try require(
            again == bytes
                || bytes[0] == 2 && (try? LayoutCodec.decode(again))?.sections == layout.sections,
            "a layout has one encoding in its version")
        try require(layout.seatCount <= Layout.seatCountMax, "seats keep to their limit")
        guard (try? Layout.validate(layout.sections)) != nil else { return true }
        for seat in 0..<UInt32(min(layout.seatCount, 300)) {
            let name = layout.seatName(SeatIndex(seat))
            try require(
                layout.index(ofSeat: name) == SeatIndex(seat), "a seat is found by its name")
        }
        return true
    }
}
