import API
import SeatingPlans
import Testing

/// Columns with unusual names, and columns without one.
struct HeaderTests {
    @Test(
        arguments: [
            "seat_section;seat_row;seat_number", "Block No.;Row label;Seat label",
            "Sektor;Rząd;Miejsce", "Sekce;Řada;Sedadlo", "Zone;Rang;Place", "Zona;Fila;Asiento",
            "Settore;Fila;Posto", "Vak;Rij;Stoel", "Szektor;Sor;Szék", "Rang;Sitzreihe;Platz",
        ])
    func columnNamesAreRecognisedInManyLanguages(_ header: String) throws {
        #expect(try body("\(header)\nS;A;1-2") == body("Section;Row;Seat\nS;A;1-2"))
    }

    @Test(
        arguments: [
            "seat_id,seat_row,seat_number,status\nA1,A,1,available\nA2,A,2,available",
            "Nr,Rząd,Miejsce\n7,A,1\n8,A,2", "Row,Seat,Fila\nA,1-2,x", ",Row,Seat\n0,A,1\n1,A,2",
            "Row,Seat,\nA,1,\nA,2,near the door",
        ])
    func otherColumnsAreIgnoredWithANote(_ text: String) throws {
        #expect(try body(text) == body("Row,Seat\nA,1-2"))
        #expect(try PlanFile(Array(text.utf8)).notes.first?.hasPrefix("ignored columns") == true)
    }

    @Test(
        arguments: [
            (",Reihe,Platz\nParkett,1,1-4\nBalkon,2,1-6", "column 1 has no name"),
            (",Row,Seat\nStalls,,\n,A,1-4\nBalcony,,\n,B,1-4", "column 1 has no name"),
            (",Row,Seat\n101,A,1-4\n101,B,1-4\n102,C,1-4", "column 1 has no name"),
            ("Row,Seat,\nA,1-4,Stalls\nB,1-4,Balcony", "column 3 has no name"),
            ("Row,Seat,,\nA,1,3,5", "column 3 has no name"),
            ("Row,Seat\nStalls,A,1-4", "name every column"),
            ("Row,Seat\nStalls,\nA,1-4", "a column named Section"),
            ("Part,Row,Seat\nStalls,,\n,A,1-4", "a column named Section"),
            ("Part,Row,Seat\nStalls,A,1-4\nBalcony,A,1-4", "a column named Section"),
            ("Seat,Class,Price\n12A,Economy,100", "no column is named Row"),
            ("Row 1,Seat 1\nRow 1,Seat 2", "no line names"),
            ("Id,Row,Seat\n1,1,1\n2,1,2\n3,1,3\nTotal,3,6", "is a total"),
            ("Section,Row,Standing\nStalls,A,", "no column is named Seat"),
            ("Row,Seat\nA,1-2\u{1B}", "control character"),
            ("Seat\n12A\n12B", "such as 12A"), ("Row,From,To\nA,1,12", "no column is named Seat"),
            ("Reihe;Platz;bis\nA;1;12", "in one column"), ("Row Seat\nA 1-4", "commas"),
        ])
    func headerRefusalGivesTheRealReason(_ text: String, _ reason: String) {
        #expect(errorMessages(text).first?.contains(reason) == true)
    }

    @Test func aListOfSingleSeatsMayHaveARowOfOne() throws {
        let text = "Section,Row,Seat_number\nStalls,A,1\nStalls,A,2\nStalls,B,3"
        #expect(try sections(text).contains(#"{"id":"B","seats":["3"]}"#))
        #expect(
            try PlanFile(Array(text.utf8)).notes == ["rows with a single seat: 1, from line 4 on"])
        #expect(errorMessages("Row,Seats\nA,20\nB,22").count == 2)
        #expect(errorMessages("Row,Seats\nA,10\nA,12\nB,22").count == 1)
    }

    @Test(
        arguments: [
            "A,18 A,2 B,22 C,24", "A,6 A,12 A,7 B,22 C,24", "A,10 A,11 B,22", "A,6 A,7 A,8 B,22",
            "A,10 A,11 B,10 B,11 C,22", "A,1 A,2 B,22", "A,1 A,2 A,3 A,4 B,22 C,24",
        ])
    func countsAreNotSeatNumbers(_ lines: String) {
        let text = "Row,Seats\n" + lines.replacing(" ", with: "\n")
        #expect(errorMessages(text).first?.contains("may be one seat or 22") == true)
    }

    @Test(arguments: ["A,1 A,3 B,2 B,4 B,6 B,8 C,22", "A,1 A,2 B,3 B,4 C,5"])
    func singleNumbersAreSeatsIfMostRowsShowIt(_ lines: String) {
        #expect(errorMessages("Row,Seat\n" + lines.replacing(" ", with: "\n")).isEmpty)
    }

    @Test func rowsWhoseNumbersMayBeCountsGetANote() throws {
        let notes = try PlanFile(Array("Row,Seats\nA,10\nA,11\nB,11\nB,12".utf8)).notes
        #expect(notes.first?.contains("not as a count") == true)
    }

    @Test(
        arguments: [
            "A", "Last", "Last seat", "seat_end", "To seat", "Letzter Platz", "Hasta", "Ultimo",
        ])
    func aColumnThatEndsARangeIsRefused(_ name: String) {
        let header = "Settore;Fila;Posto;\(name)\n"
        #expect(
            errorMessages(header + "S;A;1;20\nS;B;1;22").first?.contains("in one column") == true)
        #expect(errorMessages(header + "S;A;1-20;20\nS;B;1;yes\nS;C;1;").isEmpty)
    }
}
