import API
import SeatingPlans
import Testing

/// Ranges in other notations are read, and words are never mistaken for seats.
struct NotationTests {
    private func rows(_ text: String) throws -> [PlanRow] {
        guard case .rows(let rows) = try PlanFile(Array(text.utf8)).plan.sections[0].content else {
            return []
        }
        return rows
    }

    /// The labels, with `|` for an aisle.
    private func seats(_ cell: String) throws -> String {
        try rows("Row;Seat\nA;\(cell)")[0].places.map { place in
            if case .seat(let label, _) = place { label } else { "|" }
        }.joined(separator: ",")
    }

    @Test(
        arguments: [
            "1 à 4", "de 1 à 4", "du 1 au 4", "1à4", "1 do 4", "od 1 do 4", "1 až 4", "1 a 4",
            "del 1 al 4", "da 1 a 4", "dal 1 al 4", "1 t/m 4", "van 1 tot en met 4", "1 tot 4",
            "von 1 bis 4", "Von 1 Bis 4", "1bis4", "from 1 to 4", "1 through 4", "1...4", "1 … 4",
            "1~4", "1 -> 4", "1--4", "Plätze 1-4", "Nr. 1-4", "1-4 seats", "1, ..., 4",
            "von Platz 1 bis Platz 4", "1, 2, …, 4", "1…2, 3…4", "de la 1 a la 4",
            "dall'1 al 4", "OD 1 DO 4", "n°1 à n°4",
        ])
    func aRangeHasManyNotations(_ cell: String) throws {
        #expect(try seats(cell) == "1,2,3,4")
    }

    @Test(
        arguments: [
            ("1, 3, 5, ..., 11", "1,3,5,7,9,11"), ("1,3,5…11", "1,3,5,7,9,11"),
            ("2, 4 ... 8", "2,4,6,8"), ("A01, A03, ..., A07", "A01,A03,A05,A07"),
            ("7, 5, …, 1, aisle, 2, 4, …, 8", "7,5,3,1,|,2,4,6,8"), ("1-5 (odd)", "1,3,5"),
            ("Odd 1-5", "1,3,5"), ("1 à 5 impairs", "1,3,5"), ("2-6 parzyste", "2,4,6"),
            ("1, przejście, 2", "1,|,2"), ("L-1..L-2", "L-1,L-2"), ("A 1 - A 2", "A 1,A 2"),
            ("Box 1-2", "Box 1,Box 2"), ("left, right", "left,right"), ("A, B", "A,B"),
            ("Seat 1-Seat 2", "Seat 1,Seat 2"), ("Platz 1 - Platz 2", "Platz 1,Platz 2"),
            ("Seat 1 to Seat 2", "Seat 1,Seat 2"), ("Platz 1-2", "Platz 1,Platz 2"),
            ("Nr. 1..Nr. 2", "Nr. 1,Nr. 2"), ("DA 1-2", "DA 1,DA 2"), ("AB 1-2", "AB 1,AB 2"),
            ("AL 1 - AL 2", "AL 1,AL 2"), ("sofa 1-2", "sofa 1,sofa 2"),
        ])
    func listsWithAnEllipsisAreExpanded(_ cell: String, _ labels: String) throws {
        #expect(try seats(cell) == labels)
    }

