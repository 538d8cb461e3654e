import Primitives

/// The kinds of damage to a file.
enum FileDamage: Hashable {
    case deleted
    case emptied
    case cut(bytes: Int)
    case flipped(bit: Int)
    /// Two blocks of `blockBytes` are swapped.
    case exchanged(Int, Int)
    /// A block reads as zeros.
    case zeroed(Int)

    /// SQLite's page, and the unit of most disks.
    private static let blockBytes = 4_096

    /// Draws each kind of damage for a file, at random offsets where it has one. Half of the
    /// flipped bits are in nonzero bytes, because most of a log segment is zeros.
    static func draw(_ count: Int, of bytes: [UInt8], _ random: inout PRNG) -> [FileDamage] {
        guard !bytes.isEmpty else { return [.deleted] }
        let used = bytes.indices.filter { bytes[$0] != 0 }
        let blocks = (bytes.count + blockBytes - 1) / blockBytes
        let drawn: [FileDamage] = (0..<count).map { _ in
            switch random.next(below: 8) {
            case 0: .cut(bytes: random.next(in: 0...bytes.count - 1))
            case 1: .exchanged(random.next(in: 0...blocks - 1), random.next(in: 0...blocks - 1))
            case 2: .zeroed(random.next(in: 0...blocks - 1))
            case 3...5 where !used.isEmpty:
                .flipped(
                    bit: used[random.next(in: 0...used.count - 1)] * 8 + random.next(in: 0...7))
            default: .flipped(bit: random.next(in: 0...bytes.count * 8 - 1))
            }
        }
        return [.deleted, .emptied] + drawn
    }

    /// The damaged bytes, or nil if the file is gone.
    func applied(to bytes: [UInt8]) -> [UInt8]? {
        var bytes = bytes
        switch self {
        case .deleted: return nil
        case .emptied: return []
        case .cut(let count): return Array(bytes.prefix(count))
        case .flipped(let bit): bytes[bit / 8] ^= 1 << UInt8(bit % 8)
        case .exchanged(let one, let other):
            let (first, second) = (Self.block(one, bytes), Self.block(other, bytes))
            let count = min(first.count, second.count)
            let content = Array(bytes[first.prefix(count)])
            bytes.replaceSubrange(first.prefix(count), with: Array(bytes[second.prefix(count)]))
            bytes.replaceSubrange(second.prefix(count), with: content)
        case .zeroed(let number):
            for position in Self.block(number, bytes) { bytes[position] = 0 }
        }
        return bytes
    }

    private static func block(_ number: Int, _ bytes: [UInt8]) -> Range<Int> {
        number * blockBytes..<min((number + 1) * blockBytes, bytes.count)
    }

    var kind: String {
        switch self {
        case .deleted: "deleted"
        case .emptied: "emptied"
        case .cut: "cut"
        case .flipped: "flipped"
        case .exchanged: "exchanged"
        case .zeroed: "zeroed"
        }
    }
}

/// How a start responds to damage.
enum DamageOutcome: Hashable, CustomStringConvertible {
    /// Every promise is kept: nothing depended on the damaged bytes, or the log had what was lost.
    case recovered
    /// Everything that remains is correct, but the newest entries are gone.
    case shorter(by: UInt64)
    case refused(String, namesFile: Bool)
    /// The state differs from the log's.
    case differs(String)

    /// No other file reveals a loss at the end of the log's last segment. A missing entry that is
    /// not known to be committed might never have been written.
    func isAcceptable(for damage: FileDamage, newestSegment: Bool) -> Bool {
        switch self {
        case .recovered: true
        case .refused(_, let namesFile): namesFile
        case .differs: false
        case .shorter:
            switch damage {
            case .cut, .zeroed, .deleted: newestSegment
            case .emptied, .flipped, .exchanged: false
            }
        }
    }

    var kind: String {
        switch self {
        case .recovered: "recovered"
        case .shorter: "shorter"
        case .refused: "refused"
        case .differs: "DIFFERS"
        }
    }

    var description: String {
        switch self {
        case .recovered: "recovered"
        case .shorter(let count): "\(count) entries are lost"
        case .refused(let message, _): "refused: \(message)"
        case .differs(let message): "DIFFERS: \(message)"
        }
    }
}

/// Counts outcomes by kind of damage and kind of file.
struct DamageTally: CustomStringConvertible {
    private var counts: [String: Int] = [:]
    private(set) var refusals = 0
    private(set) var recoveries = 0

    mutating func count(_ damage: FileDamage, in name: String, _ outcome: DamageOutcome) {
        let file = name.split(separator: ".").last ?? "identity"
        counts["\(file) \(damage.kind) \(outcome.kind)", default: 0] += 1
        switch outcome {
        case .refused: refusals += 1
        case .recovered: recoveries += 1
        case .shorter, .differs: break
        }
    }

    var description: String {
        counts.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" }.joined(separator: "\n")
    }
}
