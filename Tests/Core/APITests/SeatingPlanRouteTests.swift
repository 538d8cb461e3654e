import HTTPProtocol
import Testing

@testable import API

/// `POST /seating-plans`
struct SeatingPlanRouteTests {
    private func answer(to text: String) throws -> (status: Int?, document: JSONValue) {
        var client = Client()
        let body = String(decoding: jsonText(text), as: UTF8.self)
        let received = try #require(try client.refusal("POST", "/seating-plans", body))
        #expect(try #require(Description.ordinary).findings(received, of: .readSeatingPlan) == [])
        let document = try JSONValue(parsing: Array(received.body.utf8))
        return (document["status"]?.integer.map(Int.init), document)
    }

    private func jsonText(_ text: String) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { $0.field("text", text) }
        return bytes
    }

    @Test func tablePlanHasNoNameAndNoDrawing() throws {
        let plan = try answer(to: "Row\tSeat\nA\t1-3").document
        #expect(plan["format"]?.text == "table" && plan["drawing"] == .null)
        #expect(plan["venue"]?.keys == ["sections"])
    }

    @Test func pretixPlanHasANameAndADrawing() throws {
        let plan = try answer(
            to: """
                {"name": "H", "zones": [{"name": "S", "rows": [{"row_number": "A",
                 "seats": [{"seat_number": "1", "position": {"x": 3, "y": 4}}]}]}]}
                """
        ).document
        #expect(plan["venue"]?["name"]?.text == "H")
        #expect(plan["drawing"]?["seats"]?["S"]?["A"]?[0] == .array([.integer(3), .integer(4)]))
    }

    @Test func errorsNameTheirLinesAndAreLimited() throws {
        let (status, problem) = try answer(to: "Row,Seat" + String(repeating: "\nA,?", count: 150))
        #expect(status == 422 && problem["errors"]?.elements?.count == 100)
        #expect(problem["errors"]?[0]?["message"]?.text?.hasPrefix("line 2") == true)
        let large = try answer(to: String(repeating: "a", count: 8 << 20 + 1))
        #expect(large.document["code"]?.text == "limit_exceeded")
    }
}
