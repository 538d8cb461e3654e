import HTTPProtocol
import Testing

@testable import Organizer

struct RandomRepairTests {
    private static let seedsPerBatch: UInt64 = 50

    /// Ten batches have 2,000 rounds.
    @Test(arguments: 0..<10 as Range<UInt64>)
    func everyRoundEndsAsBeforeTheLossOrWithALine(batch: UInt64) throws {
        var (count, asBefore) = (0, 0)
        for seed in batch * Self.seedsPerBatch..<(batch + 1) * Self.seedsPerBatch {
            for round in try Round.play(seed: seed) {
                count += 1
                if round.isAsBefore, round.lines.isEmpty { asBefore += 1 }
                let diary = round.theatre.diary
                #expect(round.faults == [], "seed \(seed):\n\(diary.joined(separator: "\n"))")
            }
        }
        #expect(asBefore * 10 > count * 7, "a line for everything would pass the other check")
    }

    @Test(arguments: PlantedBug.allCases)
    func roundsFindAPlantedBug(_ bug: PlantedBug) throws {
        let seed = try (0..<100).first { seed in
            try Round.play(seed: seed) { comparison in
                comparison.lines = comparison.lines.compactMap(bug.spoil)
            }.contains { $0.faults.contains { $0.hasPrefix("no line says") } }
        }
        #expect(seed != nil)
    }
}

/// A mistake in the rules. Each must show as a difference that no line explains.
enum PlantedBug: CaseIterable {
    case lostOrderForgotten, soldInAnotherName, feeForgotten, goodwillForgotten, handoverForgotten
    case payoutForgotten, disputeForgotten, priceForgotten, nobodyTold

    /// Returns the line as the faulty rules would have it.
    func spoil(_ line: Comparison.Line) -> Comparison.Line? {
        var line = line
        switch (self, line.step) {
        case (.lostOrderForgotten, .honour), (.goodwillForgotten, .refund),
            (.handoverForgotten, .give), (.payoutForgotten, .confirmRefund),
            (.disputeForgotten, .recordSellersDispute), (.priceForgotten, .changeEvent),
            (.nobodyTold, nil):
            return nil
        case (.soldInAnotherName, .honour(let booking, let isKept)):
            let other = Booking(
                order: booking.order, former: booking.former, reference: booking.reference,
                seller: Seller(name: "other", organization: nil))
            line.step = .honour(other, isKept: isKept)
        case (.feeForgotten, .cancel(let order, let seats, _)):
            line.step = .cancel(order, seats: seats, refund: nil)
        default: break
        }
        return line
    }
}
