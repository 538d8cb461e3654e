import CLinux
import Glibc
package import Primitives
import Synchronization

// This process's memory: how much it uses (`MemoryGauge`), how much it may use (`MemoryLimits`),
// and how much large pieces of work may still reserve (`MemoryBudget`).

/// Measures this process's memory against its tightest limit, the one with the least room left.
/// Limits may change while it runs.
///
/// Memory that malloc holds but has free isn't counted, because otherwise a node would never
/// recover from a peak. But malloc measures it by visiting every free block while other threads
/// wait. So malloc is asked only above half of the limit, and for at most 1% of the time.
package struct MemoryGauge {
    private static let interval = Milliseconds.seconds(1)

    private let configured: Int?
    private var limits: MemoryLimits
    private var limitsReadAt = MonotonicTime.zero
    /// The memory that the kernel counted but malloc had free, at the last check.
    private var free = (resident: 0, mapped: 0)
    private var mayAskMallocAt = MonotonicTime.zero

    package init(configured: Int?) {
        self.configured = configured
        limits = MemoryLimits(configured: configured)
    }

    /// - Parameter reservedBytes: memory that will be needed soon. It counts towards the limit.
    /// - Returns: nil if `/proc` can't be read.
    package mutating func measure(reservedBytes: Int, at now: MonotonicTime) -> MemoryUse? {
        if now >= limitsReadAt + Self.interval {
            (limits, limitsReadAt) = (MemoryLimits(configured: configured), now)
        }
        guard var counts = KernelMemoryCounts() else { return nil }
        let useWithFreeHeap = tightestLimit(counts, free: (0, 0))
        if useWithFreeHeap.usedBytes + reservedBytes < useWithFreeHeap.bytesMax / 2 {
            free = (0, 0)
        } else if now >= mayAskMallocAt {
            askMalloc(&counts)
            // Wait a hundred times as long as that took, and at least a second.
            let end = SystemClock.monotonicNow()
            mayAskMallocAt =
                end + max(Self.interval, Milliseconds(end.milliseconds(since: now).rawValue * 100))
        }
        return tightestLimit(counts, free: free)
    }

    /// Updates `free`. If free memory has grown by over 1/32 of the limit, first returns it to the
    /// kernel.
    private mutating func askMalloc(_ counts: inout KernelMemoryCounts) {
        let heap = holdfast_heap_now()
        // In mallinfo(3), `uordblks` is the heap in use, `hblkhd` the large blocks that are mapped
        // separately, and `fordblks` the free heap.
        let used = Int(clamping: heap.uordblks + heap.hblkhd) + counts.shared
        if counts.resident - used - free.resident > limits.residentBytes / 32 {
            trimMalloc()
            counts = KernelMemoryCounts() ?? counts
        }
        free = (resident: max(0, counts.resident - used), mapped: Int(clamping: heap.fordblks))
    }

    /// Returns the tightest limit, and how much of it is used.
    private func tightestLimit(_ counts: KernelMemoryCounts, free: (resident: Int, mapped: Int))
        -> MemoryUse
    {
        // Free memory counts only up to a fifth of the limit, because it may be fragmented or
        // belong to another thread.
        func use(_ counts: Int, _ free: Int, of limit: Int) -> MemoryUse {
            MemoryUse(usedBytes: max(0, counts - min(free, limit / 5)), bytesMax: limit)
        }
        let others = [
            use(counts.data, free.mapped, of: limits.dataBytes),
            use(counts.mapped, free.mapped, of: limits.mappedBytes),
        ]
        let resident = use(counts.resident, free.resident, of: limits.residentBytes)
        // `scarceBytes` is the use from which the node refuses new work.
        func room(_ use: MemoryUse) -> Int { use.scarceBytes - use.usedBytes }
        return others.reduce(resident) { room($1) < room($0) ? $1 : $0 }
    }
}

/// The bytes that the kernel counts, from `/proc/self/statm` (proc_pid_statm(5)).
private struct KernelMemoryCounts {
    let mapped: Int
    let resident: Int
    /// The resident pages of files, such as the program's.
    let shared: Int
    let data: Int

    init?() {
        let bytes = ((try? readFile("/proc/self/statm")) ?? []).split(separator: UInt8(ascii: " "))
            .compactMap { Int(String(decoding: $0, as: UTF8.self)) }
            .map { $0 * sysconf(Int32(_SC_PAGESIZE)) }
        guard bytes.count > 5 else { return nil }
        mapped = bytes[0]
        resident = bytes[1]
        shared = bytes[2]
        data = bytes[5]
    }
}

/// The limits that the system puts on this process's memory. Each counts something else.
package struct MemoryLimits: Hashable, Sendable {
    /// The machine's memory, and the limits of the process's cgroup and of its parents.
    package var residentBytes = Int.max
    /// `RLIMIT_DATA`, which counts private mappings that can be written, even if they never are.
    package var dataBytes = Int.max
    /// `RLIMIT_AS`, which counts all mappings.
    package var mappedBytes = Int.max

    package var lowest: Int { min(residentBytes, dataBytes, mappedBytes) }

    /// - Parameter configured: a further limit on resident memory.
    package init(configured: Int?) {
        let machine = sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
        let group = ControlGroups().memoryBytesMax
        residentBytes = min(machine > 0 ? machine : .max, group, configured ?? .max)
        dataBytes = Self.limit(RLIMIT_DATA)
        mappedBytes = Self.limit(RLIMIT_AS)
    }

    private static func limit(_ resource: __rlimit_resource) -> Int {
        var limit = rlimit()
        let isKnown = getrlimit(__rlimit_resource_t(resource.rawValue), &limit) == 0
        return isKnown ? Int(clamping: limit.rlim_cur) : .max
    }
}

/// The memory that large pieces of work, such as decoding a venue, may still take. Thread-safe.
package final class MemoryBudget: Sendable {
    /// Memory that is set aside for as long as this object lives.
    package final class Grant: Sendable {
        private let budget: MemoryBudget
        private let bytes: Int

        fileprivate init(_ bytes: Int, of budget: MemoryBudget) {
            self.budget = budget
            self.bytes = bytes
        }

        deinit { budget.reservedBytes.subtract(bytes, ordering: .relaxed) }
    }

    private let measuredBytes = Atomic(Int.max)
    private let reservedBytes = Atomic(0)

    /// Without a limit, until `update` is called.
    package init() {}

    /// Records a new measurement.
    package func update(spareBytes: Int) { measuredBytes.store(spareBytes, ordering: .relaxed) }

    /// The spare memory at the last measurement, minus grants. May be negative.
    package var spareBytes: Int {
        measuredBytes.load(ordering: .relaxed) - reservedBytes.load(ordering: .relaxed)
    }

    package func hasSpace(for bytes: Int) -> Bool { bytes <= spareBytes }

    /// Sets memory aside until the grant is released. Nil if there is no space.
    package func reserve(_ bytes: Int) -> Grant? {
        reservedBytes.add(bytes, ordering: .relaxed)
        // If the reservation has overdrawn the budget, dropping the grant gives the bytes back.
        let grant = Grant(bytes, of: self)
        return hasSpace(for: 0) ? grant : nil
    }
}
