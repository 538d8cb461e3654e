import NodeCore
import Primitives
import Raft
import SaleChecks

// The last fault of runs with the variant `unevenBoots`: all machines restart, a minority of them
// with wrong clocks, and in any order. For a while, the wrong clocks may be most of those that run.
// `ClockCheck` judges the entries that are made meanwhile.
extension NodeCluster {
    mutating func bootWithWrongClocks(_ random: inout PRNG) {
        guard ids.count > 2, machines.allSatisfy(\.isUp), let leader,
            core(leader).raft.voterSets.voters.count == ids.count, safety.forgetWrongClocks()
        else { return }
        for id in ids { crash(id, .killed) }
        run(for: .seconds([1, 30].pick(&random)))
        var order = ids.shuffled(&random)
        let errors = [700, 8_000, 3_600_000, -700, -8_000, -3_600_000].map { Milliseconds($0) }
        let sharedError = [nil, errors.pick(&random)].pick(&random)
        for id in order.prefix(ids.count / 2) {
            self[id].skew = sharedError ?? errors.pick(&random)
        }
        recordClocks()
        if random.next(below: 3) == 0 { order = order.shuffled(&random) }
        for id in order {
            start(id)
            makeEntries(forSeconds: [0, 2, 6].pick(&random))
        }
        makeEntries(forSeconds: 2)
        for _ in 0..<20 where !hasWorkingLeader { makeEntries(forSeconds: 1) }
        if canElect, !hasWorkingLeader { safety.violate(.service, disagreement) }
        checkClockAlarms()
    }

    /// Checks that the operator hears of a wrong clock among right ones, and of a log that is far
    /// ahead. Call it once the clocks have been as they are for some seconds.
    mutating func checkClockAlarms() {
        guard hasWorkingLeader, let leader else { return }
        let now = ClockCheck.trueTime(at: time)
        let running = core(leader).raft.voterSets.voters.filter { self[$0].isUp }
        let errors = running.map { abs((wall($0) - now).rawValue) }
        func expect(_ alarm: Impairment) {
            if running.contains(where: { core($0).impairments.contains(alarm) }) { return }
            safety.violate(.alarmRaised, "no node reports \(alarm)")
        }
        if errors.allSatisfy({ $0 < 100 }) {
            if safety.lastStamp - now > .seconds(11) { expect(.logClockAhead) }
        } else if errors.contains(where: { $0 < 100 }), errors.contains(where: { $0 > 1_000 }) {
            expect(.clockDiffers)
        }
    }

    private mutating func makeEntries(forSeconds seconds: Int) {
        for _ in 0..<seconds {
            if let leader { submitEvent(Int(milliseconds), to: leader) }
            run(for: .seconds(1))
            restartAfterSnapshots()
        }
    }
}
