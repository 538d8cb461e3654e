import API
import SeatingPlans
import Testing

/// Seats that follow each other in a table, but not in the hall.
struct NeighbourTests {
    private func notes(_ text: String) throws -> [String] { try PlanFile(Array(text.utf8)).notes }

    @Test(
        arguments: [
            ("2-29", "1,30", #"["1",null,"30"]"#), ("3-3", "1,2,4", #"["1","2",null,"4"]"#),
            ("3-7 odd", "9,1", #"["9",null,"1"]"#), ("A2-A8", "A1,A9", #"["A1",null,"A9"]"#),
            // The two sides of a hall, and a row with the same name on another floor.
            ("2,4,6", "1,3,5", #"["1","3","5"]"#), ("1-9", "1,2,4", #"["1","2","4"]"#),
        ])
    func seatsOfAnotherSectionSplitARow(_ inner: String, _ outer: String, _ row: String) throws {
        let text = "Kategorie;Reihe;Platz\nKat. 1;3;\(inner)\nKat. 2;3;\(outer)"
        #expect(try sections(text).contains(row))
        #expect(try notes(text).contains { $0.hasPrefix("an aisle") } == row.contains("null"))
    }

    @Test func aJumpInTheNumbersIsNoted() throws {
        #expect(
            try notes("Row;Seat\nA;1-4, 20-24\nB;1-12, 14\nC;1, aisle, 9\nD;1, 9") == [
                "seats whose numbers are far apart are sold as neighbours: A-4 and A-20, and 1 "
                    + "more; write aisle between them if they aren't"
            ])
    }
}
