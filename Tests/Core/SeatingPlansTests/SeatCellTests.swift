import API
import SeatingPlans
import Testing

/// The ways in which people write a row's seats into a cell.
struct SeatCellTests {
    private func row(_ cell: String, accessible: String = "") throws -> String {
        let text = try sections("Row;Seat;Wheelchair\nA;\(cell);\(accessible)\nA;999;")
        let start = try #require(text.firstRange(of: #""seats":"#)).upperBound
        return String(text[start...].dropLast(4)).replacing(#","999""#, with: "")
    }

    @Test(
        arguments: [
            ("1-4", #"["1","2","3","4"]"#), ("1..4", #"["1","2","3","4"]"#),
            ("1 – 4", #"["1","2","3","4"]"#), ("1 to 4", #"["1","2","3","4"]"#),
            ("4-1", #"["4","3","2","1"]"#), ("08-10", #"["08","09","10"]"#),
            ("A1-A3", #"["A1","A2","A3"]"#), ("7", #"["7"]"#), ("12.0", #"["12"]"#),
            ("1-6 odd", #"["1","3","5"]"#), ("1 bis 4 gerade", #"["2","4"]"#),
            ("1,3,5", #"["1","3","5"]"#), ("1-3, 5, 7a", #"["1","2","3","5","7a"]"#),
            ("1-2, aisle, 3-4", #"["1","2",null,"3","4"]"#), ("L-12", #"["L-12"]"#),
            ("１２", #"["12"]"#), ("'1-2", #"["1","2"]"#), ("=\"1-2\"", #"["1","2"]"#),
            ("Gang, 1, Gang", #"["1",null]"#), ("1, 234", #"["1","234"]"#),
        ])
    func seatsAreListedInManyWays(_ cell: String, _ seats: String) throws {
        #expect(try row(cell) == seats)
    }

    @Test(
        arguments: [
            ("yes", #"[{"id":"1","accessible":true},{"id":"2","accessible":true}]"#),
            ("nein", #"["1","2"]"#), ("2-2", #"["1",{"id":"2","accessible":true}]"#),
        ])
    func accessibleSeatsAreMarked(_ cell: String, _ seats: String) throws {
        #expect(try row("1-2", accessible: cell) == seats)
    }

    /// Spreadsheets change what they take for a date or a number.
    @Test(
        arguments: [
            ("12-Jan", "date"), ("01. Dez", "date"), ("Jan-12", "date"), ("1/12", "several seats"),
            ("01.12.", "date"),
            ("12.01.2026", "date"), ("2026-12-01", "date"), ("46034", "date"),
            ("1.5", "may be a number"), ("1E+02", "scientific notation; write all its digits"),
            ("12,0", "as 12, 0"), ("1,234", "as 1, 234"), ("#REF!", "spreadsheet"),
            ("n/a", "is a placeholder for a missing value; seats are 12, 1-24 or 1,3,5"),
            ("1 3 5", "commas"), ("A-F", "write A,B,C"),
            ("2a-2c", "is not a range of numbers such as 1-24; list the seats, such as 2a,2b,2c"),
            ("1,,3", "between two commas"),
            ("1-99999999", "is a range of more than 1000000 numbers; correct its ends"),
        ])
    func ambiguousSeatCellIsRefused(_ cell: String, _ reason: String) throws {
        let errors = errorMessages("Row;Seat\nA;1-9\nB;\(cell)\nB;999")
        try #require(errors.count == 1)
        #expect(errors[0].hasPrefix("line 3, Seat \"\(cell)\": "))
        #expect(errors[0].contains(reason))
    }

    @Test func lineMayDescribeSeveralRows() throws {
        let text = "Row,Seat\n1-3,1-20\n\"A, B\",1-10\n\"Box 1, left\",1-2"
        let rows = try sections(text).split(separator: #"{"id":""#).dropFirst(2).map {
            String($0.prefix { $0 != "\"" })
        }
        #expect(rows == ["1", "2", "3", "A", "B", "Box 1, left"])
        #expect(try PlanFile(Array(text.utf8)).plan.counts.seats == 82)
        #expect(
            errorMessages("Row,Seat\nA-F,1-20") == [
                #"line 2, Row "A-F": may skip some letters; write A,B,C"#
            ])
    }

    /// Twenty seats, or number 20?
    @Test func singleNumberThatMayBeARowLengthIsRefused() {
        #expect(
            errorMessages("Row,Seats\nA,20\nB,1\nC,1\nC,2\nD,7-7") == [
                #"line 2, Seats "20": may be one seat or 20 seats; write 20-20 or 1-20"#
            ])
    }
}
