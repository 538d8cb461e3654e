import NodeCore
import Primitives
import Raft
import Wire

/// Tracks which links between simulated nodes are cut. Each direction is a link of its own.
struct NodeNetwork {
    private let count: Int
    /// By sender, then receiver.
    private var isCut: [Bool]

    init(nodes count: Int) {
        self.count = count
        isCut = Array(repeating: false, count: count * count)
    }

    func carries(from: NodeID, to: NodeID) -> Bool { !isCut[index(from, to)] }

    mutating func cut(from: NodeID, to: NodeID) { isCut[index(from, to)] = true }

    mutating func heal() { isCut = Array(repeating: false, count: count * count) }

    /// The link's index in `isCut`. Node ids begin at 1.
    private func index(_ from: NodeID, _ to: NodeID) -> Int {
        (Int(from.rawValue) - 1) * count + Int(to.rawValue) - 1
    }
}

/// Encodes messages between simulated nodes as real frames, in reusable buffers.
///
/// The simulated network loses, repeats and reorders frames, which real nodes see only across
/// several connections. So all frames share one connection, and a frame gets its authentication
/// code when it arrives.
struct NodeFrames {
    /// A handle to a frame in flight. It is valid until the frame is discarded.
    struct Handle {
        fileprivate var slot: Int
    }

    static let cluster = ClusterID(1)
    private static let key = SipHash.Key([UInt8](0..<16))

    private var codes = FrameCodes(key: key)
    private var reader = FrameReader(key: key)
    private var buffers: [[UInt8]] = []
    private var vacant: [Int] = []

    /// Returns the index of an unused buffer.
    private mutating func freeSlot() -> Int {
        if let slot = vacant.popLast() { return slot }
        buffers.append([])
        return buffers.count - 1
    }

    mutating func encode(_ message: Message, sentAt clock: WallTime) -> Handle {
        let slot = freeSlot()
        FrameEncoder.encode(message, sentAt: clock, into: &buffers[slot])
        return Handle(slot: slot)
    }

    mutating func encode(_ gossip: Gossip, sentAt clock: WallTime) -> Handle {
        let slot = freeSlot()
        FrameEncoder.encode(gossip, sentAt: clock, into: &buffers[slot])
        return Handle(slot: slot)
    }

    mutating func copy(_ frame: Handle) -> Handle {
        let slot = freeSlot()
        buffers[slot] += buffers[frame.slot]
        return Handle(slot: slot)
    }

    /// Frees a frame that has arrived or was lost.
    mutating func discard(_ frame: Handle) {
        buffers[frame.slot].removeAll(keepingCapacity: true)
        vacant.append(frame.slot)
    }

    /// The input that a node gets when the frame arrives.
    mutating func decode(_ frame: Handle, from peer: NodeInstance) -> Input {
        codes.writeCode(into: &buffers[frame.slot])
        reader.feed(buffers[frame.slot])
        do {
            guard let frame = try reader.next(), case .complete(let content) = frame.content else {
                invariantFailure("half a frame")
            }
            switch content {
            case .raft(let message):
                return .message(message, from: peer, clock: frame.sentAt)
            case .gossip(let gossip):
                return .gossip(gossip, from: peer, clock: frame.sentAt)
            case .forwardRequest, .forwardResponse, .snapshotRequest, .snapshotPiece, .health:
                invariantFailure("nobody forwards here, and snapshots come whole")
            }
        } catch {
            invariantFailure("a frame can't be read: \(error)")
        }
    }
}
