import API
import HTTPConnections
import NodeCore
import Raft
import SystemIO

extension NodeConfiguration {
    /// The lowest of the setting and the system's limits, as they are now.
    package var memoryLimit: Int { MemoryLimits(configured: memoryBytesMax).lowest }

    /// Shrinks queues and buffers to shares of a small memory. They fill up faster than a node can
    /// refuse new holds, and followers can't refuse at all.
    package mutating func fitBuffers(into bytesMax: Int) {
        let rowBytes = 256
        core.writeBehindRowsMax = min(core.writeBehindRowsMax, bytesMax / 8 / rowBytes)
        core.writeBehindRowsEarly = min(core.writeBehindRowsEarly, core.writeBehindRowsMax / 2)
        core.raft.tailBytesMax = min(core.raft.tailBytesMax, max(1 << 20, bytesMax / 128))
        core.past.cachedBytesMax = min(core.past.cachedBytesMax, bytesMax / 32)
        let share = bytesMax / 32 / max(1, httpLoops)
        server.outputBytesTotalMax = min(server.outputBytesTotalMax, 2 * share)
        server.inputBytesTotalMax = max(share, min(bytesMax / 32, 2 * api.venueBodyBytesMax))
        // All threads follow the same events, so a divided share would allow fewer events.
        let followedShare = min(bytesMax / 32, share * Self.defaultHTTPLoopsMax)
        api.followedBytesMax = min(api.followedBytesMax, followedShare)
        api.documentBytesCachedMax = min(api.documentBytesCachedMax, share)
        api.seatMapSeatsCachedMax = min(api.seatMapSeatsCachedMax, share / 16)
    }
}
