import SeatingPlans
import Testing

@testable import API

/// `PUT /venues/{id}/drawing` refuses a drawing that fits no venue before any work per row.
struct DrawingBodyTests {
    private func refusal(section: String, rowCount: Int, row: String = "") -> String? {
        let rows = (1...rowCount).map { #""\#(row)\#($0)":[]"# }.joined(separator: ",")
        var body = DrawingBody()
        do throws(Problem) {
            try body.read(Array(#"{"size":[1,1],"seats":{"\#(section)":{\#(rows)}}}"#.utf8))
            return nil
        } catch {
            return error.detail
        }
    }

    @Test func drawingIDLongerThanAVenueAllowsIsRefused() {
        let id = String(repeating: "ж", count: 4_000)
        #expect(refusal(section: id, rowCount: 1_500)?.hasSuffix("128 bytes.") == true)
        #expect(refusal(section: "S", rowCount: 1, row: id)?.hasSuffix("128 bytes.") == true)
    }

    @Test func blanksAroundAnIDDoNotCount() {
        #expect(refusal(section: "S" + String(repeating: " ", count: 200), rowCount: 1) == nil)
    }

    @Test func drawingWithMoreRowsThanAVenueAllowsIsRefused() {
        #expect(refusal(section: "S", rowCount: 20_000) == nil)
        #expect(refusal(section: "S", rowCount: 21_000)?.contains("larger than any venue") == true)
    }
}
