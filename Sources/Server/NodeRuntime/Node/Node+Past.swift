import Inventory
import NodeCore
import Primitives
import Storage
import SystemIO
import Telemetry

extension Node {
    func notePastUnreadable(_ error: StoreError) {
        if error.isDamage {
            metrics.storage.filesDamaged.set(1)
            reportImpairments()
            handle(.pastDamaged)
        }
        guard pastLogThrottle.admit("\(error)", at: loop.now) != nil else { return }
        logger.error("orders of past events can't be read", ["reason": "\(error)"])
    }

    /// Called every second. Memory that evicted orders have freed counts as used until it is given
    /// back.
    func countOrders(_ core: inout NodeCore) {
        let count = core.inventory.orderCountInMemory
        metrics.memory.orders.set(Int64(count))
        metrics.storage.shelvedOrders.set(Int64(core.inventory.shelvedOrderCount))
        ordersAtLastTrim = max(ordersAtLastTrim, count)
        guard ordersAtLastTrim - count > max(1_000, count / 8) else { return }
        ordersAtLastTrim = count
        _ = shelfInbox.offer(.trimMemory)
    }
}
