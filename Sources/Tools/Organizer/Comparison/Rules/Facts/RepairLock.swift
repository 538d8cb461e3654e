import HTTPProtocol
import Primitives

/// The lock that keeps shops and tills out of a cluster while lost orders are repaired. `holdfast
/// restore --repair` leaves a special API key in each restored group (cluster). The group is locked
/// for as long as that key exists, so revoking the key ends the lock.
struct RepairLock {
    static let keyName = "repair"
    /// The name under which the repair opens a sale just to hold seats. In the event's log, this
    /// name distinguishes those changes from a person's.
    static let opener = Seller(name: "repair-holds", organization: nil)

    /// The ids of the repair keys, one for each locked group.
    private(set) var keys: [String] = []
    /// The ids of all issued keys. Nil if the command's key may not list them.
    private var validKeys: Set<String>?
    /// The names and organizations of those keys that have the role `seller`.
    private(set) var sellers: [Seller] = []

    var isHeld: Bool { !keys.isEmpty }

    /// Whether the group of this order or event is locked.
    func covers(_ id: String) -> Bool {
        keys.contains { GroupID(ofID: $0.utf8) == GroupID(ofID: id.utf8) }
    }

    func mayBeValid(key: String) -> Bool { validKeys?.contains(key) ?? true }
}

extension RepairLock {
    /// - Parameter issued: the elements of `GET /keys`.
    init(_ issued: [JSONValue]) {
        validKeys = Set(issued.compactMap { $0["key_id"]?.text })
        sellers = issued.filter { $0.id("role") == "seller" }.map {
            Seller(name: $0.id("name") ?? "", organization: $0.id("organization"))
        }
        keys = issued.filter { $0["repair"] == .boolean(true) }.compactMap { $0["key_id"]?.text }
    }
}
