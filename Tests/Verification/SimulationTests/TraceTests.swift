import Foundation
import Primitives
import Simulation
import Testing

/// The lines that a run prints for each transition.
@Suite struct TraceTests {
    private static func lines(_ form: NodeTrace.Form) -> [String] {
        var scenario = Scenario.calm(seed: 1, span: .seconds(2))
        scenario.plan = FaultPlan([
            PlannedFault(at: .seconds(1), fault: .kill(.leader), span: Milliseconds(300))
        ])
        var run = SimulationRun(scenario)
        var lines: [String] = []
        run.trace(form) { lines.append($0) }
        #expect(run.run().violations == [])
        return lines
    }

    @Test func columnsHaveAStableWidth() {
        let lines = Self.lines(.column)
        #expect(lines.count > 500)
        for line in lines where !line.contains("!") {
            let columns = Array(line.utf8.prefix(55))
            #expect(columns.count > 50)
            // Between the columns, and right before the event.
            for offset in [11, 14, 16, 21, 24, 31, 38, 48] {
                #expect(columns[offset] == UInt8(ascii: " "), "\(line)")
            }
        }
        #expect(lines.contains { $0.contains("! kill leader (node ") })
        #expect(lines.contains { $0.hasSuffix("x end: killed") })
    }

    @Test func everyLineOfJSONIsAnObjectWithTheNodesState() throws {
        var events: [String: Int] = [:]
        for line in Self.lines(.json) {
            let object = try #require(
                try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
            let event = try #require(object["event"] as? String)
            events[event, default: 0] += 1
            #expect(object["time_us"] is Int)
            // Safe to skip: a fault has no other fields, and `events` is checked below.
            guard event != "fault" else { continue }
            for field in ["node", "term", "commit", "applied"] { #expect(object[field] is Int) }
            #expect(object["role"] is String)
            #expect(object["vote"] is Int || object["vote"] is NSNull)
            #expect((object["last"] as? [String: Int])?.keys.sorted() == ["index", "term"])
            let configuration = object["configuration"] as? [String: [Int]]
            #expect(configuration?["voters"] == [1, 2, 3])
            if event == "send" || event == "receive" {
                let message = try #require(object["message"] as? [String: Any])
                #expect(message["type"] is String)
                #expect(message["term"] is Int)
            }
        }
        #expect(
            Set(events.keys) == [
                "start", "end", "receive", "send", "durable", "term", "role", "append", "commit",
                "fault",
            ])
    }

    @Test func tracingChangesNothing() {
        var hashes: Set<UInt64> = []
        for form in [NodeTrace.Form.none, .column, .json] {
            var run = SimulationRun(.calm(seed: 3, span: .seconds(1)))
            run.trace(form) { _ in }
            hashes.insert(run.run().hash)
        }
        #expect(hashes.count == 1)
    }
}
