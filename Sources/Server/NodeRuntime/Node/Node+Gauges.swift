import Inventory
import NodeCore
import Primitives
import Raft
import SystemIO
import Telemetry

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
        metrics.needs.refundsDue.set(Int64(core.inventory.dueRefundCount))
        updateWaitingRoomGauges(core.inventory)
        updateWishGauges(core.inventory)
        let events = core.inventory.eventCounts
        metrics.events[.live].set(Int64(events.live))
        metrics.events[.archived].set(Int64(events.archived))
        metrics.queueDepth[.nodeMailbox].set(Int64(core.queueDepth))
        metrics.queueDepth[.logWriter].set(Int64(logInbox.count))
        if let mesh { metrics.peers.show(mesh) }
        if isMember {
            day.observe(leader: core.raft.leader, confirmedAt: core.freshAsOf, at: loop.instant)
        }
        guard loop.now.milliseconds(since: moneyCountedAt) >= Self.moneyInterval else { return }
        moneyCountedAt = loop.now
        countMoney(&core)
        countOrders(&core)
    }

    /// Visits every event.
    private func countMoney(_ core: inout NodeCore) {
        metrics.needs.paymentsOverdue.set(Int64(core.inventory.overduePaymentCount))
        metrics.feedChanges.set(Int64(core.inventory.feedCount))
        let ledger = core.inventory.ledger()
        metrics.money[.captured].set(ledger.total.captured)
        metrics.money[.refunded].set(ledger.total.refunded)
        metrics.money[.refundDue].set(ledger.total.due)
        metrics.money[.sold].set(ledger.total.sold)
        metrics.unbalancedEvents.set(Int64(ledger.unbalancedEvents))
    }
}
