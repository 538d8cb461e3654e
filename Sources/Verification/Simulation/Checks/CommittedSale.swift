package import Inventory
import NodeCore
import Primitives
import Raft
import SaleChecks
import Wire

/// The reference state of a simulated cluster. It applies each committed entry once, to an
/// inventory that belongs to no node. The nodes' digests are compared with its digests, and the
/// audits check the rows that each entry changes.
package struct CommittedSale {
    /// The result of applying the log so far.
    package private(set) var inventory: Inventory
    private var digests: [UInt64]
    private var audit: SaleAudit
    var archive = ArchiveCheck()
    /// The checkers' own record of who has paid what and is owed what. Nil in runs without the
    /// variant `tills` or `exchangeChains`.
    var books: Books?
    /// Payments and refunds that were ever in the log, purged ones included.
    private var payments: Set<PaymentID> = []
    private var refunds: Set<RefundID> = []
    /// The number of entries that changed rows, and had a step of expiry, archiving or purging.
    private(set) var cleanupSteps = 0

    init(_ empty: Inventory) {
        inventory = empty
        digests = [empty.digest]
        audit = SaleAudit(empty)
    }

    /// The digest after the entry at `index`.
    func digest(at index: LogIndex) -> UInt64 { digests[Int(index.rawValue)] }

    /// Whether the log contains the payment or refund that the request is about.
    func hasSeen(_ request: ProviderCall.Request) -> Bool {
        switch request {
        case .create(let payment), .confirm(let payment), .fetch(let payment),
            .cancel(let payment):
            payments.contains(payment.id)
        case .refund(let refund): refunds.contains(refund.id)
        }
    }

    /// Applies the next committed entry.
    /// - Returns: the rules that it breaks.
    mutating func apply(_ entry: Entry) -> [Violation] {
        defer { digests.append(inventory.digest) }
        switch entry.kind {
        case .noop:
            inventory.passEntry(entry.index)
            return []
        case .configuration:
            inventory.applyMembers(entry.data, at: entry.index)
            archive.recordMembers(of: inventory)
            return []
        case .commands: break
        }
        let batch: CommandBatch
        do {
            batch = try CommandBatch(decoding: entry.data)
        } catch {
            return [
                Violation(.stateMachineSafety, "\(entry.position) can't be read: \(error)")
            ]
        }
        inventory.beginEntry(entry.index, stamp: batch.stamp, level: batch.featureLevel)
        books?.lateMoney.now = batch.stamp
        books?.lateMoney.level = batch.featureLevel
        for command in batch.commands {
            // The books apply the command themselves. The result is nil if there are no books.
            if books?.apply(command, to: &inventory, in: entry.index) == nil {
                _ = inventory.apply(command)
            }
        }
        inventory.endEntry()
        var deltas: [ShardDelta] = []
        for shard in inventory.shards {
            guard let delta = inventory.takeDelta(of: shard, idle: .skip) else { continue }
            payments.formUnion(delta.changes.payments.lazy.map(\.id))
            refunds.formUnion(delta.changes.refunds.lazy.map(\.id))
            deltas.append(delta)
        }
        let hasCleanup = batch.commands.contains {
            if case .shard(_, .expireDue) = $0 { return true }
            if case .shard(_, .archiveEvent) = $0 { return true }
            if case .shard(_, .purgeEvent) = $0 { return true }
            return false
        }
        if hasCleanup, !deltas.isEmpty { cleanupSteps += 1 }
        return audit.take(batch.commands, deltas, inventory)
            + archive.take(batch.commands, deltas, inventory)
            + (books?.close(deltas, inventory) ?? [])
    }

    /// Background work that is due by now, but isn't done.
    var unfinished: [Violation] { audit.unfinished(at: inventory.clock) }

    /// See `Books.bouncedRefunds`.
    var bouncedRefunds: [RefundID] { books?.bouncedRefunds(inventory) ?? [] }

    /// Counts all seats again.
    func recount(isOver: Bool) -> [Violation] { audit.recount(isOver: isOver) }
}
