/// Alternates between several loads on each connection.
final class MixedWorkload: Workload {
    let goal = "answers"
    private let parts: [any Workload]
    /// By connection: the part that its last request came from.
    private var visits: [Int: Int] = [:]

    /// - Parameter parts: each load, with its number of requests per round.
    init(_ parts: (count: Int, load: any Workload)...) {
        self.parts = parts.flatMap { repeatElement($0.load, count: $0.count) }
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        // Connections start at different points in a round, so that the mixture is even.
        let visit = visits[connection].map { $0 + 1 } ?? connection
        visits[connection] = visit
        return parts[visit % parts.count].next(on: connection, to: &bytes)
    }

    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement {
        parts[(visits[connection] ?? 0) % parts.count].judge(status, body, on: connection)
    }
}
