import Foundation
import Testing

@testable import holdfast_bench

struct TillTests {
    @Test func theTillHasALineForEachMovementOfMoney() throws {
        let path = FileManager.default.temporaryDirectory.appending(path: "till-\(UUID())").path
        defer { try? FileManager.default.removeItem(atPath: path) }
        let till = try Till(path)
        for _ in 1...2 { try till.take(9_000, reference: "r-1", session: 1) }
        try till.take(4_500, reference: "r-2", session: 2)
        for session in [2, 2, 3] { try till.giveBack(session: session) }
        let text = try String(contentsOfFile: path, encoding: .utf8)
        #expect(text == "r-1,9000\nr-2,4500\nr-2,-4500\n")
        #expect(throws: BenchError.self) { try Till(path) }
    }
}
