import API
import HTTPProtocol
import SeatingPlans
import Testing

/// Positions and shapes in files.
struct DrawingTests {
    private func plan(_ seats: [(Int, Int)] = [(0, 0)], areas: String = "") -> String {
        let list = seats.enumerated().map { index, point in
            #"{"seat_number": "\#(index + 1)", "position": {"x": \#(point.0), "y": \#(point.1)}}"#
        }
        return """
            {"size": {"width": 600, "height": 400}, "zones": [{"name": "S", "areas": [\(areas)],
             "position": {"x": 100, "y": 200}, "rows": [{"row_number": "A",
             "position": {"x": 10.504, "y": 20}, "seats": [\(list.joined(separator: ","))]}]}]}
            """
    }

    private func text(_ value: JSONValue?) -> String {
        var bytes: [UInt8] = []
        value.appendJSON(to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }

    private func read(_ text: String) throws -> PlanFile { try PlanFile(Array(text.utf8)) }

    private func shapes(_ areas: String) throws -> JSONValue? {
        try read(plan(areas: areas)).plan.drawingBody?["shapes"]
    }

    @Test func positionsAddUpAndFollowTheRowsOrder() throws {
        #expect(
            try text(read(plan([(30, 0), (0, 0)])).plan.drawingBody)
                == #"{"size":[600,400],"seats":{"S":{"A":[[110.50,220],[140.50,220]]}},"#
                + #""shapes":[]}"#
        )
    }

    @Test func planGrowsToIncludeOutlyingSeats() throws {
        let drawing = try read(plan([(0, -300), (0, 300)])).plan.drawingBody
        #expect(text(drawing?["size"]) == "[600,600]")
        #expect(text(drawing?["seats"]) == #"{"S":{"A":[[110.50,0],[110.50,600]]}}"#)
        let vast = try read(plan([(2_000_000, 0)]))
        #expect(vast.plan.drawing == nil && vast.notes.count == 1)
    }

    @Test func neighboursFollowAHorseshoeAndTheBenchesOfATable() throws {
        let horseshoe = [(0, 0), (0, 30), (0, 60), (30, 70), (60, 60), (60, 30), (60, 0)]
        #expect(try sections(plan(horseshoe)).contains(#"{"from":1,"to":7}"#))
        let benches = [(0, 0), (60, 0), (0, 25), (60, 25), (0, 50), (60, 50)]
        #expect(try sections(plan(benches)).contains(#"["1","3","5",null,"2","4","6"]"#))
    }

    @Test func areasTurnClockwiseAroundTheirPosition() throws {
        let stage = """
            {"shape": "rectangle", "rotation": 90, "color": "#FC9", "position": {"x": 50, "y": 0},
             "rectangle": {"width": 80, "height": 20},
             "text": {"text": "Main\\nstage", "position": {"x": 40, "y": 10}}}
            """
        #expect(
            try text(shapes(stage))
                == #"[{"points":[[150,200],[150,280],[130,280],[130,200]],"#
                + ##""text":"Main stage","color":"#ffcc99"}]"##)
    }

    @Test func everyKindOfAreaIsKept() throws {
        let shapes = try shapes(
            """
            {"shape": "circle", "circle": {"radius": 10}, "color": "rgb(1, 2, 255)"},
            {"shape": "ellipse", "ellipse": {"radius": {"x": 30, "y": 10}}, "color": "transparent"},
            {"shape": "polygon", "polygon": {"points": [{"x": 0, "y": 0}, {"x": 5, "y": 0}]}},
            {"shape": "text", "color": "#000000", "text": {"text": "Exit"}}
            """)
        #expect(text(shapes?[0]?["points"]?[6]) == "[107.07,207.07]")
        #expect(shapes?[0]?["color"]?.text == "#0102ff" && shapes?[1]?["color"] == nil)
        #expect(text(shapes?[1]?["points"]?[24]) == "[70,200]")
        #expect(text(shapes?[2]) == #"{"points":[[100,200],[105,200]]}"#)
        #expect(text(shapes?[3]) == #"{"points":[[100,200]],"text":"Exit"}"#)
    }

    @Test func aTextAtTheEdgeOfItsAreaStaysThere() throws {
        let balcony = """
            {"rectangle": {"width": 400, "height": 100},
             "text": {"text": "Balcony", "position": {"x": 200, "y": 10}}}
            """
        #expect(try text(shapes(balcony)?[1]) == #"{"points":[[300,210]],"text":"Balcony"}"#)
    }

    @Test func unreadableAreaIsSkippedWithANote() throws {
        let file = try read(plan(areas: #"{"shape": "star"}, {"shape": "circle"}"#))
        #expect(file.plan.drawing?.shapeCount == 0)
        #expect(file.notes.first?.hasSuffix("left out: zones[0].areas[0], and 1 more") == true)
    }

    @Test func aDrawingFindsTheSeatsOfAnotherVenueByName() throws {
        let venue = """
            {"sections": [{"id": "S", "name": "S",
             "rows": [{"id": "A", "seats": ["1", null, "2"]}]}],
             "drawing": {"size": [9, 9], "seats": {"S": {"A": [[1, 1], [2.5, 1]]}}}}
            """
        let drawing = try #require(try read(venue).plan.drawing)
        let reversed = try read("Section,Row,Seat\nS,A,\"2,1\"").plan.sections
        #expect(try text(drawing.body(for: reversed)["seats"]) == #"{"S":{"A":[[2.5,1],[1,1]]}}"#)
        let longer = try read("Section,Row,Seat\nS,A,1-3").plan.sections
        #expect(throws: PlanErrors.self) { try drawing.body(for: longer) }
        #expect(
            errorMessages(venue.replacing("[1, 1], ", with: ""))
                == ["drawing.seats.S.A: must have 2 positions, one for each seat"])
        #expect(errorMessages(venue.replacing("[9, 9]", with: "[0, 9]")).count == 1)
        let pit = #"{"id": "P", "name": "P", "standing": 9}, {"id": "S""#
        #expect(
            errorMessages(venue.replacing(#"{"id": "S""#, with: pit))
                == [#"drawing "P": this standing section needs exactly one shape"#])
    }
}
