// The API keys that the cluster has issued, and the rules for issuing and revoking them.

package import Primitives

/// A key that the cluster has issued, and not revoked.
package struct KeyRow: Hashable, Sendable {
    package var content: IssueKey
    package var createdAt: WallTime

    package init(content: IssueKey, createdAt: WallTime) {
        self.content = content
        self.createdAt = createdAt
    }

    package func isValid(at now: WallTime) -> Bool { content.expiresAt.map { now < $0 } ?? true }

    /// Keys are listed in this order.
    package var position: (time: WallTime, id: KeyID) { (createdAt, content.id) }

    fileprivate var hash: UInt64 {
        var hash = RowHash.start(70, content.organization == nil ? 0 : 1)
        hash.combine(content.digest.high)
        hash.combine(content.digest.low)
        for text in [content.name, content.role, content.organization ?? "", content.issuer] {
            hash.combine(text)
        }
        hash.combine(content.expiresAt)
        hash.combine(createdAt)
        if let event = content.event { hash.combine(event.text) }
        return hash.value &+ addedFieldsHash
    }
}

/// Changed keys. Revoked keys are deleted after the new ones were written.
package struct KeyChanges: Sendable {
    package var rows: [KeyRow] = []
    package var revoked: [KeyID] = []
    package init() {}

    package var count: Int { rows.count + revoked.count }

    /// Applies the changes to in-memory rows, as SQLite's table would.
    func apply(to stored: inout [KeyRow]) {
        guard count > 0 else { return }
        stored.removeAll { old in rows.contains { $0.content.id == old.content.id } }
        stored = (stored + rows).filter { !revoked.contains($0.content.id) }
        stored.sort { $0.position < $1.position }
    }
}

/// All issued keys. The system shard owns them, and each request handler has a copy.
package struct Keyring: Sendable {
    package static let countMax = 10_000
    /// The limit for one organization, so that no organization can use up the cluster's keys.
    package static let organizationCountMax = 250

    private var rows: [KeyID: KeyRow] = [:]
    /// The sum of the rows' hashes.
    package private(set) var digest: UInt64 = 0
    /// The temporary key with which an operator repeats the sales that a restore has lost. The
    /// cluster is under repair until this key is revoked.
    package private(set) var repairKey: KeyID?

    package init(_ rows: [KeyRow] = []) {
        for row in rows { insert(row) }
    }

    package subscript(id: KeyID) -> KeyRow? { rows[id] }

    /// An organization's keys, oldest first. All keys if `organization` is nil.
    package func keys(of organization: String?) -> [KeyRow] {
        rows.values.filter { $0.content.isVisible(to: organization) }
            .sorted { $0.position < $1.position }
    }

    private mutating func insert(_ row: KeyRow) {
        rows[row.content.id] = row
        digest &+= row.hash
        if row.content.isForRepair { repairKey = row.content.id }
    }

    /// The command's answer if it changes nothing.
    func dryRun(_ command: KeyCommand) -> Outcome? {
        switch command {
        case .issue(let key):
            if let row = rows[key.id] { return .feature(.key(row)) }
            if let organization = key.organization,
                rows.values.count(where: { $0.content.isVisible(to: organization) })
                    >= Self.organizationCountMax
            {
                return .refused(.feature(.keys(.tooMany(inOrganization: true))))
            }
            return rows.count < Self.countMax
                ? nil : .refused(.feature(.keys(.tooMany(inOrganization: false))))
        case .revoke(let command):
            return rows[command.key] == nil ? .refused(.feature(.keys(.notFound))) : nil
        }
    }

    mutating func apply(
        _ command: KeyCommand, at now: WallTime, _ changes: inout KeyChanges
    ) -> Outcome {
        if let answer = dryRun(command) { return answer }
        switch command {
        case .issue(let key):
            let row = KeyRow(content: key, createdAt: now)
            insert(row)
            // The file deletes revoked keys last, so an unwritten revocation would delete this row.
            changes.revoked.removeAll { $0 == key.id }
            changes.rows.append(row)
            return .feature(.key(row))
        case .revoke(let command):
            digest &-= rows.removeValue(forKey: command.key)?.hash ?? 0
            if command.key == repairKey { repairKey = nil }
            changes.rows.removeAll { $0.content.id == command.key }
            changes.revoked.append(command.key)
            return .done
        }
    }
}

extension IssueKey {
    /// The API can't issue a key with this role. Only `beginRepair` does.
    fileprivate static let repairRole = "repair"

    package var isForRepair: Bool { role == Self.repairRole }

    /// Whether an admin of this organization may see and revoke the key.
    package func isVisible(to other: String?) -> Bool {
        // An admin without an organization sees all keys.
        guard let other else { return true }
        return organization?.hasSameUTF8(as: other) ?? false
    }
}

extension Inventory {
    package var keyring: Keyring { system.features.keyring }

    /// Adds the `repairKey` to a state that was restored from a backup. It replaces the key of an
    /// unfinished repair.
    /// - Returns: false if the cluster already has too many keys, or has this key with another
    ///   role.
    package mutating func beginRepair(withKey digest: Digest256) -> Bool {
        let key = IssueKey(
            digest: digest, name: "repair", role: IssueKey.repairRole, issuer: "restore")
        let revocation = keyring.repairKey.map { KeyCommand.revoke(RevokeKey(key: $0)) }
        for command in [revocation, .issue(key)].compactMap(\.self) {
            _ = system.apply(.keys(command), at: system.clock, index: system.appliedIndex)
        }
        return keyring.repairKey == key.id
    }
}
