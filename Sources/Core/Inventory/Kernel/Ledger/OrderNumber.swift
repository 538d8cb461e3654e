import Primitives

/// A name for an order that people can read out, such as `46DS-9KQ2`: characters 5 to 12 of its id.
/// That leaves 88 bits of the id secret.
package struct OrderNumber: Hashable, Sendable {
    private let bits: UInt128

    package init(_ id: OrderID) { bits = (id.bits >> 84) & 0xFF_FFFF_FFFF }

    /// Reads it in any case, and with the letters that people mistake for digits.
    package init?(typed text: String) {
        let digits = text.lowercased().filter { !"- #".contains($0) }
            .flatMap { ($0 == "o" ? "0" : $0 == "i" || $0 == "l" ? "1" : $0).utf8 }
        guard digits.count == 8, let bits = digits.withUnsafeBufferPointer(Base32.number) else {
            return nil
        }
        self.bits = bits
    }

    package var text: String {
        String(unsafeUninitializedCapacity: 9) { text in
            Base32.writeBase32(bits >> 20, to: text.extracting(0..<4))
            text[4] = UInt8(ascii: "-")
            Base32.writeBase32(bits & 0xF_FFFF, to: text.extracting(5..<9))
            for place in 0..<9 where text[place] >= UInt8(ascii: "a") { text[place] -= 32 }
            return 9
        }
    }
}
