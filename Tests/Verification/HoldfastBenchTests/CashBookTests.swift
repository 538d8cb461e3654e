import Foundation
import Testing

@testable import holdfast_bench

struct CashBookTests {
    @Test func theCashBookHasALineForEachMovementOfMoney() throws {
        let path = FileManager.default.temporaryDirectory.appending(path: "till-\(UUID())").path
        defer { try? FileManager.default.removeItem(atPath: path) }
        let cashBook = try CashBook(path)
        for _ in 1...2 { try cashBook.take(9_000, reference: "r-1", session: 1) }
        try cashBook.take(4_500, reference: "r-2", session: 2)
        for session in [2, 2, 3] { try cashBook.giveBack(session: session) }
        let text = try String(contentsOfFile: path, encoding: .utf8)
        #expect(text == "r-1,9000\nr-2,4500\nr-2,-4500\n")
        #expect(throws: BenchError.self) { try CashBook(path) }
    }
}
