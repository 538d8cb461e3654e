import Testing

@testable import Organizer

struct RandomRepairTests {
    private static let seedsPerBatch: UInt64 = 50

    /// Ten batches have 2,000 rounds.
    @Test(arguments: 0..<10 as Range<UInt64>)
    func everyRoundEndsAsBeforeTheLossOrWithALine(batch: UInt64) throws {
        var (count, asBefore) = (0, 0)
        var situations: Set<Round.Situation?> = []
        for seed in batch * Self.seedsPerBatch..<(batch + 1) * Self.seedsPerBatch {
            for round in try Round.play(seed: seed) {
                count += 1
                situations.insert(round.situation)
                if round.isAsBefore, round.lines.isEmpty { asBefore += 1 }
                let diary = round.theatre.diary + round.lines.map(\.advice)
                #expect(round.faults == [], "seed \(seed):\n\(diary.joined(separator: "\n"))")
            }
        }
        #expect(asBefore * 10 > count * 6, "a line for everything would pass the other check")
        // Some situations are too rare for every batch to have them.
        if batch == 0 { #expect(Round.Situation.allCases.allSatisfy(situations.contains)) }
    }

    #if MUTANTS
        @Test(arguments: RepairBug.allCases.filter { !RepairBug.inCharges.contains($0) })
        func roundsFindAPlantedBug(_ bug: RepairBug) throws {
            let seed = try RepairBug.planted.withValue(bug) {
                try (0..<200).first { seed in
                    try Round.play(seed: seed).contains {
                        $0.faults.contains { $0.hasPrefix("no line says") }
                    }
                }
            }
            #expect(seed != nil)
        }
    #endif
}
