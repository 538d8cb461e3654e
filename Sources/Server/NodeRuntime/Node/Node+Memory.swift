import Inventory
import NodeCore
import Primitives
import SystemIO
import Telemetry

extension Node {
    /// At full speed, a sale takes a few megabytes in this time.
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

    private static func reservedBytes(_ core: inout NodeCore) -> Int {
        core.inventory.reservedBytes
    }

    func note(_ headroom: Headroom, neededBytes: Int, _ use: MemoryUse) {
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
