import HTTPProtocol
package import Inventory
package import NodeCore
package import Primitives

/// The API keys that the cluster has issued through `POST /keys`, as far as this thread knows them,
/// and the verifier for buyers' tokens. Keys from the configuration file are looked up separately.
package struct KnownKeys {
    let keyring: Keyring
    let tokens: TokenVerifier
    let now: WallTime
    /// The time for checking tokens. It is the real time, even if `holdfast dev` has advanced
    /// `now`.
    let tokenTime: WallTime
    /// Whether `keyring` has every key that was issued before the request arrived.
    let areCurrent: Bool

    package init(
        _ keyring: Keyring, _ tokens: TokenVerifier, at now: WallTime, tokenTime: WallTime? = nil,
        areCurrent: Bool = false
    ) {
        self.tokenTime = tokenTime ?? now
        self.tokens = tokens
        self.keyring = keyring
        self.now = now
        self.areCurrent = areCurrent
    }

    /// An issued key is this prefix and 256 random bits in Base32.
    static var prefix: StaticString { "hfk_" }

    package static func newKey(random: () -> UInt128) -> String {
        Base32.encode(random(), after: prefix) + Base32.encode(random())
    }

    /// Whether the text has the form of an issued key.
    package static func mayHaveIssued(_ text: ArraySlice<UInt8>) -> Bool {
        text.count == prefix.utf8CodeUnitCount + 2 * Base32.uint128Length
            && prefix.withUTF8Buffer { text.starts(with: $0) }
    }

    /// Nil if the key isn't among these. Throws if it has expired.
    func credential(of text: ArraySlice<UInt8>) throws(Problem) -> Credential? {
        let digest = SHA256.digest(Array(text))
        guard let row = keyring[KeyID(digest: digest)], row.content.digest == digest,
            let role = KeyRole(rawValue: row.content.roleName)
        else { return nil }
        guard row.isValid(at: now) else { throw KeyRefusal.invalid.problem }
        let requester = Requester(
            name: row.content.name, organization: row.content.organization,
            issuedKey: row.content.id, event: row.content.event, maySell: role.permits(.seller),
            mayOrganize: role.permits(.organizer))
        return Credential(
            caller: .holder(of: requester.owner), role: role, issued: requester,
            isRepair: row.content.id == keyring.repairKey)
    }
}

extension IssueKey {
    /// The role as the API shows it. The key for the repair after a restore counts as an admin key.
    var roleName: String { isForRepair ? KeyRole.admin.rawValue : role }
}

/// The sender of a request, as identified by its key.
struct Credential {
    var caller = Caller.anonymous
    var role: KeyRole?
    /// The caller's name and restrictions, which the core enforces. Set for a key from `POST
    /// /keys`, and for a token that is limited to an organization or an event. Otherwise nil.
    var issued: Requester?
    var buyer: Buyer?
    /// Whether the key is unknown, but may be so new that this node doesn't know it yet. The
    /// request then only waits until the node has caught up with the leader, and is admitted again.
    var isUnconfirmed = false
    /// Whether this is the special key with which an operator repairs a cluster after a restore.
    var isRepair = false
}

extension Incoming {
    /// Wraps the operation with its requester, so that the core can check and record who asked.
    /// Holds are the hot path, so those with a key from the configuration file go without one,
    /// unless they exchange seats.
    package func attributed(_ operation: Operation) -> Operation {
        switch operation {
        case .administer: return operation
        case .read(let read, let consistency):
            guard let issued else { return operation }
            // A key or token may be limited to one event. Routes that aren't about one event, such
            // as reading a venue, lift that limit.
            let requester =
                route.grants.contains(.singleEventCallers) ? issued.forAllEvents : issued
            return .read(.by(requester, read), consistency)
        case .write(let write):
            if let issued { return .write(.by(issued, write)) }
            // From here on, the request has no issued key. A buyer's write needs no requester.
            guard let role, role != .buyer else { return operation }
            if case .hold(let hold) = write, hold.options?.exchange == nil { return operation }
            let requester = Requester(name: owner, maySell: isBySeller, mayOrganize: isByOrganizer)
            return .write(.by(requester, write))
        }
    }
}
