import Foundation
import Simulation
import TestSupport
import Testing

/// The table that says which seeds have which variant.
@Suite struct VariantTests {
    @Test func seedsOfContinuousIntegrationCoverEveryVariant() throws {
        let script = try String(
            contentsOfFile: "\(repository)/scripts/parts/test-parts", encoding: .utf8)
        let line = try #require(
            script.split(separator: "\n").first { $0.hasPrefix("fixed_seeds=") })
        let seeds = try line.matches(of: /(\d+):(\d+)/).flatMap { range in
            let first = try #require(UInt64(range.1))
            return first..<first + (try #require(UInt64(range.2)))
        }
        #expect(Variant.allCases.filter { !seeds.contains(where: $0.isChosen) } == [])
    }

    @Test func seedHasTheVariantsWhoseRemaindersItLeaves() {
        func variants(_ seed: UInt64) -> [Variant] {
            Variant.allCases.filter { $0.isChosen(by: seed) }
        }
        #expect(variants(122) == [.tills, .variedTills])
        #expect(variants(512) == [.contractOnly, .bank])
        #expect(variants(517) == [.boxOffice])
    }

    /// The first variant of each pair only changes the second, and would do nothing without it.
    @Test(arguments: [
        (Variant.door, Variant.boxOffice), (.agencyWithEventChanges, .agency),
        (.variedTills, .tills), (.lostPaymentProgram, .providerChanges),
        (.wishesWithBoxOffice, .wishes), (.wishesWithCrowds, .wishes),
        (.wishesBeyondQuota, .wishes),
    ])
    func variantOnlyOccursWithTheOneThatItChanges(_ variant: Variant, _ base: Variant) {
        let seeds = (0..<2_048 as Range<UInt64>).filter(variant.isChosen)
        #expect(!seeds.isEmpty && seeds.allSatisfy(base.isChosen))
    }
}
