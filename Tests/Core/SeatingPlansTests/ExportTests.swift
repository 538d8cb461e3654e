import API
import SeatingPlans
import Testing

/// Files that databases and other programs have written.
struct ExportTests {
    @Test(
        arguments: [
            "sectionId,rowNumber,seatNumber", "SECTION_ID,ROW_ID,SEAT_ID", "sec,row,seat",
            "section_code,row_code,seat_code", "fk_section,row_nbr,seat_nbr", "level_id,row,seat",
            "section_pk,row_cd,seat_cd",
            "venue_section_id,seats.row,seats.number", "id_zona,num_fila,numero_de_asiento",
            "Bereichs-ID,Reihe,Platz", "vak_id,rijnummer,stoelnummer", "Seating area,Row,Seat",
        ])
    func columnsAreRecognisedAsDatabasesSpellThem(_ header: String) throws {
        let lines = "\n1,FLOOR,A,1\n2,FLOOR,A,2\n3,GALLERY,C,1\n4,GALLERY,C,2"
        #expect(try body("id,\(header)\(lines)") == body("id,Section,Row,Seat\(lines)"))
    }

    @Test(
        arguments: [
            "section_id,section,row,seat", "section_id,section_code,row,seat",
            "row_id,section,row_label,seat", "seat_id,section,row,number",
            "category,section_id,row,seat", "zone_id,section_id,row,seat", "row_id,Zone,Rang,Place",
        ])
    func theMoreCertainOfTwoColumnsIsRead(_ header: String) throws {
        #expect(try body("\(header)\n7,S,A,1-2") == body("Section,Row,Seat\nS,A,1-2"))
    }

