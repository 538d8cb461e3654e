import Inventory
import NodeCore
import Primitives
import Raft
import SystemIO
import Telemetry

/// Copies the node's current state into its metrics, once in each iteration.
extension Node {
    func updateGauges(_ core: inout NodeCore) {
        metrics.raft.term.set(Int64(core.raft.term.rawValue))
        metrics.raft.commitIndex.set(Int64(core.raft.commitIndex.rawValue))
        metrics.raft.appliedIndex.set(Int64(core.appliedIndex.rawValue))
        metrics.raft.isLeader.set(core.isLeading ? 1 : 0)
        if let offset = core.clockOffset { metrics.clockOffset.set(offset.rawValue) }
        metrics.logClockLead.set(core.logClockLead.rawValue)
        metrics.memory.isFull.set(core.isMemoryFull ? 1 : 0)
        metrics.activeHolds.set(Int64(core.inventory.activeHolds))
        metrics.memory.endedHoldsBytes.set(Int64(core.inventory.endedHoldBytes))
        metrics.attention.refundsDue.set(Int64(core.inventory.dueRefundCount))
        let events = core.inventory.eventCounts
        metrics.events[.live].set(Int64(events.live))
        metrics.events[.archived].set(Int64(events.archived))
        metrics.queueDepth[.nodeMailbox].set(Int64(core.queueDepth))
        metrics.queueDepth[.logWriter].set(Int64(logInbox.count))
        if let mesh { metrics.peers.show(mesh) }
        // Feed the per-minute summary of `GET /metrics/day`.
        if isMember {
            day.observe(leader: core.raft.leader, confirmedAt: core.freshAsOf, at: loop.instant)
        }
    }
}

extension PeerMetrics {
    /// Copies the counters of the connections to peers into these metrics.
    func show(_ mesh: PeerMesh) {
        let counters = mesh.counters
        connected.set(Int64(mesh.connectedPeers))
        framesSent.setTotal(counters.framesSent)
        framesReceived.setTotal(counters.framesReceived)
        framesDropped[.notConnected].setTotal(counters.framesUnconnected)
        framesDropped[.queueFull].setTotal(counters.framesShed)
        framesDropped[.tooLong].setTotal(counters.framesTooLong)
        framesMalformed.setTotal(counters.malformedFrames)
        bytesSent.setTotal(counters.bytesSent)
        bytesReceived.setTotal(counters.bytesReceived)
        connectionsLost.setTotal(counters.connectionsLost)
        dialsFailed.setTotal(counters.dialsFailed)
        peersRejected.setTotal(counters.peersRejected)
    }
}
