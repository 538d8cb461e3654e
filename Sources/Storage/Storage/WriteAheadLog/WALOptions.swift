import Primitives

/// The log's sizes, from the configuration.
package struct WALOptions: Hashable, Sendable {
    /// A segment ends before it would grow beyond this. A larger record gets a segment of its own.
    package var segmentBytes: Int
    /// How much data of the newest entries a start keeps in memory. Entries that aren't known to be
    /// committed are always kept.
    package var tailBytesMax: Int
    /// The number of bytes that one call of `prepareSpare` writes and syncs.
    package var zeroStepBytes: Int
    /// When a file must grow, it gets this many zeros after its records, so that the next syncs
    /// don't make it grow. With 0, it grows at every sync.
    package var preallocatedBytes: Int

    /// A start reads a segment at once, and offsets in it have 32 bits.
    static let segmentBytesMax = 1 << 30

    package init(
        segmentBytes: Int = 64 * 1_024 * 1_024, tailBytesMax: Int = 16 * 1_024 * 1_024,
        zeroStepBytes: Int = 1_024 * 1_024, preallocatedBytes: Int = 256 * 1_024
    ) {
        invariant(
            segmentBytes > SegmentHeader.bytes && segmentBytes <= Self.segmentBytesMax,
            "segments of \(segmentBytes) bytes")
        invariant(zeroStepBytes > 0, "steps of \(zeroStepBytes) bytes")
        invariant(preallocatedBytes >= 0, "\(preallocatedBytes) bytes to preallocate")
        self.segmentBytes = segmentBytes
        self.tailBytesMax = tailBytesMax
        self.zeroStepBytes = zeroStepBytes
        self.preallocatedBytes = preallocatedBytes
    }
}
