/// How full a node's memory is.
package struct MemoryMetrics: Sendable {
    package let neededBytes: Gauge
    package let bytesMax: Gauge
    package let isFull: Gauge
    package let endedHoldsBytes: Gauge
    package let orders: Gauge

    init(in registry: inout MetricsRegistry) {
        neededBytes = registry.gauge(
            "memory_needed_bytes", "Memory in use, or kept for open holds' orders and for a start.")
        bytesMax = registry.gauge(
            "memory_max_bytes", "The memory limit that this node is nearest to.")
        isFull = registry.gauge(
            "memory_full", "1 while new holds are refused because a member is low on memory.")
        endedHoldsBytes = registry.gauge(
            "ended_holds_bytes", "Memory used by remembered holds that ended without an order.")
        orders = registry.gauge("orders_in_memory", "Orders that this node has in memory.")
    }
}
