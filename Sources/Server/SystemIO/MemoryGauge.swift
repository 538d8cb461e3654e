import CLinux
import Glibc
package import Primitives

/// Measures this process's memory against its nearest limit. Limits may change while it runs.
///
/// Malloc's free memory isn't counted, or a node would never recover. But malloc measures it by
/// visiting every free block while other threads wait. So it is asked only near the limit, and for
/// at most 1% of the time.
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
        guard var taken = Taken() else { return nil }
        let gross = nearest(taken, free: (0, 0))
        if gross.usedBytes + reservedBytes < gross.bytesMax / 2 {
            free = (0, 0)
        } else if now >= mayAskMallocAt {
            askMalloc(&taken)
            let end = SystemClock.monotonicNow()
            mayAskMallocAt =
                end + max(Self.interval, Milliseconds(end.milliseconds(since: now).rawValue * 100))
        }
        return nearest(taken, free: free)
    }

    private mutating func askMalloc(_ taken: inout Taken) {
        let heap = holdfast_heap_now()
        let used = Int(clamping: heap.uordblks + heap.hblkhd) + taken.shared
        if taken.resident - used - free.resident > limits.residentBytes / 32 {
            trimMalloc()
            taken = Taken() ?? taken
        }
        free = (resident: max(0, taken.resident - used), mapped: Int(clamping: heap.fordblks))
    }

    private func nearest(_ taken: Taken, free: (resident: Int, mapped: Int)) -> MemoryUse {
        // Only some free memory counts, because it may be fragmented or belong to another thread.
        func use(_ taken: Int, _ free: Int, of limit: Int) -> MemoryUse {
            MemoryUse(usedBytes: max(0, taken - min(free, limit / 5)), bytesMax: limit)
        }
        let others = [
            use(taken.data, free.mapped, of: limits.dataBytes),
            use(taken.mapped, free.mapped, of: limits.mappedBytes),
        ]
        return others.reduce(use(taken.resident, free.resident, of: limits.residentBytes)) {
            $1.scarceBytes - $1.usedBytes < $0.scarceBytes - $0.usedBytes ? $1 : $0
        }
    }
}

/// The bytes that the kernel counts, from `/proc/self/statm` (proc_pid_statm(5)).
private struct Taken {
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
        (mapped, resident, shared, data) = (bytes[0], bytes[1], bytes[2], bytes[5])
    }
}
