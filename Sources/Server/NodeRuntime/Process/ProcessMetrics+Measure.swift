import Primitives
import SystemIO
import Telemetry

extension ProcessMetrics {
    /// Refreshes the metrics from the system before they are shown. Unavailable ones keep their
    /// value.
    func measure() {
        processorTime.show(ProcessUsage.processCPUNanoseconds())
        if let stat = ProcessStat(of: "self") {
            residentBytes.set(Int64(stat.residentBytes))
            virtualBytes.set(Int64(stat.virtualBytes))
            // Set only once, because a clock correction must not look like a restart.
            if startedAt.value == 0 { startedAt.set(ProcessUsage.startedAt(stat).rawValue) }
        }
        if let open = ProcessUsage.openDescriptors() { openDescriptors.set(Int64(open)) }
        if let limit = try? ProcessUsage.descriptorsMax() { descriptorsMax.set(Int64(limit)) }
    }
}
