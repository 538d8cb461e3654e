@testable import API
@testable import SeatingPlans
import Testing

/// A table of seats has the same meaning however it was typed and saved.
struct TableTests {
    private let hall = """
        Section,Row,Seat,Accessible,Standing
        Süd,A,1-3,,
        Süd,B,"1,2,2a",,
        Süd,C,1,yes,
        PIT,,,,400

        """
    private let meaning =
        #"{"name":"H","sections":[{"id":"Süd","name":"Süd","rows":[{"id":"A","seats":{"from":1,"#
        + #""to":3}},{"id":"B","seats":["1","2","2a"]},{"id":"C","seats":[{"id":"1","#
        + #""accessible":true}]}]},{"id":"PIT","name":"PIT","standing":400}]}"#

    @Test func linesBecomeRowsAndSections() throws {
        #expect(try body(hall) == meaning)
        let file = try PlanFile(Array(hall.utf8))
        #expect(file.format == .table && file.notes.isEmpty)
        #expect(file.plan.counts == PlanCounts(rows: 3, seats: 7, accessible: 1, standing: 400))
    }

    @Test func byteOrderMarksAndLineEndsDoNotMatter() throws {
        let files: [[UInt8]] = [
            [0xEF, 0xBB, 0xBF] + Array(hall.utf8),
            Array(hall.replacing("\n", with: "\r\n").utf8),
            Array(hall.replacing("\n", with: "\r").utf8),
        ]
        for file in files { #expect(try body(file) == meaning) }
    }

    @Test(arguments: [";", "\t", "|"])
    func separatorsDoNotMatter(_ separator: String) throws {
        let text = hall.replacing("\"1,2,2a\"", with: "1/2/2a").replacing(",", with: separator)
        #expect(try body(text.replacing("1/2/2a", with: "1,2,2a")) == meaning)
    }

    @Test func titlesAndPaddingFromSpreadsheetsAreIgnored() throws {
        let title = "Seats of the hall,,,,\nas of 2026-12-01,,,,\n,,,,\n" + hall + ",,,,\n , ,,,\n"
        #expect(try body(title) == meaning)
        #expect(try PlanFile(Array(title.utf8)).notes == ["the column names are in line 4"])
        #expect(try body("sep=,\n" + hall) == meaning)
        #expect(
            try body(hall.replacing("\nPIT", with: "\n\n" + hall.prefix(36) + "\nPIT")) == meaning)
    }

    @Test func columnsHaveManyNamesAndAnyOrder() throws {
        let german = """
            Rollstuhl;PLATZ ;Reihe;Bereich;Stehplätze;Preis
            ;1 bis 3;A;Süd;;45
            ;1, 2, 2a;B;Süd;;45
            ja;1;C;Süd;nein;45
            ;;;PIT;400;20
            """
        #expect(try body(german) == meaning)
        #expect(try PlanFile(Array(german.utf8)).notes == ["ignored columns: Preis"])
        let plain = try body("Nr.,Tier,Row / Reihe (A to Z)\n1,Süd,A\n2,Süd,A")
        #expect(
            plain.contains(#""id":"Süd","name":"Süd","rows":[{"id":"A","seats":{"from":1,"to":2}"#))
    }

    @Test func aHallMayBeOneSection() throws {
        #expect(
            try sections("Row,Seat\nA,1-4\nB,1-2\nB,4")
                == #"[{"id":"","name":"Seats","rows":[{"id":"A","seats":{"from":1,"to":4}},"#
                + #"{"id":"B","seats":["1","2","4"]}]}]"#)
    }

    @Test func sectionMayBeNamedOnceAboveItsRows() throws {
        let text = "Section,Row,Seat\nStalls,,\n,A,1-2\n,B,1-2\nBalcony,A,1-2\n,B,1-2"
        let file = try PlanFile(Array(text.utf8))
        #expect(file.plan.sections.map(\.id) == ["Stalls", "Balcony"])
        #expect(file.plan.sections.map(\.counts.rows) == [2, 2])
        #expect(
            file.notes == ["lines without a section belong to the one above: 1, from line 6 on"])
    }

    @Test func colourAndNameColumnsApplyToTheSection() throws {
        let text = "Block,Section name,Colour,Row,Seat\nS,Stalls,#aa3322,A,1-2\nS,,,B,1-2"
        #expect(try sections(text).hasPrefix(##"[{"id":"S","name":"Stalls","color":"#aa3322","##))
    }
}
