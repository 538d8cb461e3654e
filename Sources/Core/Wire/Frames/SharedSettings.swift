// The part of a node's gossip, its regular status report, that describes its settings. Nodes use it
// to warn if their settings differ, and to keep data for as long as any member would.

import Primitives

/// How long a node's settings keep things, in seconds: an event before it is archived, an event
/// before it is purged, a change in the feed, and a hold that has ended.
package struct RetentionTimes: Hashable, Sendable {
    package var liveEventSeconds: UInt32
    package var eventSeconds: UInt32
    package var changeSeconds: UInt32
    package var endedHoldSeconds: UInt32

    package init(
        liveEventSeconds: UInt32, eventSeconds: UInt32, changeSeconds: UInt32,
        endedHoldSeconds: UInt32
    ) {
        self.liveEventSeconds = liveEventSeconds
        self.eventSeconds = eventSeconds
        self.changeSeconds = changeSeconds
        self.endedHoldSeconds = endedHoldSeconds
    }

    /// The longer one of each time.
    package func joined(with other: RetentionTimes) -> RetentionTimes {
        RetentionTimes(
            liveEventSeconds: max(liveEventSeconds, other.liveEventSeconds),
            eventSeconds: max(eventSeconds, other.eventSeconds),
            changeSeconds: max(changeSeconds, other.changeSeconds),
            endedHoldSeconds: max(endedHoldSeconds, other.endedHoldSeconds))
    }
}

/// A node's values of the settings that all members should share.
package struct SharedSettings: Hashable, Sendable {
    package var times: RetentionTimes
    /// Whether the node has yet to learn another member's `times`.
    package var lacksTimes: Bool
    /// A hash of each setting, in an order to which later versions only append.
    package var digests: [UInt64]

    /// The first byte of the encoding.
    private static let tag = UInt8.max

    package init(times: RetentionTimes, lacksTimes: Bool, digests: [UInt64]) {
        self.times = times
        self.lacksTimes = lacksTimes
        self.digests = digests
    }

    func encode(into writer: inout ByteWriter) {
        writer.u8(Self.tag)
        writer.u32(times.liveEventSeconds)
        writer.u32(times.eventSeconds)
        writer.u32(times.changeSeconds)
        writer.u32(times.endedHoldSeconds)
        writer.u8(lacksTimes ? 1 : 0)
        writer.u8(UInt8(digests.count))
        for digest in digests { writer.u64(digest) }
    }

    /// Nil if a field has a value that no sender writes.
    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> SharedSettings? {
        guard try reader.u8() == tag else { return nil }
        let times = try RetentionTimes(
            liveEventSeconds: reader.u32(), eventSeconds: reader.u32(),
            changeSeconds: reader.u32(), endedHoldSeconds: reader.u32())
        let lacksTimes = try reader.u8()
        var digests: [UInt64] = []
        for _ in 0..<(try reader.u8()) { digests.append(try reader.u64()) }
        guard lacksTimes <= 1 else { return nil }
        return SharedSettings(
            times: times, lacksTimes: lacksTimes == 1, digests: digests)
    }
}
