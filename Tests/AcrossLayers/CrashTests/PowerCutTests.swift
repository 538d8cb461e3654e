import Primitives
import SimulatedDisks
import SystemIO
import Testing

@testable import NodeDirectory

/// Power fails at any operation of a node's storage, with log and SQLite on one simulated disk.
/// Each unsynced sector and file name may be lost or kept.
@Suite struct PowerCutTests {
    /// The disk as it was when the power failed.
    private struct Moment {
        var disk: SimulatedDisk
        var promises: Promises
    }

    private static let lives: UInt64 = 3
    private static let stepsPerLife = 120

    /// Several runs, each starting from what a power cut left of the previous one. Power cuts at
    /// many operations of each run are checked, including startup. The last one takes effect.
    @Test(arguments: Effort.powerCutSeeds)
    func aPowerCutLosesNothingPromisedAndInventsNothing(_ seed: UInt64) throws {
        var random = PRNG(seed: seed)
        let medium = Medium(SimulatedDisk())
        try medium.mount {
            var disk = SharedDisk(medium: medium)
            try NodeFiles.make(medium.name, on: &disk)
            var promises = Promises.none
            var history = History(seed: seed)
            var cuts = 0
            for instance in 0..<Self.lives {
                let moments = try live(on: medium, seed, instance, promises, &random)
                for (number, moment) in moments.enumerated() {
                    medium.disk = moment.disk
                    medium.disk.crash(random: &random)
                    let found = medium.disk
                    let context: Comment = "seed \(seed), life \(instance), moment \(number)"
                    #expect(throws: Never.self, context) {
                        try check(medium, moment.promises, &history)
                    }
                    medium.disk = found
                    promises = moment.promises
                }
                cuts += moments.count
            }
            Effort.report("power cuts, seed \(seed)", "\(cuts) in \(history.entries.count) entries")
        }
    }

    private func live(
        on medium: Medium, _ seed: UInt64, _ instance: UInt64, _ promises: Promises,
        _ random: inout PRNG
    ) throws -> [Moment] {
        var moments: [Moment] = []
        var promises = promises
        var operations = medium.disk.operations
        var choice = PRNG(seed: random.next())
        medium.watch = { [unowned medium] in
            guard medium.disk.operations != operations else { return }
            operations = medium.disk.operations
            guard choice.next(below: Effort.powerCutsOneIn) == 0 else { return }
            moments.append(Moment(disk: medium.disk, promises: promises))
        }
        defer { medium.watch = nil }
        let recovered = try NodeFiles.recover(medium.name, on: SharedDisk(medium: medium))
        var storage = try NodeStorage(recovered, seed: seed, instance: instance)
        for _ in 0..<Self.stepsPerLife {
            try storage.step()
            promises = storage.promises
        }
        return moments
    }

    private func check(
        _ medium: Medium, _ promises: Promises, _ history: inout History
    ) throws {
        let recovered = try NodeFiles.recover(medium.name, on: SharedDisk(medium: medium))
        let store = try #require(recovered.store.take())
        try history.check(recovered, store, after: .ofTheMachine, promises)
    }

    /// Either a start reports that there is no node yet, or the node is complete.
    @Test(arguments: UInt64(0)..<6)
    func aPowerCutDuringInitialisationLeavesNoNodeOrAWholeOne(_ seed: UInt64) throws {
        var random = PRNG(seed: seed)
        let medium = Medium(SimulatedDisk())
        try medium.mount {
            var moments: [SimulatedDisk] = []
            var operations = 0
            medium.watch = { [unowned medium] in
                // Safe to skip: `moments` is checked below.
                guard medium.disk.operations != operations else { return }
                operations = medium.disk.operations
                moments.append(medium.disk)
            }
            var disk = SharedDisk(medium: medium)
            try NodeFiles.make(medium.name, on: &disk)
            medium.watch = nil
            let last = moments.count - 1
            var nodes = 0
            var history = History(seed: seed)
            for (number, moment) in moments.enumerated() {
                medium.disk = moment
                medium.disk.crash(random: &random)
                let hasNode = medium.disk.contents(of: "\(medium.name)/identity") != nil
                #expect(hasNode || number < last, "an initialisation was reported and is lost")
                // Safe to skip: the last moment must have a node.
                guard hasNode else { continue }
                nodes += 1
                #expect(throws: Never.self, "seed \(seed), operation \(number) of \(last)") {
                    try check(medium, .none, &history)
                }
            }
            #expect(nodes < moments.count)
        }
    }
}
