import API
import SeatingPlans
import Testing

/// Everything in a table that changes a sale is either read or named in a note.
struct LossTests {
    @Test(arguments: ["Aisle yes no", "End TRUE FALSE", "Klappsitz 1 0", "Bord oui non"])
    func aColumnOfYesAndNoDoesNotDivideARow(_ words: String) throws {
        let word = words.split(separator: " ")
        let text = "Row,Seat,\(word[0])\nA,1,\(word[1])\nA,2-3,\(word[2])\nA,4,\(word[1])"
        #expect(try body(text) == body("Row,Seat\nA,1-4"))
    }

    @Test(arguments: [("Wing", "1", "2"), ("Wing", "N", "S"), ("Floor", "0", "1")])
    func partsOfAHallAreNotTakenForYesAndNo(_ name: String, _ one: String, _ other: String) {
        let text = "Row,Seat,\(name)\nA,1-4,\(one)\nA,5-8,\(other)"
        #expect(errorMessages(text).first?.contains("tells seats of one section apart") == true)
    }

    @Test(
        arguments: [
            ("Type", "Wheelchair", "Companion"), ("Art", "Rollstuhlplatz", "Rollstuhlbegleitung"),
            ("Category", "Wheelchair space", "Wheelchair companion"), ("ADA", "Y", "N"),
            ("Remark", "accessible", "not accessible"), ("is_accessible", "1", "0"),
            ("Feature", "♿", ""), ("Wheelchair space", "x", ""), ("Tarif", "PMR", "Normal"),
        ])
    func wheelchairPlacesAreReadFromAnyColumn(_ name: String, _ yes: String, _ no: String) throws {
        let text = "Section,Row,Seat,\(name)\nS,A,1,\(yes)\nS,A,2,\(no)\nS,A,3-4,"
        #expect(try body(text) == body("Section,Row,Seat,Accessible\nS,A,1,yes\nS,A,2-4,"))
        #expect(try notes(text).hasPrefix("read as a wheelchair place"))
    }

    @Test func aCategoryThatServesAsTheSectionMarksWheelchairPlaces() throws {
        let text = "Row,Seat,Category\nA,1-2,Wheelchair\nA,3-9,Standard"
        #expect(try PlanFile(Array(text.utf8)).plan.counts.accessible == 2)
    }

    @Test(
        arguments: [
            ("Category", "2", "1", "its seats their own"),
            ("Preis", "9.50", "12", "its seats their own"),
            ("Seat type", "", "VIP", "its seats their own"), ("Aisle", "no", "yes", "write aisle"),
            ("Status", "available", "blocked", "block them"), ("For sale", "", "no", "block them"),
            ("Note", "", "Restricted view", "the view"), ("Type", "", "Companion", "block them"),
            ("Remark", "", "wheelchair", "named Accessible"), ("VIP", "no", "yes", "a section"),
        ])
    func aLostColumnGetsAdvice(_ name: String, _ one: String, _ other: String, _ advice: String)
        throws
    {
        let text = "Section,Row,Seats,\(name)\nS,A,1-4,\(one)\nS,A,5-12,\(other)"
        #expect(try body(text) == body("Section,Row,Seats\nS,A,1-12"))
        #expect(try notes(text).contains("\(name) \"\(other)\" in line 3 isn't read"))
        #expect(try notes(text).contains(advice))
    }

    @Test func rowsWithDifferentPricesGetANote() throws {
        #expect(try notes("Row,Seat,Price\nA,1-4,30\nB,1-4,20").contains("their own prices"))
    }

    @Test(arguments: [("1,10,11,2", "1,2,10,11"), ("R1,R10,R2,R2a", "R1,R2,R2a,R10")])
    func rowsAndSeatsSortedAsTextAreOrderedByNumber(_ mixed: String, _ ordered: String) throws {
        for table in ["Row;Seat\n#;1-4", "Row;Seat\nA;#"] {
            let text = table.replacing("#", with: mixed)
            #expect(try body(text) == body(table.replacing("#", with: ordered)))
            #expect(try notes(text).contains("sorted as text"))
        }
    }

    @Test(arguments: ["10, 9", "3,1,2", "AA,BB,A,B", "A,B,AA"])
    func aDeliberateOrderOfRowsIsKept(_ rows: String) throws {
        #expect(try notes("Row;Seat\n\(rows);1-4").isEmpty)
    }

    @Test(arguments: ["S;A,AA,B;1-4", "1;A;1-4\n10;A;1-4\n2;A;1-4"])
    func lettersAndSectionsSortedAsTextGetANote(_ lines: String) throws {
        #expect(try notes("Section;Row;Seat\n\(lines)").contains("seem to be sorted as text"))
    }
}
