import Fuzzing
import Primitives
import Testing

/// Checks every target's properties on its seeds, on past findings, and on thousands of mutations
/// of both.
struct PropertyTests {
    @Test(arguments: FuzzTarget.allCases) func propertiesHoldForMutatedSeeds(target: FuzzTarget) {
        let findings = Finding.all.filter { $0.target == target }.map(\.input)
        var mutator = Mutator(
            target.seeds + findings, bytesMax: target.inputBytesMax, random: PRNG(seed: 1))
        var verdicts: Set<Verdict> = []
        // Each input of the API target needs its own node.
        for _ in 0..<(target == .api ? 200 : 2_000) {
            let input = mutator.next()
            do throws(BrokenProperty) {
                verdicts.insert(try target.check(input))
            } catch {
                Issue.record(
                    "not so: \(error): Finding(.\(target.rawValue), \"\(Hex.encode(input))\")")
                return
            }
        }
        #expect(verdicts == [.accepted, .refused])
    }

    @Test(arguments: FuzzTarget.allCases) func seedsReachTheProperties(target: FuzzTarget) throws {
        let verdicts = try target.seeds.map { seed in try target.check(seed) }
        #expect(verdicts.contains(.accepted))
        #expect(target.seeds.allSatisfy { $0.count <= target.inputBytesMax })
    }

    @Test(arguments: Finding.all.indices) func propertiesHoldForPastFindings(number: Int) {
        let finding = Finding.all[number]
        #expect(!finding.input.isEmpty)
        #expect(throws: Never.self) { try finding.target.check(finding.input) }
    }
}
