import SeatingPlans
import Testing

/// Every unreadable line is named, with advice on how to fix it.
struct TableErrorTests {
    @Test func everyInvalidLineIsNamed() {
        let text = """
            Section,Row,Seat,Accessible,Standing
            Stalls,A,1-12,maybe,
            Stalls,,1-12,,
            Stalls,C,,,
            stalls,D,1-12,,
            Stalls,E,1-12,,
            Stalls,E,12-14,,
            PIT,,,,many
            PIT,F,1,,400
            Stalls,G,1,3,5,7
            """
        #expect(
            errorMessages(text) == [
                "line 2, Accessible \"maybe\": must be yes, no or seats of this line such as "
                    + "1,2; a single seat needs a line of its own",
                "line 3, Row: is empty; fill it in on each line",
                "line 4, Seat: is empty",
                "line 5, Section \"stalls\": is spelled \"Stalls\" in line 2; use one spelling",
                "line 7, Seat: the seat Stalls-E-12 already appears in line 6, Seat",
                "line 8, Standing \"many\": must be a whole number, written as 1200",
                "line 9, Row \"F\": must be empty for standing places, which have no rows or "
                    + "seats",
                "line 10 \"7\": is past the last column; name every column, and put a list of "
                    + "seats in quotes, such as \"1,3,5\"",
            ])
    }

    @Test(
        arguments: [
            ("", "empty"), (" \n\n", "empty"), ("Hall of 20 seats", "no line names the columns"),
            ("Section,Row\nA,1", "no column is named Seat"),
            ("Seat,Block\n1,A", "no column is named Row"),
            ("Row,Seat", "the file has no seats"), ("Row,Price/Seat\nA,45", "is named Seat"),
            ("Row,Seat\nA,\"1,2\nB,3", "is never closed"),
            ("Row,Seat,Platz\nA,1,1", "means the same as"),
            ("Sectoin,Row,Seat\nA,B,1", "\"section\"?"),
            ("{\"a\": 1}", "not a seating plan"),
            ("{\"zones\": [}", "not valid JSON: line 1, column 12"),
            ("Section,Standing\nPIT,1.000", "whole number"),
            ("Row,Seat\n1E+00,1-2", "Row \"1E+00\": is a number in scientific notation"),
            ("Section,Row,Seat,Quantity\nS,A,,20", "write 1-20"),
            ("Section,Row,Seat,Quantity\nS,A,1-19,20", "number of seats, 19"),
            ("Section,Row,Seat\nS,A,1-2\nBalcony,,", "has no seats"),
            ("Section,Standing\nPIT,400\nTotal,400", "line 3, Section \"Total\": is a total"),
            (
                "Row,Seat,Color\nA,1-2,\u{1B}[1m",
                "line 2, Color \"?[1m\": contains a control character"
            ),
        ])
    func fileThatIsNotAPlanIsRefusedWithTheReason(_ text: String, _ reason: String) throws {
        let errors = errorMessages(text)
        try #require(errors.count == 1)
        #expect(errors[0].contains(reason))
    }

    @Test func mixedEncodingsAreNotGuessed() {
        let bytes = Array("Row,Seat\nSüd,1\nS".utf8) + [0xFC] + Array("d,2".utf8)
        #expect(errorMessages(bytes).first?.hasPrefix("line 3: this isn't text in UTF-8") == true)
    }

    @Test func planHasTheLimitsOfAVenue() {
        let rows = (1...21).map { "R\($0),1-50000" }.joined(separator: "\n")
        #expect(
            errorMessages("Row,Seat\n" + rows) == [
                "line 22, Seat: these exceed the limit of 1000000 places in a venue"
            ])
        #expect(errorMessages("Row,Seat\n1-9999,1-999999").first?.contains("makes 99989") == true)
        let name = String(repeating: "n", count: 129)
        #expect(
            errorMessages("Row,Seat\n\(name),1-2")
                == ["line 2, Row \"\(name)\": has 129 bytes; the limit is 128"])
        let labels = (1...201).map { "R\($0),\"1-1000,a\"" }.joined(separator: "\n")
        #expect(
            errorMessages("Row,Seat\n" + labels) == [
                "the file has 201201 seats in rows that aren't numbered 1, 2, 3 without a gap; the "
                    + "limit is 200000"
            ])
    }
}
