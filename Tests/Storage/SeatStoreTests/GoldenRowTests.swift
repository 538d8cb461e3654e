import Foundation
import Inventory
import Primitives
import SeatStore
import Testing

/// The files in `Golden` show what earlier versions store. Data directories and backups from those
/// releases exist, so a released part must never change. Parts named `unreleased` may change until
/// they are released.
private func goldenText(_ name: String, path: String = #filePath) throws -> String {
    let file = URL(filePath: path).deletingLastPathComponent().appending(path: "Golden/\(name)")
    return try String(contentsOf: file, encoding: .utf8)
}

@Suite struct GoldenRowTests {
    /// A part has the rows' name, their hash, and then the rows as they are in the file.
    @Test func rowsMatchReleasedHashesAndColumns() throws {
        let lines = try goldenText("rows.txt").trimmingCharacters(in: .newlines)
        let parts = lines.split(separator: "\n\n").map { part in
            part.split(separator: "\n", maxSplits: 1).map(String.init)
        }
        let golden = Dictionary(uniqueKeysWithValues: parts.map { ($0[0], $0[1]) })
        for sample in RowSample.all {
            let text = try sample.text()
            #expect(!text.contains("hash 0000000000000000"), "\(sample.name) is inconsistent")
            #expect(golden[sample.name] == text, "\n\(sample.name)\n\(text)\n")
        }
        #expect(Set(golden.keys) == Set(RowSample.all.map(\.name)))
    }

    /// Every start compares a file's schema with the schema that the program would create.
    @Test(arguments: ["events": sampleShard, "system": .system])
    func schemaMatchesReleasedSchema(name: String, shard: ShardID) throws {
        #expect(try releasedSchema(of: shard) == goldenText("\(name).sql"))
    }
}
