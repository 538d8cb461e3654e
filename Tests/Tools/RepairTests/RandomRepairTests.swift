import Testing

@testable import Organizer

struct RandomRepairTests {
    private static let seedsPerBatch: UInt64 = 40

    /// About 1,400 rounds in all.
    @Test(arguments: Round.Kind.allCases, 0..<3 as Range<UInt64>)
    func aRepairKeepsItsPromisesAfterARandomLoss(_ kind: Round.Kind, batch: UInt64) throws {
        var (restored, lines) = (0, 0)
        for seed in batch * Self.seedsPerBatch..<(batch + 1) * Self.seedsPerBatch {
            for round in try Round.play(seed: seed, kind) {
                restored += round.restoredCount
                lines += round.findings.count
                let diary = round.theatre.diary + round.findings.map(\.text)
                #expect(round.faults == [], "seed \(seed):\n\(diary.joined(separator: "\n"))")
            }
        }
        #expect(restored > lines, "a line for everything would pass the other check")
    }
}
