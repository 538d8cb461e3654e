import Inventory
import Primitives
import SeatStore
import TestSupport

/// The statements that SQLite stores for an empty file: those of the first format, then those that
/// each later format adds, up to the last released one.
func releasedSchema(of shard: ShardID) throws -> String {
    var known: Set<String> = []
    var text = ""
    for format in FileFormat.released...12 {
        let steps = FileFormat.present.steps.prefix(format - FileFormat.released)
        let needed = FileFormat(
            steps: steps.map { step in
                FileFormat.Step(events: step.events, system: step.system) { _ in true }
            })
        let directory = try TemporaryDirectory()
        try ShardStore(
            path: directory.file("shard.sqlite"), shard: shard, identity: identity(),
            mode: .create, formats: needed
        ).write([delta(1, shard: shard)])
        let statements = try SQLShell(directory.file("shard.sqlite")).rows(
            "SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY name")
        text += "-- Format \(format)\n"
        for statement in statements where !known.contains(statement) { text += "\(statement);\n" }
        // A format that took something away would need another form of this file.
        guard known.isSubset(of: statements) else { return "format \(format) lacks statements" }
        known = Set(statements)
    }
    return text
}
