package import Inventory
import NodeCore
package import Primitives
import Raft
import SeatStore
import SystemIO
import Wire
import WriteAheadLog

// This file has the steps of `holdfast restore` that all kinds of source share. A restore creates
// a node of a new cluster, whose log continues where the source ends.
//
// For example, with a backup that ends at entry 500:
//
// 1. `identity.restoring` is written, which marks the directory as unfinished.
// 2. The shards' files are unpacked, and must match the backup's digest (a hash of the state).
// 3. The state is *amended*, which means changed without a log entry: events on sale are paused,
//    because seats that were sold after entry 500 are free again.
// 4. An empty log is created, whose first entry will be 501.
// 5. The files are read as at a startup, and `identity.restoring` is renamed to `identity`.

/// Whether a cluster restored from a backup starts selling at once. The raw values are stored in
/// the file `restored`.
package enum SalesAfterRestoration: String, Sendable {
    /// Events that were on sale are paused until somebody resumes them.
    case paused
    case unchanged
}

/// An event that a restoration has changed.
package typealias NamedEvent = (id: EventID, name: String)

/// Describes the data that a node was restored from.
package struct Restoration: Sendable {
    /// For people: the source cluster, the last entry and its time, and any caveats.
    package var summary: String
    /// The last entry whose changes the node has.
    package var index: LogIndex
    package var time: WallTime
    package var pausedEvents: [NamedEvent] = []
    /// The events whose scheduled cancellation (`cancel_at`) was cleared.
    package var uncancelledEvents: [NamedEvent] = []
    /// The state as the source had it, without the changes above. Set only if `--before` or
    /// `--until` was given, so that the caller can replay and list the entries that were left out.
    package var stateBeforeLeftOutEntries: Inventory?
    /// Why the source ends early, such as a gap in an interrupted copy, or a damaged log.
    package var flaw: String?
    /// How far the old log's clock was ahead of this machine's, if it was set back.
    package var clockLead: Milliseconds?
}

extension DataDirectory {
    /// The identity file's name until the restore is complete. If a file with this name exists,
    /// everything in the directory is left over from an interrupted restore.
    static let restorationDraftName = "\(DirectoryLayout.identityName).restoring"

    /// Creates the node from the shards' files that `fill` puts in place. After an error, none of
    /// them is left.
    /// - Parameter repairKey: the digest of the API key of `--repair`. Until that key is revoked,
    ///   no other key may sell.
    /// - Parameter point: where the restore stops. Nil if the source is a single backup file, which
    ///   can't show what happened after it.
    /// - Parameter sales: is asked after `fill`, which may find damage.
    /// - Parameter leftOut: passes the entries after an index to its argument.
    /// - Parameter mismatch: the error if the files don't have the digest that `fill` returns.
    func restore(
        _ sales: @autoclosure () -> SalesAfterRestoration, _ repairKey: Digest256?,
        to point: RestorePoint?, else mismatch: StartError,
        leftOut: (LogIndex, (Entry) throws -> Void) throws -> Void = { _, _ in },
        fill: (inout PosixDisk) throws(StartError) -> SnapshotManifest
    ) throws(StartError) -> Restoration {
        var disk = PosixDisk()
        let lock = try beginRestoration(&disk)
        let restoration: Restoration
        do throws(StartError) {
            let manifest = try fill(&disk)
            var removals: [Command] = []
            if point != nil, point != .end {
                // `LeftOut` reads the same entries, and says so if they break off.
                try? leftOut(manifest.position.index) { entry in
                    guard entry.kind == .commands else { return }
                    removals += try CommandBatch(decoding: entry.data).commands.compactMap(
                        \.removal)
                }
            }
            guard
                let made = try createNode(
                    with: manifest, sales(), repairKey, at: point, repeating: removals, &disk)
            else { throw mismatch }
            restoration = made
        } catch {
            // The first error is more useful than any from the cleanup.
            try? removeRemains(&disk)
            // If the backup is from another group, report that as an error in the configuration.
            guard case .store(.wrongFile(let file)) = error, file.key == "group_no" else {
                throw error
            }
            throw configuration.unusable(
                "group", file.expected, "must be \(file.found), as in the backup")
        }
        _ = consume lock
        return restoration
    }

    /// Checks that the configuration has a new cluster id, and as many shards as the source.
    func checkCompatibility(_ cluster: ClusterID, _ shardCount: Int) throws(StartError) {
        guard cluster != configuration.clusterID else {
            throw configuration.unusable(
                "cluster_id", configuration.clusterID.hex,
                "the backup is from this cluster; generate a new cluster_id so that no old node "
                    + "can take part. To bring back a node that has lost its data, use "
                    + "`holdfast init --join` instead")
        }
        guard shardCount == configuration.shardCount else {
            throw configuration.unusable(
                "shards", "\(configuration.shardCount)",
                "must be \(shardCount), as in the backup")
        }
    }

