import Inventory
import NodeCore
import Primitives
import Raft
import Simulation

extension NodeCoreConfiguration {
    /// Writes changed rows to the files soon, and lets at most `rowsMax` of them wait.
    mutating func writeSoon(rowsMax: Int) {
        writeBehindInterval = Milliseconds(100)
        writeBehindRowsMax = rowsMax
    }
}
