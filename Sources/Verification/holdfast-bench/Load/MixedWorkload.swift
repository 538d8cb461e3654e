/// Alternates between several loads on each connection.
final class MixedWorkload: Workload {
    let goal = "answers"
    private let parts: [any Workload]
    /// By connection: the part that its last request came from.
    private var turns: [Int: Int] = [:]

    /// - Parameter parts: each load, with its number of requests per round.
    init(_ parts: (count: Int, load: any Workload)...) {
        self.parts = parts.flatMap { repeatElement($0.load, count: $0.count) }
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        // Connections start at different points in a round, so that the mixture is even.
        let turn = turns[connection].map { $0 + 1 } ?? connection
        turns[connection] = turn
        return parts[turn % parts.count].next(on: connection, to: &bytes)
    }

    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement {
        parts[(turns[connection] ?? 0) % parts.count].judge(status, body, on: connection)
    }
}
