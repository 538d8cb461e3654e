import API
import Fuzzing
import HTTPProtocol

/// The time that each call takes on the node's thread.
struct CostTable {
    /// A call and its cost.
    struct Row {
        let call: Call
        let cost: StagedAnswer
        /// Its longest iteration, divided by the total time of a hold for two seats.
        let ratio: Int
    }

    /// The cost of a hold for two seats.
    let hold: StagedAnswer
    let rows: [Row]

    private static let holdCount = 50

    /// Each call is made once, because the first may have to build what later ones find.
    init(_ size: Fixture.Size) throws {
        let stage = try NodeStage(
            Fixture(size, shardCount: NodeStage.shardCount, at: NodeStage.start).inventory)
        // These holds use seats that no other call asks for.
        let holds = try (0..<Self.holdCount).map {
            try stage.send(WorstCalls.hold.request(1_000 + $0))
        }
        let hold = holds.sorted { $0.nanoseconds < $1.nanoseconds }[holds.count / 2]
        let calls = WorstCalls(size)
        rows = try Endpoint.allCases.flatMap { endpoint in
            try calls.of(endpoint).enumerated().map { position, call in
                let cost = try stage.send(call.request(1 + position))
                return Row(
                    call: call, cost: cost,
                    ratio: Int(cost.longestNanoseconds / max(1, hold.nanoseconds)))
            }
        }
        self.hold = hold
    }

    /// The table as text, with the most expensive call first.
    var text: String {
        let head = ["call", "", "status", "answer", "longest, ms", "all, ms", "holds"]
        let cells = rows.sorted { $0.cost.longestNanoseconds > $1.cost.longestNanoseconds }.map {
            [
                "\($0.call.endpoint.method.name) \($0.call.endpoint.path)", $0.call.name,
                "\($0.cost.status)", "\($0.cost.bytes)", milliseconds($0.cost.longestNanoseconds),
                milliseconds($0.cost.nanoseconds), "\($0.ratio)",
            ]
        }
        let lines = [head, head.map { _ in "---" }] + cells
        return lines.map { "| " + $0.joined(separator: " | ") + " |\n" }.joined()
            + "\nA hold for two seats takes \(hold.nanoseconds / 1_000) µs.\n"
    }

    private func milliseconds(_ nanoseconds: UInt64) -> String {
        let hundredths = nanoseconds / 10_000
        return "\(hundredths / 100)." + (hundredths % 100 < 10 ? "0" : "") + "\(hundredths % 100)"
    }
}
