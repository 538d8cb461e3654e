/// The process's resource use, under the names of Prometheus's client libraries.
package struct ProcessMetrics: Sendable {
    package let residentBytes: Gauge
    package let virtualBytes: Gauge
    package let openDescriptors: Gauge
    package let descriptorsMax: Gauge
    /// In milliseconds since 1970.
    package let startedAt: Gauge
    /// In nanoseconds.
    package let processorTime: Counter

    init(in registry: inout MetricsRegistry) {
        residentBytes = registry.gauge(
            "resident_memory_bytes", "Resident memory size in bytes.", in: .process)
        virtualBytes = registry.gauge(
            "virtual_memory_bytes", "Virtual memory size in bytes.", in: .process)
        openDescriptors = registry.gauge("open_fds", "Open file descriptors.", in: .process)
        descriptorsMax = registry.gauge(
            "max_fds", "Maximum number of open file descriptors.", in: .process)
        startedAt = registry.milliseconds(
            "start_time_seconds", "Start time of the process since unix epoch in seconds.",
            in: .process)
        processorTime = registry.nanoseconds(
            "cpu_seconds_total", "Total user and system CPU time spent in seconds.", in: .process)
    }
}
