import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import Storage
import SystemIO
import Telemetry
import Wire

/// A message to the node's thread from its other threads.
enum NodeMessage: Sendable {
    case durable(DurabilityReport)
    case fetched(LogFetch, [Entry])
    /// The log begins after this entry now.
    case logCut(LogPosition)
    case logFailed(WALError)
    /// Members that need this part of the log can't be sent it.
    case logUnreadable(WALError)
    /// Nil if the node may use its files again.
    case filesLost(FileLoss?)
    /// Writes to this file are waiting, and are being retried.
    case diskFull(for: StoredFile, reason: String, isOutOfSpace: Bool)
    case diskHasSpace(for: StoredFile)
    /// On the file system of the data directory.
    case freeSpace(bytes: Int)
    /// Rows that write-behind has stored.
    case stored(rows: Int)
    case shelved(ShardID)
    case past([PastAnswer], failed: [PastQuery])
    case pastUnreadable(StoreError)
    case flushed(RequestID)
    /// Every shard's file holds everything up to here durably.
    case checkpointed(LogIndex)
    case snapshot(SnapshotReport)
    case storeFailed(StoreError)
    /// This node, which waits for a cluster, has been told to found one.
    case toldToFound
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