    private func beginRestoration(_ disk: inout PosixDisk) throws(StartError) -> DirectoryLock {
        // The source directory may be this one, which is then already locked.
        if FileSystem.exists(identityFile) { throw existingNodeError }
        try makeFolders(&disk)
        let lock = try lock()
        try removeInitialisation(&disk)
        try removeRemains(&disk)
        try requireNoData(&disk)
        try removeFormerNodeFiles(&disk)
        try writeDraft([], &disk)
        return lock
    }

    private func writeDraft(_ text: [UInt8], _ disk: inout PosixDisk) throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(Self.restorationDraftName, in: path, text)
        }
    }

    private func removeRemains(_ disk: inout PosixDisk) throws(StartError) {
        try removeUnamendedShards(&disk)
        try removeRemains(of: Self.restorationDraftName, &disk)
    }

    // MARK: provenance

    /// The contents of the file `restored`: the source's index and digest, and the options.
    private static func text(
        of source: BootstrapState, _ sales: SalesAfterRestoration, _ repairKey: Digest256?
    ) -> [UInt8] {
        let repair = repairKey.map { " \(KeyID(digest: $0).text)" } ?? ""
        return Array((text(of: source) + "\(sales.rawValue)\(repair)\n").utf8)
    }

    private static func text(of source: BootstrapState) -> String {
        "\(source.index) \(Hex.encode(source.digest)) "
    }

    /// Records the source and the options in the file `restored`, so that a repeated command can be
    /// recognised. The node's own digest doesn't identify the source, because pausing events
    /// changes the state.
    func record(
        source: BootstrapState, _ sales: SalesAfterRestoration, _ repairKey: Digest256?,
        _ disk: inout PosixDisk
    ) throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(
                DirectoryLayout.restoredName, in: path, Self.text(of: source, sales, repairKey))
        }
    }

    /// Whether the node exists, and was restored from this backup with these options.
    func isRestored(
        from source: BootstrapState, _ sales: SalesAfterRestoration, _ repairKey: Digest256?
    ) throws(StartError) -> Bool {
        guard let bytes = try? readFile(identityFile) else { return false }
        // If a node of the old cluster is here, say so. `identity()` would instead tell the
        // operator to correct `cluster_id`.
        if let former = DirectoryIdentity(bytes), former.node.cluster != configuration.clusterID {
            throw existingNodeError
        }
        let identity = try identity()
        let record = try? readFile("\(path)/\(DirectoryLayout.restoredName)")
        // Earlier versions didn't write the file `restored`. They paused nothing, so their identity
        // still has the source's digest.
        guard let record, record.starts(with: Self.text(of: source).utf8) else {
            return identity.bootstrap.state == source && repairKey == nil
        }
        if record == Self.text(of: source, sales, repairKey) { return true }
        throw unusable(
            "was restored from this backup with another choice of --open or --repair. To restore "
                + "it again, first move its contents to a new folder")
    }

    private var existingNodeError: StartError {
        unusable(
            "already holds a node, and data is never overwritten. Move its contents to a new "
                + "folder, which `holdfast restore` can also read")
    }

    // MARK: the new node

    /// Assigns the shards to this node, begins its log where they end, and writes its identity.
    /// - Returns: nil if the state doesn't match the manifest's digest. No node is created then.
    private func createNode(
        with manifest: SnapshotManifest, _ sales: SalesAfterRestoration, _ repairKey: Digest256?,
        at point: RestorePoint?, repeating removals: [Command], _ disk: inout PosixDisk
    ) throws(StartError) -> Restoration? {
        var identity = newIdentity(.none)
        try failing(as: StartError.store) { () throws(StoreError) in
            try SeatStore.adopt(directory: shardDirectory, by: identity.store)
        }
        let position = manifest.position
        let now = SystemClock.wallNow()
        var digest = manifest.digest
        var restoration = Restoration(
            summary: manifest.summary, index: position.index, time: manifest.clock)
        if manifest.clock - now > LogClock.leadMax { restoration.clockLead = manifest.clock - now }
        // With `--before` or `--until`, keep an unamended copy, on which the caller can replay the
        // entries that were left out.
        let stopsEarly = point != nil && point != .end
        if stopsEarly { try copyShards(from: shardDirectory, to: unamendedShards, &disk) }
        // The source counts as complete only if it is a folder or directory that is restored to its
        // end, and the operator has passed `--open`.
        let mayLackEntries = sales == .paused || point != .end
        if mayLackEntries || restoration.clockLead != nil || repairKey != nil {
            var hasRepairKey = true
            let amended = try amendFiles(identity, digest, repeating: removals) { inventory in
                // Scheduled cancellations are cleared, because a lost entry may have called one
                // off, and its refunds couldn't be undone.
                if mayLackEntries {
                    restoration.uncancelledEvents = inventory.clearScheduledCancellations()
                }
                if sales == .paused { restoration.pausedEvents = inventory.pauseSales() }
                if let repairKey { hasRepairKey = inventory.beginRepair(withKey: repairKey) }
                // Set the log's clock back to a little before now, in case the leader's clock is
                // behind this machine's. This comes last, because `now` differs between members,
                // and the changes above must carry the same time on all of them.
                if restoration.clockLead != nil {
                    inventory.setClockBack(to: now + (.zero - LogClock.leadMax))
                }
            }
            guard let amended else { return nil }
            guard hasRepairKey else {
                throw unusable(
                    "can't take the repair's key, because the backup already has that key, or "
                        + "\(Keyring.countMax) others")
            }
            digest = amended
        }
        // Members compare `origin` in their handshakes, and refuse each other if it differs.
        // Setting the clock back changes released and expired holds, which the digest leaves out.
        // So the digest is inverted in that case, to tell the two states apart.
        let origin = restoration.clockLead == nil ? digest : ~digest
        identity.bootstrap = configuration.bootstrapMembers(
            with: BootstrapState(index: position.index, digest: origin))
        try writeDraft(identity.text, &disk)
        try failing(as: logError) { () throws(WALError) in
            try WriteAheadLog.replace(
                disk: &disk, directory: logDirectory, identity: identity.node,
                by: LogBeginning(
                    base: position, hardState: HardState(term: position.term, vote: nil),
                    segment: .first))
        }
        guard try digestAtStartup(of: identity) == digest else { return nil }
        if stopsEarly { restoration.stateBeforeLeftOutEntries = try unamendedState(identity) }
        try removeUnamendedShards(&disk)
        try finish(&disk)
        return restoration
    }

    /// A copy of the files from before they were amended. It waits on disk, because two states may
    /// not fit into memory.
    private var unamendedShards: String { "\(path)/unamended" }

    private func unamendedState(_ identity: DirectoryIdentity) throws(StartError) -> Inventory {
        try failing(as: StartError.store) { () throws(StoreError) in
            try SeatStore(directory: unamendedShards, identity: identity.store, mode: .existing)
                .restoredInventory()
        }
    }

    private func removeUnamendedShards(_ disk: inout PosixDisk) throws(StartError) {
        guard FileSystem.exists(unamendedShards) else { return }
        try failing(as: StartError.disk) { () throws(DiskError) in
            for name in try disk.list(directory: unamendedShards) {
                try disk.remove("\(unamendedShards)/\(name)")
            }
        }
        FileSystem.removeEmptyFolder(unamendedShards)
    }

    /// Changes the state without a log entry. Every member must end up with the same digest.
    /// - Returns: the new digest, or nil if the previous state didn't match `digest`.
    private func amendFiles(
        _ identity: DirectoryIdentity, _ digest: UInt64, repeating removals: [Command],
        _ change: (inout Inventory) -> Void
    ) throws(StartError) -> UInt64? {
        try failing(as: StartError.store) { () throws(StoreError) -> UInt64? in
            let files = try SeatStore(
                directory: shardDirectory, identity: identity.store, mode: .existing)
            var inventory = try files.restoredInventory()
            guard inventory.digest == digest else { return nil }
            let coldOrders = ColdOrderStore(directory: shardDirectory)
            for removal in removals {
                guard inventory.repeatRemoval(removal, asking: { try? coldOrders.answer($0) })
                else {
                    return nil
                }
            }
            change(&inventory)
            for shard in inventory.shards {
                if let delta = inventory.takeDelta(of: shard, idle: .writePosition) {
                    try files[shard].amend(delta)
                }
            }
            // Everything must be in the databases, because their WALs aren't synced explicitly.
            for shard in files.shards where try shard.checkpoint().outcome != .complete {
                throw .interrupted
            }
            return inventory.digest
        }
    }

    /// Reads everything as a startup does, which recomputes the digest and each file's checksum.
    private func digestAtStartup(of identity: DirectoryIdentity) throws(StartError) -> UInt64 {
        trimMalloc()
        let node = try RecoveredNode(self, identity, on: PosixDisk(), bytesMax: 0)
        node.log.close()
        return node.inventory.digest
    }

    /// All files must be durable before the identity gets its final name.
    private func finish(_ disk: inout PosixDisk) throws(StartError) {
        try syncFiles(&disk)
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.sync(directory: shardDirectory)
            try disk.rename("\(path)/\(Self.restorationDraftName)", to: identityFile)
            try disk.sync(directory: path)
        }
    }

    func syncFiles(_ disk: inout PosixDisk) throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in
            for name in try disk.list(directory: shardDirectory) where name.hasSuffix(".sqlite") {
                let file = try disk.open("\(shardDirectory)/\(name)", mode: .existing)
                defer { disk.close(file) }
                try disk.sync(file)
            }
        }
    }
}
