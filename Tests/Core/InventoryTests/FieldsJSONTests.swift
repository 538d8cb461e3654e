import Inventory
import Primitives
import Testing

@Test func numbersBeyondInt64AreStoredWithAllTheirDigits() {
    var random = PRNG(seed: 1)
    var numbers: [UInt128] = [1 << 63, .max]
    var power: UInt128 = 1_000_000_000_000_000_000
    for _ in 19...38 {
        power *= 10
        numbers += [power - 1, power, power + 1]
    }
    for shift in 0...64 { numbers.append(UInt128(random.next() | 1 << 63) << shift) }
    for number in numbers {
        var json = FieldsJSON { _, _ in }
        json.appendValue("", number)
        #expect(String(decoding: json.text, as: UTF8.self) == "\"\(number)\"")
    }
}
