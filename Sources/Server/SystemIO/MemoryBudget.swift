import Synchronization

/// The memory that large pieces of work may still take. Thread-safe.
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

    /// Nil if there is no space.
    package func reserve(_ bytes: Int) -> Grant? {
        reservedBytes.add(bytes, ordering: .relaxed)
        let grant = Grant(bytes, of: self)
        return hasSpace(for: 0) ? grant : nil
    }
}
