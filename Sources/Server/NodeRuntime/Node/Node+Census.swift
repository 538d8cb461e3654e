import Inventory
import NodeCore
import Primitives
import SystemIO
import Telemetry

/// Keeps `totals` up to date, and shows them in the metrics. The health check and the poll of the
/// payment program read `totals`, too, because no timer may go through everything that is stored.
extension Node {
    /// The pause between two censuses.
    private static let censusInterval = Milliseconds.seconds(1)
    /// The rows that are counted in one tick. A large census is spread over seconds.
    private static let censusRowsMax = 512

    /// Counts everything at once, so that a restart doesn't hide an incident for a few seconds.
    func takeFirstCensus() {
        finishCensus(with: core.inventory.totals(at: SystemClock.wallNow()))
    }

    private func continueCensus() {
        let now = SystemClock.wallNow()
        if let totals = core.advance(&census, at: now, rowsMax: Self.censusRowsMax) {
            return finishCensus(with: totals)
        }
        loop.schedule(after: NodeCoreConfiguration.tick) { [weak self] in self?.continueCensus() }
    }

    private func finishCensus(with totals: InventoryTotals) {
        loop.schedule(after: Self.censusInterval) { [weak self] in self?.continueCensus() }
        self.totals = totals
        metrics.money[.captured].set(totals.money.captured)
        metrics.money[.refunded].set(totals.money.refunded)
        metrics.money[.refundDue].set(totals.money.due)
        metrics.money[.sold].set(totals.money.sold)
        metrics.unbalancedEvents.set(Int64(totals.unbalancedEvents))
        metrics.attention.paymentsOverdue.set(Int64(totals.overduePayments))
        metrics.attention.refundsDueByHand.set(Int64(totals.refundsByHand))
        metrics.attention.payoutsOverdue.set(Int64(totals.overduePayouts))
        metrics.waitingRooms[.waiting].set(Int64(totals.features.queues.waiting))
        metrics.waitingRooms[.admitted].set(Int64(totals.features.queues.admitted))
        metrics.pendingDraws.set(Int64(totals.features.queues.pendingDraws))
        metrics.waitingWishes.set(Int64(totals.features.waitingWishes))
        metrics.pendingBallots.set(Int64(totals.features.pendingBallots))
        metrics.feedChanges.set(Int64(core.inventory.feedCount))
        countOrders(&core)
    }
}
