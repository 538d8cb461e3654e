import Primitives

/// Tracks which links between nodes are cut.
struct NodeNetwork {
    private let count: Int
    /// By sender, then receiver.
    private var isCut: [Bool]

    init(nodes count: Int) {
        self.count = count
        isCut = Array(repeating: false, count: count * count)
    }

    func carries(from: NodeID, to: NodeID) -> Bool { !isCut[place(from, to)] }

    mutating func cut(from: NodeID, to: NodeID) { isCut[place(from, to)] = true }

    mutating func heal() { isCut = Array(repeating: false, count: count * count) }

    /// Members are numbered from 1.
    private func place(_ from: NodeID, _ to: NodeID) -> Int {
        (Int(from.rawValue) - 1) * count + Int(to.rawValue) - 1
    }
}
