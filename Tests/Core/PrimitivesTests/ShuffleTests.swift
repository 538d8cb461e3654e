import Primitives
import Testing

@Suite struct ShuffleTests {
    private let key = SHA256.digest(Array("holdfast".utf8))

    /// The expected ranks come from another program.
    @Test(
        arguments: [
            (1, [0]), (2, [0, 1]), (3, [0, 2, 1]), (10, [5, 9, 4, 6, 0, 1, 2, 3, 7, 8]),
        ] as [(UInt32, [UInt32])])
    func ranksFollowFromTheKey(_ count: UInt32, _ ranks: [UInt32]) {
        let shuffle = Shuffle(key: key, count: count)
        #expect((0..<count).map { shuffle.rank(of: $0) } == ranks)
    }

    @Test func aMillionRanksAreComputedWithoutAList() {
        let shuffle = Shuffle(key: key, count: 1_000_003)
        #expect(
            [0, 1, 2, 999_999, 1_000_002].map { shuffle.rank(of: $0) } == [
                317_223, 108_145, 183_788, 929_337, 426_049,
            ])
    }

    /// Each of the 120 orders appears about 100 times, give or take 10. The keys are fixed.
    @Test func allOrdersAreEquallyLikely() {
        var counts: [[UInt32]: Int] = [:]
        for number in 0..<12_000 as Range<UInt64> {
            let key = Digest256(high: UInt128(mix64(number)), low: UInt128(number))
            let shuffle = Shuffle(key: key, count: 5)
            counts[(0..<5).map { shuffle.rank(of: $0) }, default: 0] += 1
        }
        #expect(counts.count == 120)
        let spread = counts.values.reduce(0) { $0 + ($1 - 100) * ($1 - 100) } / 100
        // Chi-squared with 119 degrees of freedom. Each bound is exceeded once in a thousand.
        #expect(74...173 ~= spread)
    }
}