    @Test(
        arguments: [
            ("Section name,Row,Seat", "section_id", "7 7 8"),
            ("Section name,Row,Seat", "level_id", "1 1 1"),
            ("Section name,Row,Seat", "zone_code", "P Q P"), ("Level,Row,Seat", "zone_id", "1 2 1"),
            ("Section,Row,Number", "seat_code", "SA1 SA2 CB1"),
            ("Section,Row,Seat", "seat_count", "2 2 1"), ("Section,Row,Seat", "tier_id", "1 2 1"),
            ("Section,Row,Seat", "max_capacity", "3 3 3"),
            ("Remark,Row,Seat", "category_id", "1 2 1"), ("Remark,Row,Seat", "section_id", "  "),
            ("Level,Row,Seat", "section_id", "7 7 8"), ("Rang,Reihe,Platz", "Block-ID", "7 7 7"),
            ("Category,Row,Seat", "section_id", "  "), ("Remark,Row,Seat", "level_id", "1 1 1"),
            ("Remark,Row,Seat", "section_id", "NULL NULL NULL"),
            ("Level,Row,Seat", "area_id", String(repeating: "0a1b2c3d4e5f6a7b8c9d0e1f ", count: 3)),
            ("Level,Row,Seat", "block_code", "X X Y"), ("Level,Row,Seat", "section_id", "M M M"),
            ("Remark,Row,Seat", "zone_id", #"\N \N \N"#), ("Remark,Row,Seat", "section_id", "1  "),
            ("Section,Row,Seat", "ga_capacity", "NULL NULL NULL"),
            ("Section,Row,Seat", "standing_capacity", "50 50 0"),
            ("Section,Row,Seat", "section_title", "Front Rear Top"),
            ("Section,Row,Seat", "section_colour", "red blue red"),
            ("Section,Row,Seat", "level_code", "P1 P2 P1"),
        ])
    func aFurtherColumnOfADatabaseChangesNoSeat(header: String, name: String, cells: String) throws
    {
        let lines = [header, "Stalls,A,1", "Stalls,A,2", "Circle,B,1"]
        let column = "\(name) \(cells)".split(separator: " ", omittingEmptySubsequences: false)
        let wider = zip(lines, column).map { "\($0),\($1)\n" }.joined()
        #expect(try body(wider) == body(lines.joined(separator: "\n")))
    }

    @Test(
        arguments: [
            ("Level", "Stalls,7,A,1-4 Stalls,8,A,5-8"), ("Level", ",FLOOR,A,1-4 ,FLOOR,B,1-4"),
            ("Category", "Adult,FLOOR,A,1-4 Adult,GALLERY,B,1-4"),
        ])
    func aKeyNamesTheSectionsIfTheirOtherNameIsNotEnough(name: String, lines: String) throws {
        let rest = lines.split(separator: " ").map { "\n\($0)" }.joined()
        let keyed = try body("Remark,Section,Row,Seat\(rest)")
        #expect(try body("\(name),section_id,Row,Seat\(rest)") == keyed)
    }

    @Test(
        arguments: ["Level", "Tier"],
        [
            "Stalls,1,A,1-4 ,1,B,1-4 Circle,2,A,1-4 ,2,B,1-4",
            "Stalls,,, ,1,A,1-4 ,1,B,1-4 Circle,,, ,2,A,1-4",
            "Stalls,,A,1-4 Box,7,B,1-4 Stalls,,C,1-4",
            #"Stalls,1,A,1-4 Stalls,\N,B,1-4 Stalls,NULL,C,1-4 Circle,2,A,1-4"#,
            "Stalls,1,A,1-4 Stalls,2,B,1-4 Circle,3,A,1-4",
            "Stalls,F,A,1-4 Stalls,R,B,1-4 Circle,F,A,1-4 Circle,R,B,1-4",
            "Stalls,11,A,1-4 Stalls,12,A,5-8 Circle,11,A,1-4 Circle,12,A,5-8",
            "Lower,L,A,1-4 Upper,U,A,1-4", "Stalls,MAIN,A,1-4 Circle,MAIN,B,1-4",
            "1,A,A,1-4 2,B,A,1-4",
        ])
    func aNameThatIsEnoughOutranksItsKey(name: String, lines: String) throws {
        let rest = lines.split(separator: " ").map { "\n\($0)" }.joined()
        let plain = try body("\(name),Remark,Row,Seat\(rest)")
        #expect(try body("\(name),section_id,Row,Seat\(rest)") == plain)
    }

    @Test(arguments: [
        "Adult,,A,1-4 Box,7,B,1-4 Adult,,C,1-4", "Gold,MAIN,A,1-4 Silver,MAIN,A,5-8",
        "Stalls,S,A,1-4 Circle,C,A,1-4",
    ])
    func aCategoryThatIsEnoughOutranksItsKey(lines: String) throws {
        try aNameThatIsEnoughOutranksItsKey(name: "Category", lines: lines)
    }

    @Test(arguments: [
        "Adult,FLOOR,A,1 Child,FLOOR,A,1", "Adult,7,A,1-4 Child,7,A,1-4",
        "Adult,FLOOR,A,1-4 Adult,BOX,B,1-4 Child,FLOOR,A,1-4", "1,FLOOR,A,1-4 2,FLOOR,A,4-8",
    ])
    func aSeatThatIsListedForTwoPricesIsRefused(lines: String) {
        let rest = lines.split(separator: " ").map { "\n\($0)" }.joined()
        let text = "\(errorMessages("Category,section_id,Row,Seat\(rest)"))"
        #expect(text.contains("already appears") && text.contains("name their column Level"))
    }

    @Test func aRepeatedHeaderIsNoKey() throws {
        let text = "section_id,Row,Seat\n1,A,1-4\nsection_id,Row,Seat\n1,B,1-4"
        #expect(try body(text) == body("Row,Seat\nA,1-4\nB,1-4"))
    }

    @Test func standingPlacesBesideSeatsGetANote() throws {
        #expect(try notes("Row,Seat,standing_capacity\nA,1-4,50").contains("standing places"))
    }

    @Test(arguments: ["seat_id,section,row,seat_code", "zone_id,zone_code,row,seat"])
    func aCodeIsABetterNameThanTheKeyBeforeIt(_ header: String) throws {
        #expect(try body("\(header)\n901,S,A,1-2") == body("Section,Row,Seat\nS,A,1-2"))
    }

    @Test func aSeatCategoryMarksWheelchairPlaces() throws {
        let marked = try body("Row,Seats,Accessible\nA,1-4,no\nA,5-5,yes")
        #expect(try body("Row,Seats,seat_category\nA,1-4,Adult\nA,5-5,Wheelchair") == marked)
    }

    @Test(arguments: ["section_id", "tier_id"])
    func anIgnoredKeyThatDividesARowGetsANote(_ name: String) throws {
        let text = "Area,Row,Seats,\(name)\nMain,A,1-4,11\nMain,A,5-8,12"
        #expect(try notes(text).contains("sold as one section"))
    }

    @Test func aTitleIsNotTakenForASignature() {
        #expect(errorMessages("AC101 lecture hall\nRow,Seat\nA,1-4").isEmpty)
    }

    @Test(arguments: ["0", #""false""#])
    func jsonMaySayInOtherWordsThatASeatIsNotAccessible(_ mark: String) {
        let row = #"{"id": "B", "seats": [{"id": "1", "accessible": \#(mark)}]}"#
        #expect(errorMessages(venue(row: row)).isEmpty)
    }

    @Test func keysThatServeAsSectionNamesGetANote() throws {
        let text = "section_id,row,seat\n17,A,1-2\n18,A,1-2"
        #expect(try notes(text).contains("tickets show section_id"))
    }

    @Test func keysThatServeAsSeatNumbersGetANote() throws {
        #expect(try notes("row,seat_id\nA,1\nA,2").contains("tickets show seat_id"))
    }

    @Test(arguments: ["isAccessible", "ISACCESSIBLE", "hasWheelchairAccess", "ada_flag"])
    func flagsMarkWheelchairPlaces(_ name: String) throws {
        let lines = "\nA,1,1\nA,2,0"
        #expect(try body("Row,Seat,\(name)\(lines)") == body("Row,Seat,Accessible\(lines)"))
    }

    @Test(
        arguments: [
            ("isBlocked", "0 1", "block them"), ("enabled", "1 0", "block them"),
            ("hasRestrictedView", "0 1", "the view"), ("basePrice", "30 20", "own prices"),
            ("Surcharge", "0 5", "own prices"), ("Location", "Stalls Balcony", "named Section"),
            ("partId", "11 12", "named Section"), ("sortOrder", "2 1", "sort the lines"),
            ("Entrance", "North South", "entrance"), ("posY", "10 20", "hall editor"),
        ])
    func anIgnoredColumnSaysWhatIsLost(_ name: String, _ values: String, _ advice: String) throws {
        let value = values.split(separator: " ")
        let text = "Row,Seat,\(name)\nA,1-4,\(value[0])\nB,1-4,\(value[0])\nC,1-4,\(value[1])"
        #expect(try notes(text).contains(advice))
    }

    @Test(
        arguments: ["venue_id", "hallId", "Screen", "screen_no", "Saal", "cinema_id"],
        [
            "12,Pit,A,5-8,", "12,Stalls,B,5-8,", "12,Stalls,A,5-8,", "12,Pit,,,200",
            "House,Pit,A,5-8,",
        ])
    func aTableOfSeveralHallsGetsANote(_ name: String, _ secondLine: String) throws {
        let text = "\(name),Section,Row,Seats,Standing\n11,Stalls,A,1-4,\n\(secondLine)"
        #expect(try notes(text).contains("sold as one hall"))
    }

    @Test func keysAndConstantsAreOnlyListed() throws {
        let text = "id,uuid,venue,Row,Seat\n1,a1,Hall,A,1-4\n2,b2,Hall,B,1-4"
        #expect(try notes(text) == "ignored columns: id, uuid, venue")
    }

    @Test func aCountBesideTheFirstSeatIsRefused() {
        #expect(
            errorMessages("row,seat,seatCount\nA,1,12").first?.contains("doesn't match") == true)
    }

    @Test(arguments: [#"{"venueType": "MIXED"}"#, #"[{"row": "A"}]"#, "<svg/>", "%PDF-1.7"])
    func anotherFormatIsRefusedWithWhatToBring(_ text: String) {
        let message = errorMessages(text).joined()
        #expect(message.contains("Section,") && message.contains("Seat"))
    }

    private func venue(row: String) -> String {
        #"{"sections": [{"id": "S", "name": "S", "rows": [{"id": "A", "seats": ["1"]}, \#(row)]}]}"#
    }

    @Test(arguments: [#""chairs": ["1"]"#, #""seats": [{"id": "1", "accessible": "yes"}]"#])
    func jsonThatWouldLoseARowOrAWheelchairPlaceIsRefused(_ members: String) {
        #expect(errorMessages(venue(row: #"{"id": "B", \#(members)}"#)).count == 1)
    }

    @Test func ignoredMembersOfJSONSayWhatIsLost() throws {
        let row = #"{"id": "B", "seats": [{"id": "1", "blocked": true}]}"#
        #expect(try notes(venue(row: row)).contains("block them"))
    }

    @Test(
        arguments: [
            ("Left Centre Right", "Centre"), ("Rechts Links Mitte", "Mitte"),
            ("Balcony Stalls", "Stalls"), ("STALLS_REAR STALLS_FRONT", "STALLS_FRONT"),
            ("Centre Left Right", nil), ("Stalls Balcony", nil), ("Left Right", nil),
            ("Stalls-left Balcony-centre", nil),
        ])
    func aBetterSectionThatIsSoldLaterGetsANote(_ names: String, _ better: String?) throws {
        let lines = names.split(separator: " ").map { "\n\($0),A,1-4" }.joined()
        let notes = try notes("Section,Row,Seat" + lines)
        #expect(better.map { notes.contains("before it offers \($0)") } ?? notes.isEmpty)
    }
}
