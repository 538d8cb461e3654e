import Inventory
import NodeCore
import Primitives
import SeatStore
import SystemIO
import Telemetry

/// Measures the node's memory use, and reports it to the core, which refuses new work near the
/// limit.
extension Node {
    /// The time between two measurements. At full speed, a sale allocates a few megabytes in this
    /// time.
    private static let memoryInterval = Milliseconds(50)

    /// Measures the memory now, and then periodically.
    func watchMemory(_ gauge: MemoryGauge, for budget: MemoryBudget) {
        var gauge = gauge
        let reservedBytes = Self.reservedBytes(&core)
        if let use = gauge.measure(reservedBytes: reservedBytes, at: loop.exactNow) {
            handle(.memory(use))
            budget.update(spareBytes: use.exhaustedBytes - use.usedBytes)
            metrics.memory.neededBytes.set(Int64(use.usedBytes + reservedBytes))
            metrics.memory.bytesMax.set(Int64(use.bytesMax))
        }
        loop.schedule(after: Self.memoryInterval) { [weak self, gauge] in
            self?.watchMemory(gauge, for: budget)
        }
    }

    /// The memory that isn't in use yet but will be needed, such as for the orders of open holds.
    /// Takes the core `inout`, because Swift would otherwise copy it for the read.
    private static func reservedBytes(_ core: inout NodeCore) -> Int {
        core.inventory.reservedBytes
    }

    func log(_ headroom: Headroom, neededBytes: Int, _ use: MemoryUse) {
        let fields: LogFields = [
            "used_bytes": .integer(Int64(use.usedBytes)),
            "needed_bytes": .integer(Int64(neededBytes)),
            "memory_bytes_max": .integer(Int64(use.bytesMax)),
        ]
        switch headroom {
        case .ample: logger.info("there is enough memory again", fields)
        case .scarce: logger.warn("memory is low, so the cluster rejects new work", fields)
        case .exhausted: logger.error("memory is full, so the cluster only finishes work", fields)
        }
    }
}

/// Metrics and errors of cold orders. These are the orders of archived events, which stay in the
/// shards' files and are loaded only when needed.
extension Node {
    func coldOrdersDidFail(_ error: StoreError) {
        if error.isDamage {
            metrics.storage.filesDamaged.set(1)
            reportImpairments()
            handle(.coldOrdersDamaged)
        }
        guard coldOrderLogThrottle.admit("\(error)", at: loop.now) != nil else { return }
        logger.error("orders of past events can't be read", ["reason": "\(error)"])
    }

    /// Updates the gauges for orders, after each census. If many orders have left memory, asks for
    /// the freed memory to be returned to the system, because until then it counts as used.
    func countOrders(_ core: inout NodeCore) {
        let count = core.inventory.orderCountInMemory
        metrics.memory.orders.set(Int64(count))
        metrics.storage.coldOrders.set(Int64(core.inventory.coldOrderCount))
        ordersAtLastTrim = max(ordersAtLastTrim, count)
        let ordersFreed = ordersAtLastTrim - count
        // Returning memory briefly blocks other threads, so wait until it is worth it.
        guard ordersFreed > max(1_000, count / 8) else { return }
        ordersAtLastTrim = count
        _ = coldOrderInbox.offer(.trimMemory)
    }
}
