import Primitives

/// Something that doesn't work although the node answers. Probes, the status and the log report it.
package enum Impairment: CaseIterable, Sendable {
    // Impairments of the cluster, as far as this node knows.

    /// Too many members are short of disk space, so new business is refused.
    case storageFull
    /// A member is short of memory, with the same effect.
    case memoryFull
    /// This leader can't commit anything.
    case writesStalled
    /// This leader's files are too far behind for more writes.
    case overloaded
    /// Members' states differ, so there is no leader.
    case stateDisputed
    /// The log has stamps from the future, so sales open and close too early.
    case logClockAhead

    // Impairments of this node.

    /// Its disk is short of space, or rejects writes.
    case diskFull
    /// Its log takes too long to sync writes.
    case logStalled
    case clockDiffers
    case filesDamaged
}
