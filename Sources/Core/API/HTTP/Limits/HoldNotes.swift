import Inventory
import Primitives

/// Facts about recent holds that limits need, because a commit names only its hold.
///
/// The table has a fixed size of 4 MiB, and a new note replaces the oldest of four. So any note
/// may be missing, as all are after a restart.
struct HoldNotes: Sendable {
    enum Subject {
        /// The note is a hash of the hold's user.
        case user
        /// The note exists if a payment with this idempotency key was counted.
        case attempt(key: String)
        /// The note is the quota that paid for the seats or the latest attempt, under the limit
        /// with this index.
        case charge(limit: Int)
        /// The note exists if the latest commit was told to wait.
        case waiting
        /// The note is the number of seats that were counted.
        case seats
        /// The note is a hash of the latest change to the seats.
        case change
        /// The note is the time at which a request created a hold. The request's hash stands for
        /// the hold's id.
        case creation
    }

    private static let waysCount = 4

    private let key: SipHash.Key
    private var notes = [(name: UInt64, value: UInt64)](repeating: (0, 0), count: 262_144)

    /// - Parameter key: must be secret, so that nobody can choose which note to replace.
    init(key: SipHash.Key) { self.key = key }

    subscript(hold: HoldID, subject: Subject) -> UInt64? {
        get {
            let (ways, name) = locate(hold, subject)
            return ways.first { notes[$0].name == name }.map { notes[$0].value }
        }
        set {
            let (ways, name) = locate(hold, subject)
            if let index = ways.first(where: { notes[$0].name == name }) {
                notes[index] = newValue.map { (name, $0) } ?? (0, 0)
            } else if let newValue {
                for index in ways.dropLast() { notes[index] = notes[index + 1] }
                notes[ways.upperBound - 1] = (name, newValue)
            }
        }
    }

    private func locate(_ hold: HoldID, _ subject: Subject) -> (ways: Range<Int>, name: UInt64) {
        let (number, text): (UInt64, String) =
            switch subject {
            case .user: (0, "")
            case .attempt(let key): (1, key)
            case .waiting: (2, "")
            case .seats: (3, "")
            case .change: (4, "")
            case .creation: (5, "")
            case .charge(let limit): (6 + UInt64(limit), "")
            }
        var hash = SipHash(key: key)
        hash.update(UInt64(truncatingIfNeeded: hold.bits >> 64))
        hash.update(UInt64(truncatingIfNeeded: hold.bits))
        hash.update(number)
        let code = Array(text.utf8).withUnsafeBytes { hash.finish($0) }
        let first = Int(truncatingIfNeeded: code >> 64) & (notes.count - Self.waysCount)
        return (first..<first + Self.waysCount, UInt64(truncatingIfNeeded: code))
    }
}
