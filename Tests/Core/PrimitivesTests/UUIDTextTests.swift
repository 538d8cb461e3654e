import Testing

@testable import Primitives

@Suite struct UUIDTextTests {
    private func number(_ text: String) -> UInt128? {
        var text = text
        return text.withUTF8 { UInt128(uuid: UnsafeRawBufferPointer($0)) }
    }

    @Test func aUUIDConvertsToAndFromANumber() {
        let text = "8b1f3c0e-8f7e-4a59-9c57-3c1b5c3f8a11"
        #expect(number(text) == 0x8b1f_3c0e_8f7e_4a59_9c57_3c1b_5c3f_8a11)
        #expect(number(text)?.uuidText == text)
        #expect((0 as UInt128).uuidText == "00000000-0000-0000-0000-000000000000")
        #expect(number("ffffffff-ffff-ffff-ffff-ffffffffffff") == .max)
    }

    /// Any text that is accepted as a UUID must be written back unchanged.
    @Test(
        arguments: [
            "", "8B1F3C0E-8F7E-4A59-9C57-3C1B5C3F8A11", "8b1f3c0e8f7e4a599c573c1b5c3f8a11",
            "8b1f3c0e-8f7e-4a59-9c57-3c1b5c3f8a1", "8b1f3c0e-8f7e-4a59-9c57-3c1b5c3f8a111",
            "8b1f3c0e08f7e-4a59-9c57-3c1b5c3f8a11", "8b1f3c0e-8f7e-4a59-9c57-3c1b5c3f8a1-",
            "8b1f3c0e-8f7e-4a59-9c57-3c1b5c3f8a1g",
        ])
    func aUUIDHasOneTextForm(_ text: String) { #expect(number(text) == nil) }
}
