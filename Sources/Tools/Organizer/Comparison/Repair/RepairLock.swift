import CommandSupport
import HTTPProtocol
import Primitives

/// The lock that keeps shops and tills out of a cluster while lost orders are repaired. `holdfast
/// restore` leaves a special API key in each restored group (cluster). The group is locked for as
/// long as that key exists, so revoking the key ends the lock.
struct RepairLock {
    /// The ids of the repair keys, one for each locked group.
    private var keys: [String] = []
    /// The issued keys that have the role `seller`.
    private(set) var sellers: [Seller] = []

    var isHeld: Bool { !keys.isEmpty }

    /// A cluster counts as unlocked if the client's key may not list keys.
    init(_ client: OrganizerClient) throws {
        var issued: [JSONValue] = []
        let groups = client.groupsThatKnowKey
        do throws(CommandError) {
            for group in groups.numbers {
                issued += try client.list("/keys", groups.count > 1 ? [("group", "\(group)")] : [])
            }
        } catch {
            guard error.problem == .forbidden else { throw error }
        }
        sellers = issued.filter { $0.id("role") == "seller" }.map {
            Seller(name: $0.id("name") ?? "", organization: $0.id("organization"))
        }
        keys = issued.filter { $0["repair"] == .boolean(true) }.compactMap { $0.id("key_id") }
    }

    /// Whether the group of this order or event is locked.
    func covers(_ id: String) -> Bool {
        keys.contains { GroupID(ofID: $0.utf8) == GroupID(ofID: id.utf8) }
    }

    func end(_ client: OrganizerClient) throws {
        for key in keys {
            do throws(CommandError) {
                _ = try client.sendWrite(.delete, path("/keys", key))
            } catch {
                // The key revokes itself, so a retry after a lost answer isn't authenticated.
                guard error.problem == .unauthenticated else { throw error }
            }
        }
    }
}
