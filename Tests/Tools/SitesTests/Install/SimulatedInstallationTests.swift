import Testing

/// The real installer against machines in memory, which are down, full or edited, while it is
/// killed between any two steps, or a second installer runs.
struct SimulatedInstallationTests {
    private static let seeds: Range<UInt64> = 0..<350
    /// Where the search for a rare bug begins, which only saves time.
    private static let firstSeeds: [SimulatedMachines.Bug: Int] = [
        .noLocks: 86, .noJournal: 33, .lateEditOverwritten: 35, .programsBeforeNodes: 20,
        .noStopBeforeRestore: 16, .dataSentAgain: 16,
    ]

    @Test func noInstallationStopsAMajorityOrLeavesASiteThatTheNextRunCannotFinish() {
        var runCount = 0
        for seed in Self.seeds {
            let operators = SimulatedOperators(seed: seed)
            let violations = operators.play()
            #expect(violations == [], "seed \(seed):\n\(operators.trace.joined(separator: "\n"))")
            runCount += operators.runCount
        }
        #expect(runCount >= 2_000)
    }

    @Test(arguments: SimulatedMachines.Bug.allCases)
    func theSimulatedInstallationsFindAPlantedBug(_ bug: SimulatedMachines.Bug) {
        let isFound = Self.seeds.dropFirst(Self.firstSeeds[bug] ?? 0).contains { seed in
            SimulatedOperators(seed: seed, bug: bug).play().contains { $0.has(bug.symptom) }
        }
        #expect(isFound)
    }
}
