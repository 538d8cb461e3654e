import Inventory
import NodeDirectory
import Primitives
import Raft
import SeatStore
import SystemIO
import Wire
import WriteAheadLog

// The checks of `holdfast verify` for a node's files. A shard is a part of the state with its own
// SQLite file, and the system shard has the venues and the members.

extension Verification {
    /// Checks a stopped node's directory without changing it: its identity; every shard's file
    /// (SQLite's own check, digest and checksum, seats against holds, orders and `booked_seats`,
    /// and the money); the log; and that all shards reach one state. Throws if there is nothing to
    /// check. Any other flaw is a finding.
    init(of node: borrowing StoppedNode) throws(InspectionError) {
        var verifier = Verifier(
            shardDirectory: node.layout.shardDirectory, logDirectory: node.layout.logDirectory)
        do {
            let identity = try node.identity()
            verifier.record(
                "identity",
                .sound(
                    "node \(identity.node.node) of cluster \(identity.node.cluster.hex), "
                        + "\(identity.shardCount) shards"))
            verifier.verify(filesOf: identity.store)
        } catch {
            verifier.record("identity", .flawed("\(error)"))
            verifier.verifyFiles()
        }
        for mark in node.markers { verifier.record(mark, .flawed(Self.explanation(of: mark))) }
        self = verifier.verification
    }

    private static func explanation(of mark: String) -> String {
        mark == DirectoryLayout.disownedName
            ? "the node won't start with these files, because the cluster has another log"
            : "the next start sets these files aside, because the node can't trust them"
    }

    /// Checks shard files without a node's directory, as in a backup. The files name their owner.
    /// - Parameter log: the directory of the log that goes with them, if there is one.
    init(shards: String, log: String?) {
        var verifier = Verifier(shardDirectory: shards, logDirectory: log)
        verifier.verifyFiles()
        self = verifier.verification
    }
}

/// Runs the checks in order. Each relies on the earlier ones.
private struct Verifier {
    let shardDirectory: String
    let logDirectory: String?
    private(set) var verification = Verification()

    init(shardDirectory: String, logDirectory: String?) {
        self.shardDirectory = shardDirectory
        self.logDirectory = logDirectory
    }

    mutating func record(_ name: String, _ finding: Verification.Finding) {
        verification.checks.append(Verification.Check(name: name, finding: finding))
    }

    private func path(of shard: ShardID) -> String { "\(shardDirectory)/\(shard.name).sqlite" }

    /// Checks files whose owner (their cluster and node) is recorded only in the system shard.
    mutating func verifyFiles() {
        do {
            verify(filesOf: try StoreIdentity(statedBy: path(of: .system)))
        } catch {
            record(ShardID.system.name, .flawed("\(error)"))
            record("state", .unchecked("the identity of these files is unknown"))
        }
    }

    mutating func verify(filesOf owner: StoreIdentity) {
        var inventory = Inventory(shardCount: owner.shardCount)
        // The system shard is the last of `shards`. Check it first, because events refer to venues.
        for shard in [.system] + owner.shards.dropLast() {
            record(shard.name, check(shard, owner, &inventory))
        }
        if let logDirectory { verifyLog(in: logDirectory, of: owner, &inventory) }
        checkState(inventory)
    }

    // MARK: shards

    private func check(
        _ shard: ShardID, _ owner: StoreIdentity, _ inventory: inout Inventory
    ) -> Verification.Finding {
        do {
            let store = try ShardStore(
                path: path(of: shard), shard: shard, identity: owner, mode: .readOnly)
            try store.checkIntegrity()
            let image = try store.load()
            do {
                try inventory.restore(image)
            } catch {
                return .flawed("\(path(of: shard)): \(error)")
            }
            try store.checkColdOrders()
            if let (order, money) = inventory.unbalancedOrder(in: shard) {
                return .flawed(
                    "\(path(of: shard)): its money does not balance; \(order.text) has kept "
                        + "\(money.kept) of \(money.sold). Keep a copy, and compare it with the "
                        + "other nodes' data and the provider's books")
            }
            return .sound(summary(of: image))
        } catch {
            return .flawed("\(error)")
        }
    }

