import Primitives
import Testing

@testable import Inventory

private struct TestIndex: TableIndex { let position: Int }

extension TestIndex: ExpressibleByIntegerLiteral {
    init(integerLiteral value: Int) { position = value }
}

extension Array {
    fileprivate subscript(index: TestIndex) -> Element { self[index.position] }
}

@Test func rowNumbersCountFromOneAndImpossibleOnesFindNoRecord() {
    var table = SparseTable<OrderIndex, String>()
    table.insert("first", at: table.endIndex)
    #expect(table[OrderIndex(number: 1)] == "first" && table.endIndex.number == 2)
    for number in [0, 2, 1 << 63, UInt64.max] {
        #expect(!table.contains(OrderIndex(number: number)))
    }
}

@Test func aTableOfIdsAgreesWithADictionary() {
    var random = PRNG(seed: 6)
    var table = IDTable<TestIndex>()
    /// The key of the record at each position, or nil if it was removed.
    var records: [UInt128?] = []
    var model: [UInt128: TestIndex] = [:]
    func lookUp(of key: UInt128) -> TestIndex? { table.index(of: key) { records[$0] ?? .max } }
    for _ in 0..<20_000 {
        // A few badly distributed keys, so that they collide, and holes are made and filled.
        let key = UInt128(random.next(below: 700)) << 57
        if let index = model[key], random.next(below: 3) > 0 {
            table.remove(key, at: index)
            records[index.position] = nil
            model[key] = nil
        } else if model[key] == nil {
            table.insert(key, at: TestIndex(position: records.count))
            model[key] = TestIndex(position: records.count)
            records.append(key)
        }
        #expect(lookUp(of: key) == model[key])
    }
    for key in 0..<700 { #expect(lookUp(of: UInt128(key) << 57) == model[UInt128(key) << 57]) }
    table.remove(1, at: 0)
    #expect(lookUp(of: 1) == nil)
}

@Test func idsWithTheSameHashAreDistinguished() {
    let keys: [UInt128] = [5, 5 << 64, 4 << 64 | 1]
    var table = IDTable<TestIndex>()
    for index: TestIndex in 0..<3 { table.insert(keys[index], at: index) }
    for index: TestIndex in 0..<3 { #expect(table.index(of: keys[index]) { keys[$0] } == index) }
    #expect(table.index(of: 6 << 64 | 3) { keys[$0] } == nil)
    table.remove(keys[1], at: 1)
    #expect(table.index(of: keys[1]) { keys[$0] } == nil)
    #expect(table.index(of: keys[2]) { keys[$0] } == 2)
}

@Test func sortedNumbersAreASetInOrder() {
    var numbers = SortedNumbers<UInt64>()
    for number in [3, 1, 2, 3, 9] as [UInt64] { _ = numbers.insert(number) }
    #expect(numbers.numbers == [1, 2, 3, 9])
    _ = numbers.remove(2)
    _ = numbers.remove(4)
    #expect(numbers.numbers == [1, 3, 9])
    _ = numbers.remove(1)
    for number in [2, 3, 5, 10] as [UInt64] { _ = numbers.insert(number) }
    #expect(numbers.numbers == [2, 3, 5, 9, 10])
    #expect(numbers.removeFirst(atMost: 2) == [2, 3])
    #expect(numbers.insert(4) == 1 && numbers.insert(5) == 0)
    #expect(numbers.numbers == [4, 5, 9, 10])
}

@Test func aChunkedArrayKeepsItsElementsAcrossChunks() {
    var array = ChunkedArray<TestIndex, Int>()
    for value in 0..<3_000 { array.append(value) }
    array[1_500] = 7
    #expect(array.count == 3_000)
    #expect(array.indices.allSatisfy { array[$0] == ($0 == 1_500 ? 7 : $0.position) })
}

private struct Numbered: Removable {
    static let vacant = Numbered(number: 0)
    var number: Int
    var isVacant: Bool { number == 0 }
}

@Test func sparseTableFindsRecordsThatComeAndGoInAnyOrder() {
    var (table, model, random) = (SparseTable<TestIndex, Int>(), Set<TestIndex>(), PRNG(seed: 1))
    for _ in 0..<5_000 {
        let index = TestIndex(position: random.next(in: 0...300))
        if model.insert(index).inserted {
            table.insert(-index.position, at: index)
        } else {
            #expect(table[index] == -index.position)
            table.remove(at: index)
            model.remove(index)
        }
    }
    #expect(table.presentIndices == model.sorted() && table.presentCount == model.count)
    #expect(table.count == 301 && !table.contains(-1) && !table.contains(1_000))
}

@Test func recordTableListsItsOccupiedPositions() {
    var table = RecordTable<TestIndex, Numbered>()
    for number in 1...3_000 { table.append(Numbered(number: number)) }
    for index: TestIndex in 0..<2_100 where index != 1_500 { table.remove(at: index) }
    table.skip(to: 9_000)
    table.append(table[1_500])
    #expect(table.presentIndices.map(\.position) == [1_500] + Array(2_100..<3_000) + [9_000])
    #expect(table.count == 9_001)
    for index: TestIndex in [-1, 0, 1_499, 2_099, 3_000, 8_999, 9_001] {
        #expect(!table.contains(index))
    }
    for index: TestIndex in [1_500, 2_100, 9_000] { #expect(table.contains(index)) }
}

#if DEBUG
    /// This holds in a small table too, so a test needn't purge a thousand records to notice.
    @Test func readingAVacantRecordTraps() async {
        await #expect(processExitsWith: .failure) {
            var table = RecordTable<TestIndex, Numbered>()
            table.append(.vacant)
            _ = table[0].number
        }
    }
#endif

@Test func keyDigestIsTheSameInEveryVersion() {
    // hashlib.sha256((3 << 56 | 3).to_bytes(8, "big") + b"k-1").digest()[:16]
    #expect(KeyDigest.of(.amendment, "k-1") == 0xd08e_fe2e_7274_25f8_776c_b1be_51b6_f98e)
}

@Test func keyHashDependsOnTableEventAndTextLengths() {
    let names = [
        KeyHash.of(.hold, eventNumber: 1, "ab", "c"),
        KeyHash.of(.hold, eventNumber: 1, "a", "bc"),
        KeyHash.of(.hold, eventNumber: 2, "ab", "c"),
        KeyHash.of(.purchase, eventNumber: 1, "ab", "c"),
        KeyHash.of(.user, "ab"),
        KeyHash.of(.user, "abc"),
    ]
    #expect(Set(names).count == names.count)
    #expect(KeyHash.of(.hold, eventNumber: 1, "ab", "c") == names[0])
    // Both halves depend on the text.
    #expect(Set(names.map { UInt64(truncatingIfNeeded: $0) }).count == names.count)
    #expect(Set(names.map { UInt64(truncatingIfNeeded: $0 >> 64) }).count == names.count)
}