    @Test(
        arguments: [
            "12a", "12 A", "12 bis", "12 links", "12WC", "AA", "VIII", "VIP1", "Box 1", "Seat 12",
            "Nr. 12", "#12", "R1S2", "S-A-12", "Box 1 left", "Wheelchair space 1", "Б12",
            "Stehplatz 1", "Stage 2", "AB 1", "AL 1", "DA 1", "1 dx", "1 izq", "2 dcha.",
            "4 sinistra",
        ])
    func seatLabelIsKeptAsWritten(_ cell: String) throws { #expect(try seats(cell) == cell) }

    @Test(arguments: ["3 PMR", "Strapontin", "strapontin", "Notsitz", "Jump seat", "sofa 2"])
    func aDoubtfulNameGetsANote(_ cell: String) throws {
        #expect(try seats("1-2, \(cell)") == "1,2,\(cell)")
        let notes = try PlanFile(Array("Row;Seat\nA;\(cell)".utf8)).notes
        #expect(notes.first?.contains("\"\(cell)\" in line 2") == true)
    }

    @Test(
        arguments: [
            ("12 Plätze", "write 1-12"), ("12 miejsc", "write 1-12"), ("12seats", "write 1-12"),
            ("12x", "write 1-12"), ("ca. 12", "remark"), ("Plätze 12", "remark"),
            ("1-12 (restricted view)", "remark"), ("7 (Säule)", "remark"), ("12*", "remark"),
            ("1-20 ohne 13", "remark"), ("1-20, Ohne 13", "remark"), ("1-12, left", "remark"),
            ("reserved", "remark"), ("A1 restricted view", "remark"), ("1-4, etc.", "left out"),
            ("1-4, n/a", "placeholder"), ("TBD", "placeholder"), ("-", "placeholder"),
            ("?", "placeholder"), ("…", "left out"), ("1, 3, 5, ...", "last"),
            ("1, 3, ..., 12", "steps"), ("1, 2, 4, ..., 16", "steps"), ("1, ..., 9, 11", "steps"),
            ("1 3 5 ... 11", "range"), ("1 kuni 12", "range"), ("2x6", "range"), ("1:12", "range"),
            ("1-", "range"), ("1-6 et 8-12", "commas"), ("A1 A2", "commas"),
            ("12-sty", "date"), ("janv-24", "date"), ("2-2 odd", "no seats"),
            ("1, 3, 5 bis 11", "twos"), ("12 A-F", "range"), ("1 Platz", "remark"),
            ("12 PAX", "write 1-12"), ("Total", "remark"), ("Summe 12", "remark"),
            ("ab 12", "remark"), ("Sold out", "remark"), ("Gesperrt", "remark"), ("GA", "remark"),
            ("DA 1 A 4", "remark"), ("Seats", "remark"), ("Odd", "remark"),
            ("Platz von 1 bis 4", "remark"),
        ])
    func wordsAreNotSeats(_ cell: String, _ reason: String) throws {
        let errors = errorMessages("Row;Seat\nA;1-9\nB;\(cell)")
        try #require(errors.count == 1)
        #expect(errors[0].hasPrefix("line 3, Seat \"\(cell)\": ") && errors[0].contains(reason))
    }

    @Test func czechAIsNotReadAsARange() {
        #expect(errorMessages("Řada;Sedadlo\n1;1 a 12").first?.contains("\"and\"") == true)
    }

    @Test(
        arguments: [
            ("1 à 3", "1/2/3"), ("von 1 bis 3", "1/2/3"), ("1, 2, ..., 4", "1/2/3/4"),
            ("A1-A2", "A1/A2"), ("Tisch 1-2", "Tisch 1/Tisch 2"), ("B1-2", "B1-2"),
            ("1st floor - box 2", "1st floor - box 2"), ("1. Reihe", "1. Reihe"),
            ("Rows 1-2", "1/2"),
        ])
    func rowsHaveTheSameNotations(_ cell: String, _ ids: String) throws {
        #expect(try rows("Row;Seat\n\(cell);1-2").map(\.id).joined(separator: "/") == ids)
    }

    @Test(
        arguments: [
            ("A bis F;1-2", "write A,B,C"), ("A, B, ..., F;1-2", "left out"),
            ("...;...", "left out"), ("…;1-2", "left out"), ("dito;1-2", "above"),
            ("Box 1-4;1-2", "one row or several"), ("1-5 (front);1-2", "one row or several"),
            ("5 Reihen;1-2", "one row or several"), ("1 kuni 5;1-2", "one row or several"),
            ("Reihe A-F;1-2", "write A,B,C"), ("A und B;1-2", "one row or several"),
        ])
    func wordsAreNotRows(_ line: String, _ reason: String) {
        #expect(errorMessages("Row;Seat\nZ;1-2\n\(line)").first?.contains(reason) == true)
    }
}
