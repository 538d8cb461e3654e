import API
import SeatingPlans
import Testing

/// A file is UTF-8. Any other gets its line, and the two ways out.
struct EncodingTests {
    private static let table = "Section;Row;Seat\nSüd;A;1-2"

    @Test(
        arguments: [
            (table.unicodeScalars.map { UInt8($0.value) }, 2),
            (table.utf16.flatMap { [UInt8($0), 0] }, 1),
            ("Row;Seat\nA;1-2".utf16.flatMap { [0, UInt8($0)] }, 1),
            (Array("PK\u{3}\u{4}\u{14}\0".utf8), 1),
        ] as [([UInt8], Int)])
    func otherFilesAreRefused(_ file: [UInt8], _ line: Int) throws {
        let errors = errorMessages(file)
        try #require(errors.count == 1)
        #expect(errors[0].hasPrefix("line \(line): "))
        #expect(errors[0].contains("CSV UTF-8") && errors[0].contains("--encoding"))
    }

    @Test func replacementCharacterIsRefusedAsAnEncodingError() {
        #expect(errorMessages("Block,Row,Seat\nS\u{FFFD}d,A,1").first?.contains("encoding") == true)
    }
}