    private func summary(of image: ShardImage) -> String {
        let position = "at entry \(image.appliedIndex.rawValue)"
        guard !image.shard.isSystem else { return "\(position): venues \(image.venues.count)" }
        let booked = image.seats.reduce(0) { count, seats in
            count + seats.images.count { $0.state == .booked }
        }
        let due = image.refunds.count { $0.status == .due }
        return "\(position): events \(image.events.count), confirmed orders "
            + "\(image.orders.count { $0.status == .confirmed }), their seats \(booked), "
            + "refunds due \(due)"
    }

    // MARK: the log

    /// Checks the log. If everything is sound, uses it to bring all shards to one entry.
    private mutating func verifyLog(
        in directory: String, of owner: StoreIdentity, _ inventory: inout Inventory
    ) {
        let identity = NodeIdentity(
            cluster: owner.cluster, group: owner.group, node: owner.node,
            incarnation: Incarnation(owner.incarnation))
        do {
            let disk = PosixDisk(for: .reading)
            var log = try LogReader(disk: disk, directory: directory, identity: identity)
            defer { log.close() }
            if let damage = log.damage { throw damage }
            if verification.isSound {
                try log.requireReaching(inventory.largestAppliedIndex)
                try inventory.catchUp(to: inventory.largestAppliedIndex, from: &log)
            }
            var unreadable: LogIndex?
            try log.forEachEntry { entry in
                if unreadable == nil, !entry.isReadable { unreadable = entry.index }
            }
            if let unreadable {
                record(
                    "log",
                    .flawed(
                        "\(directory): entry \(unreadable.rawValue) was written by a newer "
                            + "version; use that version"))
            } else if WriteAheadLog.hasLostVotes(in: directory, of: identity, on: disk) {
                let advice = "The next start writes them again from the log. Check the disk"
                record("log", .flawed("\(directory): vote.1 and vote.2 are damaged. \(advice)"))
            } else {
                record("log", .sound(summary(of: log)))
            }
        } catch {
            record("log", .flawed("\(directory): \(error)"))
        }
    }

    private func summary(of log: LogReader<PosixDisk>) -> String {
        let entries =
            log.last == log.base
            ? "no entries after \(log.base.index.rawValue)"
            : "entries \(log.base.index.next.rawValue) to \(log.last.index.rawValue)"
        let torn =
            log.tornBytes == 0
            ? ""
            : "; \(log.tornBytes) bytes of an incomplete write at the end, which the next "
                + "start removes"
        return "\(entries), files \(log.segmentCount)\(torn)"
    }

    // MARK: the state

    private mutating func checkState(_ inventory: Inventory) {
        guard verification.isSound else {
            return record("state", .unchecked("it depends on flawed files"))
        }
        let index = inventory.largestAppliedIndex
        guard inventory.smallestAppliedIndex == index else {
            return record(
                "state",
                .flawed(
                    "the shards are at different entries, up to \(index.rawValue), and the log "
                        + "lacks the entries between"))
        }
        checkMoney(inventory)
        let digest = Verification.StateDigest(index: index, value: inventory.digest)
        verification.digest = digest
        record(
            "state",
            .sound("all shards reach entry \(index.rawValue), digest \(Hex.encode(digest.value))")
        )
    }

    /// Checks that every event's money balances, and reports the sums in minor units.
    private mutating func checkMoney(_ inventory: Inventory) {
        let sums = inventory.moneyByCurrency().map { currency, money in
            "\(currency): captured \(money.captured), refunded \(money.refunded), refunds due "
                + "\(money.due), orders \(money.sold)"
        }
        let unbalanced = inventory.ledger().unbalancedEvents
        let text = sums.isEmpty ? "none was taken" : sums.joined(separator: "; ")
        record(
            "money",
            unbalanced == 0
                ? .sound("it balances. \(text)")
                : .flawed("\(unbalanced) events do not balance. \(text)"))
    }
}

extension Entry {
    /// Whether this version knows everything in it.
    fileprivate var isReadable: Bool {
        switch kind {
        case .noop: true
        case .commands: (try? CommandBatch(decoding: data)) != nil
        case .configuration: ClusterMembership(decoding: data) != nil
        }
    }
}
