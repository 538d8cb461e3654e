import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import SeatStore
import SystemIO
import Telemetry
import Wire
import WriteAheadLog

/// A message to the node's thread from its other threads.
enum NodeMessage: Sendable {
    /// These writes to the log have been synced.
    case durable(DurabilityReport)
    /// Entries that were read from the log for a member that is behind.
    case fetched(LogFetch, [Entry])
    /// The log was compacted, and now begins after this entry.
    case logCompacted(LogPosition)
    case logFailed(WALError)
    /// A part of the log can't be read, so it can't be sent to members that need it.
    case logUnreadable(WALError)
    /// Nil if the node may use its files again.
    case filesLost(FileLoss?)
    /// Writes to this file are waiting, and are being retried.
    case diskFull(for: StoredFile, reason: String, isOutOfSpace: Bool)
    case diskHasSpace(for: StoredFile)
    /// The free space on the file system of the data directory.
    case freeSpace(bytes: Int)
    /// This many changed rows have been written to the shards' files.
    case stored(rows: Int)
    /// This shard's file now has new cold orders: orders of archived events, which are kept on
    /// disk.
    case coldOrdersWritten(ShardID)
    /// The results of reading cold orders.
    case coldOrdersRead([ColdOrderAnswer], failed: [ColdOrderQuery])
    case coldOrdersUnreadable(StoreError)
    case flushed(RequestID)
    /// Every shard's file holds everything up to here durably.
    case checkpointed(LogIndex)
    case snapshot(SnapshotReport)
    case storeFailed(StoreError)
    /// This node, which waits for a cluster, has been told to found one.
    case foundingRequested
    /// A backup can restore the entries up to here, and its last ones are those of this log.
    case backupMatched(LogIndex)
    /// The members' addresses, for the membership with this number.
    case resolved(MemberAddresses.Endpoints, membership: Int)
    case providerFound(Result<[SocketAddress], AddressError>)
    case providerAnswered(ProviderCallID, ProviderResult)
    /// The form is nil if the payment program gave no usable answer.
    case paymentForm(PaymentForm?, incident: String?)
    /// An HTTP loop's answer to a request that the peer forwarded.
    case answer(ForwardResponse, to: NodeID)
    /// An HTTP loop has finished draining, and owes no more answers.
    case handlerDrained
}

/// Tells the node when one kind of file temporarily can't be written, usually because the disk is
/// full, and when it can again. The writer retries meanwhile.
struct FullDiskWatch {
    private let file: StoredFile
    private let outbox: Mailbox<NodeMessage>
    private let metrics: StorageMetrics
    private var isReported = false

    init(_ file: StoredFile, _ outbox: Mailbox<NodeMessage>, _ metrics: StorageMetrics) {
        self.file = file
        self.outbox = outbox
        self.metrics = metrics
    }

    /// - Parameter isOutOfSpace: whether the cause is certainly a lack of space.
    mutating func writeFailed(because reason: String, isOutOfSpace: Bool = false) {
        metrics.diskRefusals[file].add()
        guard !isReported else { return }
        isReported = true
        _ = outbox.offer(.diskFull(for: file, reason: reason, isOutOfSpace: isOutOfSpace))
    }

    mutating func writeSucceeded() {
        guard isReported else { return }
        isReported = false
        _ = outbox.offer(.diskHasSpace(for: file))
    }
}
