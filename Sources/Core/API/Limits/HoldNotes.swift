import Inventory
import Primitives

/// Facts about recent holds that limits on payments need, because a commit names only its hold.
///
/// The table has a fixed size of 4 MiB, and a new note replaces the one in its place. So any note
/// may be missing, as all are after a restart.
struct HoldNotes: Sendable {
    enum Subject {
        /// The note is a hash of the hold's user.
        case user
        /// The note exists if a payment with this idempotency key was counted.
        case attempt(key: String)
        /// The note is the quota that paid for the latest attempt, under the limit with this index.
        case charge(limit: Int)
    }

    private let key: SipHash.Key
    private var notes = [(name: UInt64, value: UInt64)](repeating: (0, 0), count: 262_144)

    /// - Parameter key: must be secret, so that nobody can choose which note to replace.
    init(key: SipHash.Key) { self.key = key }

    subscript(hold: HoldID, subject: Subject) -> UInt64? {
        get {
            let (index, name) = locate(hold, subject)
            return notes[index].name == name ? notes[index].value : nil
        }
        set {
            let (index, name) = locate(hold, subject)
            notes[index] = newValue.map { (name, $0) } ?? (0, 0)
        }
    }

    private func locate(_ hold: HoldID, _ subject: Subject) -> (index: Int, name: UInt64) {
        let (number, text): (UInt64, String) =
            switch subject {
            case .user: (0, "")
            case .attempt(let key): (1, key)
            case .charge(let limit): (2 + UInt64(limit), "")
            }
        var hash = SipHash(key: key)
        hash.update(UInt64(truncatingIfNeeded: hold.bits >> 64))
        hash.update(UInt64(truncatingIfNeeded: hold.bits))
        hash.update(number)
        let code = Array(text.utf8).withUnsafeBytes { hash.finish($0) }
        let index = Int(truncatingIfNeeded: code >> 64) & (notes.count - 1)
        return (index, UInt64(truncatingIfNeeded: code))
    }
}
