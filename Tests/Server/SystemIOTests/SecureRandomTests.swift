import SystemIO
import Testing

@Suite struct SecureRandomTests {
    @Test func numbersDoNotRepeat() {
        var random = SecureRandom()
        var seen: Set<UInt128> = []
        for _ in 0..<1_000 { seen.insert(random.nextUInt128()) }
        var numbers: Set<UInt64> = []
        for _ in 0..<1_000 { numbers.insert(random.nextUInt64()) }
        #expect(seen.count == 1_000)
        #expect(numbers.count == 1_000)
    }

    @Test func everyByteOfABufferIsDrawn() {
        #expect(SecureRandom.bytes(count: 0) == [])
        // After thirty draws each byte has been nonzero. The odds against that are 2^-240.
        var union = [UInt8](repeating: 0, count: 1_000)
        for _ in 0..<30 {
            for (offset, byte) in SecureRandom.bytes(count: 1_000).enumerated() {
                union[offset] |= byte
            }
        }
        #expect(!union.contains(0))
    }
}
