import Inventory
import NodeCore
import Primitives
import Raft
import SystemIO
import Telemetry

/// Copies the node's current state into its metrics, once in each iteration.
extension Node {
    /// How often the money of all events is added up.
    private static let moneyInterval = Milliseconds.seconds(1)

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
        updateWaitingRoomGauges(core.inventory)
        updateWishGauges(core.inventory)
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
        guard loop.now.milliseconds(since: moneyCountedAt) >= Self.moneyInterval else { return }
        moneyCountedAt = loop.now
        countMoney(&core)
        countOrders(&core)
    }

    /// Updates the gauges for money, overdue payments and the feed of changes. This visits every
    /// event, so it runs only once a second.
    private func countMoney(_ core: inout NodeCore) {
        metrics.attention.paymentsOverdue.set(Int64(core.inventory.overduePaymentCount))
        metrics.feedChanges.set(Int64(core.inventory.feedCount))
        let ledger = core.inventory.ledger()
        metrics.money[.captured].set(ledger.total.captured)
        metrics.money[.refunded].set(ledger.total.refunded)
        metrics.money[.refundDue].set(ledger.total.due)
        metrics.money[.sold].set(ledger.total.sold)
        metrics.unbalancedEvents.set(Int64(ledger.unbalancedEvents))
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

extension Node {
    func updateWaitingRoomGauges(_ inventory: Inventory) {
        let people = inventory.queueCounts
        metrics.waitingRooms[.waiting].set(Int64(people.waiting))
        metrics.waitingRooms[.admitted].set(Int64(people.admitted))
        metrics.pendingDraws.set(Int64(people.pendingDraws))
    }
}

extension Node {
    func updateWishGauges(_ inventory: Inventory) {
        let counts = inventory.wishCounts
        metrics.waitingWishes.set(Int64(counts.waiting))
        metrics.pendingBallots.set(Int64(counts.pendingDraws))
    }
}
