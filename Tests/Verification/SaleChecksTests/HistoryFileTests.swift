import SaleChecks
import Primitives
import Testing

@Suite struct HistoryFileTests {
    private let header = #"{"history":"holdfast","version":1,"clock_tolerance_ms":0}"#

    @Test func aHistoryFileCanBeReadInPieces() throws {
        let lines: [Lines.Line] = [
            .held("k", ["A", "B"], id: "h").at(0, 10), .dropped("h", ["A"], kept: ["B"]).at(20, 30),
            .refusedHold("l", ["B"], taken: ["B"], "held").at(40, 50),
            .lostRelease("h").at(60, nil),
        ]
        var reader = HistoryReader()
        for byte in Lines.file(lines) { try reader.read([byte]) }
        let history = try reader.finish()
        #expect(history == (try Lines.history(lines)))
        #expect(history.operations.count == lines.count)
    }

    @Test(arguments: [
        (["{}"], "line 1: the first line must say"),
        ([], "line 1: the file is empty: the first line is missing"),
        ([#"{"history":"holdfast","version":9}"#], "line 1: version is 9; this program reads 1"),
        (["-", "nonsense"], "line 2"),
        (["-", #"{"process":1,"call":1,"op":"sing","outcome":"ok"}"#], "line 2: op is \"sing\""),
        (
            [
                "-",
                #"{"process":1,"call":9,"return":1,"op":"release","hold_id":"h","outcome":"ok"}"#,
            ],
            "line 2: return is before call"
        ),
        (
            ["-", #"{"process":1,"call":9,"op":"release","hold_id":"h","outcome":"ok"}"#],
            "line 2: return is missing"
        ),
        (
            [
                "-", #"{"process":1,"call":9,"op":"release","hold_id":"h","outcome":"unknown"}"#,
                #"{"process":1,"call":9,"op":"release","outcome":"unknown"}"#,
            ], "line 3: hold_id is missing"
        ),
    ]) func anInvalidHistoryFileIsRefusedWithItsLine(lines: [String], message: String) {
        let text = lines.map { ($0 == "-" ? header : $0) + "\n" }.joined()
        let error = #expect(throws: HistoryError.self) {
            try HistoryReader.history(Array(text.utf8))
        }
        #expect(error?.description.hasPrefix(message) == true, "\(String(describing: error))")
    }
}
