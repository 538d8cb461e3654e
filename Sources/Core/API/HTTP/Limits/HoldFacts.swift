import Inventory
import Primitives

/// Facts about recent holds that rate limits need. For example, a commit names only its hold, so
/// the limit for its user has to look the user up here.
///
/// The table has a fixed size of 4 MiB, and a new fact replaces the oldest in its set of four
/// slots. So any fact may be missing, and all are missing after a restart.
struct HoldFacts: Sendable {
    /// What a stored value means.
    enum Subject {
        /// A hash of the hold's user.
        case user
        /// Exists if a payment with this idempotency key was counted.
        case attempt(key: String)
        /// The id of the quota that was charged for the seats or the latest payment attempt, under
        /// the limit with this index.
        case charge(limit: Int)
        /// Exists if the latest commit was answered with 202, so that the buyer has to repeat it.
        case waiting
        /// The number of seats that were counted.
        case seats
        /// A hash of the latest change to the seats.
        case change
        /// The time at which a request created a hold. This fact is stored under the request's hash
        /// instead of the hold's id.
        case creation
    }

    private static let slotsPerSet = 4

    private let key: SipHash.Key
    private var facts = [(hash: UInt64, value: UInt64)](repeating: (0, 0), count: 262_144)

    /// - Parameter key: must be secret, so that nobody can choose which fact to replace.
    init(key: SipHash.Key) { self.key = key }

    subscript(hold: HoldID, subject: Subject) -> UInt64? {
        get {
            let (slots, hash) = locate(hold, subject)
            return slots.first { facts[$0].hash == hash }.map { facts[$0].value }
        }
        set {
            let (slots, hash) = locate(hold, subject)
            if let index = slots.first(where: { facts[$0].hash == hash }) {
                // `(0, 0)` is an empty slot.
                facts[index] = newValue.map { (hash, $0) } ?? (0, 0)
            } else if let newValue {
                // The oldest fact is in the first slot. Shift it out, and put the new fact last.
                for index in slots.dropLast() { facts[index] = facts[index + 1] }
                facts[slots.upperBound - 1] = (hash, newValue)
            }
        }
    }

    /// Returns the slots in which the fact can be, and the hash that identifies it there.
    private func locate(_ hold: HoldID, _ subject: Subject) -> (slots: Range<Int>, hash: UInt64) {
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
        // The hash's high half picks the set of slots, and its low half identifies the fact. The
        // table's size is a power of two, so the mask gives a multiple of `slotsPerSet` within it.
        let first = Int(truncatingIfNeeded: code >> 64) & (facts.count - Self.slotsPerSet)
        return (first..<first + Self.slotsPerSet, UInt64(truncatingIfNeeded: code))
    }
}
