import API
import SeatingPlans
import Testing

/// Plans as pretix's editor saves them.
struct PretixTests {
    private func seat(
        _ number: String, _ x: String, _ category: String = "", y: String = "0"
    ) -> String {
        """
        {"seat_guid": "\(number)-\(x)", "seat_number": "\(number)", "category": "\(category)",
         "position": {"x": \(x), "y": \(y)}}
        """
    }

    private func row(_ number: String, x: Int = 0, _ seats: String...) -> String {
        """
        {"row_number": "\(number)", "position": {"x": \(x), "y": 40},
         "seats": [\(seats.joined(separator: ","))]}
        """
    }

    private func zone(_ name: String, _ rows: String...) -> String {
        """
        {"name": "\(name)", "position": {"x": 10, "y": 10}, "areas": [],
         "rows": [\(rows.joined(separator: ","))]}
        """
    }

    private func plan(_ zones: String...) -> String {
        """
        {"name": "City Hall", "size": {"width": 600, "height": 400},
         "categories": [{"name": "One", "color": "#ff0000"}, {"name": "Wheelchair"}],
         "zones": [\(zones.joined(separator: ","))]}
        """
    }

    @Test func seatsAreOrderedByPositionAndGapsAreAisles() throws {
        let text = plan(
            zone(
                "Stalls",
                row("A", seat("3", "60"), seat("1", "0"), seat("2", "30.5"), seat("4", "120"))))
        #expect(
            try sections(text)
                == #"[{"id":"Stalls","name":"Stalls","rows":[{"id":"A","#
                + #""seats":["1","2","3",null,"4"]}]}]"#
        )
        #expect(try PlanFile(Array(text.utf8)).plan.name == "City Hall")
        // A rotated row has such values in place of zero.
        let upright = plan(
            zone(
                "",
                row(
                    "A", seat("2", "2.8e-14", y: "30"), seat("1", "0", y: "0"),
                    seat("3", "-1E-9", y: "60"))))
        #expect(try sections(upright).contains(#"{"id":"A","seats":{"from":1,"to":3}}"#))
    }

    /// A row in the editor has no gaps, so an aisle splits it into two rows.
    @Test func rowsWithTheSameNumberAreMerged() throws {
        let text = plan(
            zone(
                "Stalls", row("A", x: 120, seat("3", "0"), seat("4", "30")),
                row("A", seat("1", "0"), seat("2", "30"))))
        #expect(try sections(text).contains(#"[{"id":"A","seats":["1","2",null,"3","4"]}]"#))
    }

    @Test func aZoneHasASectionForEachPrice() throws {
        let text = plan(
            zone(
                "Stalls", row("A", seat("1", "0", "One"), seat("2", "30", "One"), seat("3", "60")),
                row("B", seat("1", "0", "Wheelchair"))),
            zone("Balcony", row("A", seat("1", "0", "One"))))
        #expect(
            try sections(text)
                == ##"[{"id":"Stalls One","name":"Stalls One","color":"#ff0000","rows":["##
                + #"{"id":"A","seats":{"from":1,"to":2}}]},{"id":"Stalls","name":"Stalls","rows":["#
                + #"{"id":"A","seats":["3"]}]},"#
                + #"{"id":"Stalls Wheelchair","name":"Stalls Wheelchair","#
                + #""rows":[{"id":"B","seats":[{"id":"1","accessible":true}]}]},"#
                + ##"{"id":"Balcony","name":"Balcony","color":"#ff0000","rows":[{"id":"A","##
                + #""seats":["1"]}]}]"#)
    }

    @Test func seatsFarApartAreNotNeighbours() throws {
        let sides = row(
            "A", seat("1", "0", "One"), seat("2", "30"), seat("3", "60", "One"), seat("4", "90"))
        let pair = row("B", seat("1", "0"), seat("9", "90"))
        let wide = row("C", seat("1", "0"), seat("2", "70"), seat("3", "140"))
        let near = row("D", seat("1", "0"), seat("2", "45"))
        let text = try sections(plan(zone("Stalls", sides, pair, wide, near)))
        #expect(text.contains(#"["1",null,"3"]"#) && text.contains(#"["2",null,"4"]"#))
        #expect(text.contains(#"["1",null,"9"]"#))
        #expect(text.contains(#"{"from":1,"to":3}"#) && text.contains(#"{"from":1,"to":2}"#))
        let scattered = row("E", seat("1", "0"), seat("2", "300"), seat("3", "600"))
        #expect(
            try sections(plan(zone("Stalls", sides, scattered))).contains(
                #"["1",null,"2",null,"3"]"#))
        let alone = plan(zone("Boxes", row("A", seat("1", "0"), seat("2", "900"))))
        #expect(try sections(alone).contains(#"["1",null,"2"]"#))
    }

    @Test func planIsExtractedFromAPretixResponse() throws {
        let text = plan(zone("Stalls", row("A", seat("1", "0"))))
        #expect(try body(#"{"id": 7, "name": "x", "layout": \#(text)}"#) == body(text))
        #expect(try body("```json\n// of the hall\n\(text)\n```\n") == body(text))
    }

    @Test func eachInvalidSeatIsNamed() {
        let text = plan(
            zone(
                "Stalls", row("A", seat("1", "0"), seat("", "30"), seat("2", "null")),
                row("", seat("1", "0")),
                row("B", seat("1", "0"), seat("1", "30"))))
        #expect(
            errorMessages(text) == [
                "zones[0].rows[0].seats[1]: the seat has no \"seat_number\"; add one in pretix",
                "zones[0].rows[0].seats[2] \"2\": the seat has no position such as "
                    + "{\"x\": 0, \"y\": 0}",
                "zones[0].rows[1]: the row has no \"row_number\"; add one in pretix",
                "zones[0].rows[2]: the seat Stalls-B-1 appears twice",
            ])
    }
}
