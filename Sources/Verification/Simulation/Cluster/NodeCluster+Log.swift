import NodeCore
package import Primitives
import Raft
import WriteAheadLog

// Simulates the thread that writes a node's log. It takes all pending writes, writes them with one
// sync, and reports to the core. `slot` is the node's index in `machines`.
extension NodeCluster {
    /// How long the log must be idle before it does background work.
    private static let logIdleNanoseconds: UInt64 = 20_000_000
    /// How long the log waits before it retries a full disk.
    private static let refusalNanoseconds: UInt64 = 100_000_000

    mutating func beginSync(_ slot: Int) {
        let machine = machines[slot]
        guard machine.isUp, machine.writesTaken == nil, machine.logSyncing == .delayed,
            !machine.log.pending.isEmpty
        else { return }
        machine.writesTaken = machine.log.pending.count
        schedule(
            .synced(slot: slot, boot: machine.boot),
            after: draw(timings.logSyncMicroseconds) + machine.syncDelayNanoseconds
                + (machine.log.refused != nil ? Self.refusalNanoseconds : 0))
    }

    mutating func endSync(_ slot: Int) {
        let machine = machines[slot]
        guard let count = machine.writesTaken else { return }
        machine.writesTaken = nil
        // If the test has since switched to manual syncing, the log waits for the test.
        guard machine.logSyncing == .delayed else { return }
        sync(slot, writes: count)
        beginSync(slot)
        if machine.isUp, machine.log.pending.isEmpty { awaitIdleTime(slot) }
    }

    private mutating func awaitIdleTime(_ slot: Int) {
        let machine = machines[slot]
        machine.logIdleAt = time + Self.logIdleNanoseconds
        guard !machine.awaitsIdleTime else { return }
        machine.awaitsIdleTime = true
        schedule(.logIdle(slot: slot, boot: machine.boot), after: Self.logIdleNanoseconds)
    }

    mutating func useIdleTime(_ slot: Int) {
        let machine = machines[slot]
        guard time >= machine.logIdleAt else {
            return schedule(
                .logIdle(slot: slot, boot: machine.boot), after: machine.logIdleAt - time)
        }
        machine.awaitsIdleTime = false
        do throws(WALError) {
            try machine.log.useIdleTime()
        } catch {
            failLog(slot, error)
        }
    }

    private mutating func sync(_ slot: Int, writes count: Int) {
        do throws(WALError) {
            if let report = try machines[slot].log.sync(count) { feed(.durable(report), slot) }
        } catch {
            failLog(slot, error)
        }
    }

    /// Ends the node's process after an error of its log.
    mutating func failLog(_ slot: Int, _ error: WALError) {
        machines[slot].logError = error
        crash(
            machines[slot].id, machines[slot].log.isPowerLost ? .powerLost : .killed,
            because: "\(error)")
        notifyDriver(.ended(machines[slot].id))
    }

    /// Finishes the oldest `count` writes of a node whose log is synced by hand.
    package mutating func sync(_ id: NodeID, writes count: Int = .max) {
        let slot = slot(id)
        guard machines[slot].isUp else { return }
        sync(slot, writes: count)
    }

    /// From now on, the node's writes are synced automatically.
    package mutating func syncAutomatically(_ id: NodeID) {
        machines[slot(id)].logSyncing = .delayed
        beginSync(slot(id))
    }
}
