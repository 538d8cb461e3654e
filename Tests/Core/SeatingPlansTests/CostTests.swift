import API
import SeatingPlans
import Testing

/// A short file may name a million seats, or repeat a long text for each of them. It costs no more
/// than its size and its answer's. Most of these files would otherwise take minutes or gigabytes.
struct CostTests {
    private let long = String(repeating: "X", count: 10_000)

    private func list(_ count: Int, _ separator: String = ",", _ item: (Int) -> String) -> String {
        (1...count).map(item).joined(separator: separator)
    }

    private func requireOneShortError(_ text: String, _ reason: String) throws {
        let errors = errorMessages(text)
        try #require(errors.count == 1)
        let bytes = errors[0].utf8.count
        let hasReason = errors[0].contains(reason)
        #expect(bytes < 600 && hasReason, "\(errors[0].suffix(200))")
    }

    @Test func aRangeWithALongPrefixIsRefusedBeforeItIsExpanded() throws {
        let prefix = long.prefix(1_000)
        try requireOneShortError("Row,Seat\nA,\(prefix)1-200000", "the seat has 1001 bytes")
        try requireOneShortError("Row;Seat\nA;\(prefix)1, ..., \(prefix)9999", "1001 bytes")
        let signs = String(repeating: "!", count: 1_000)
        try requireOneShortError("Row,Seat\nRow\(signs)1-2000,1-2", "the limit is 128")
    }

    @Test func rangesOfRowsOnManyLinesAreRefused() throws {
        let text = "Row,Seat\n" + list(8, "\n") { "1-20000,\($0)-\($0)" }
        try requireOneShortError(text, "too many rows and seats")
    }

    @Test func readingStopsAfterAThousandErrors() {
        let files = [
            "Row,Seat\n1-2000,1-2\n1-2000,1-2", "Row,Seat\n" + list(2_000, "\n") { "\($0),?" },
            #"{"sections": [\#(list(2_000) { _ in "0" })]}"#,
            #"{"zones": [{"rows": [\#(list(2_000) { _ in "0" })]}]}"#,
        ]
        for errors in files.map({ errorMessages($0) }) {
            let count = errors.count
            let last = errors.last
            #expect(count == 1_001 && last == "there may be more errors; correct these first")
        }
    }

    @Test func errorsQuoteOnlyTheBeginningOfALongText() {
        let seat = #"{"seat_number": "1", "position": {"x": 0, "y": 0}}"#
        let rows = list(3) { #"{"row_number": "\#($0)", "seats": [\#(seat)]}"# }
        let files = [
            "Row,Seat (\(long))\nA,1-2\nA,1-2\nB,?", "Row,Seat (\(long)),Seat,Seat\nA,1",
            "Row,Seat,Quantity\nA,,\(long)", "Row,Seat,\nA,1-2,\(long)\nB,1-2,Y",
            #"{"zones": [{"name": "\#(long)", "rows": [\#(rows)]}]}"#,
            #"{"categories": [{"color": "\#(long)"}], "zones": [{"rows": [\#(rows)]}]}"#,
            #"{"sections": [{"id\#(String(repeating: "_", count: 10_000))": 1}]}"#,
        ]
        for file in files {
            let longest = errorMessages(file).map(\.utf8.count).max() ?? 0
            #expect(1..<700 ~= longest, "\(file.prefix(30))")
        }
    }

    @Test func aHeaderWiderThanAnySpreadsheetIsRefused() throws {
        let header = "Row,Seat" + String(repeating: ",", count: 16_383)
        try requireOneShortError(header + "\nA,1-2", "more than 16384 columns")
    }

    @Test func tooManyLinesOrValuesAreRefusedBeforeTheyAreRead() throws {
        let lines = String(repeating: "\nA,1", count: 1_100_000)
        try requireOneShortError("Row,Seat" + lines, "1100000 lines; the limit is")
        try requireOneShortError("[" + String(repeating: "0,", count: 8_000_000), "values")
    }

    /// Normalizing a text sorts the accents of each letter in quadratic time.
    @Test func aLetterWithHundredsOfAccentsIsRefused() throws {
        let letter = "a" + String(repeating: "\u{301}\u{323}", count: 150)
        try requireOneShortError("Row,Seat,Remark\nA,1-2,\(letter)", "too many accents")
    }

    /// Searching a text of flags takes quadratic time.
    @Test func hundredsOfFlagsInARowAreRefused() throws {
        let flags = String(repeating: "🇩🇪", count: 150)
        try requireOneShortError("Row,Seat,Remark\nA,1-2,\(flags)", "flags in a row")
    }

    @Test func manyAccessibleSeatsAreFoundInALongRow() throws {
        let text = "Row,Seat,Accessible\nA,1-40000,2-40000 even"
        let counts = try PlanFile(Array(text.utf8)).plan.counts
        #expect(counts.seats == 40_000 && counts.accessible == 20_000)
    }

    @Test func manyGapsAreComparedWithALongRowOfAnotherSection() throws {
        let text = """
            Section;Row;Seat
            S;A;1, 4, ..., 30001
            T;A;2, 5, ..., 30002
            U;A;40000-900000
            """
        let notes = try PlanFile(Array(text.utf8)).notes
        #expect(notes.first?.hasSuffix("S-A-1 and S-A-4, and 9999 more") == true)
    }

    @Test(
        arguments: [
            ("A;1-200\nA;300-64", "A-200 already appears in line 2, Seat, as do 136 more"),
            ("A;1-99 odd\nA;2-100 even\nA;64-65", "A-64 already appears in line 3"),
            ("A;08-11\nA;8-10", "A-10 already appears in line 2"),
            ("A-1;1-9\nA;B, 1-5..1-6, 1-7..1-7", "A-1-5 already appears in line 2"),
            ("A;1-9, 5", "A-5 appears twice"),
        ])
    func aSeatThatTwoRangesShareIsFound(_ lines: String, _ reason: String) throws {
        try requireOneShortError("Row;Seat\n" + lines, reason)
    }
}
