/// Sends writes that differ only in their number, and expects the same status for all.
final class WriteWorkload: Workload {
    let goal: String
    private let expected: UInt16
    private let write: (_ number: Int, inout [UInt8]) -> Void
    private var asked = 0

    init(_ goal: String, expecting status: UInt16, write: @escaping (Int, inout [UInt8]) -> Void) {
        self.goal = goal
        expected = status
        self.write = write
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        write(asked, &bytes)
        asked += 1
        return .leader
    }

    func judge(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> Judgement {
        status == expected ? .good : .wrong
    }
}
