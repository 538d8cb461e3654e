// The settings of a node's core, with their defaults. The server fills them in from its
// configuration file, and the simulator from its scenario.

package import Inventory
package import Primitives
package import Raft
package import Wire

/// The settings of a node's core. Limits are per node.
package struct NodeCoreConfiguration: Equatable, Sendable {
    package var raft: RaftConfiguration
    /// If this cluster was restored from a backup, the index of the backup's last entry. Zero
    /// otherwise.
    package var bootstrapIndex = LogIndex.zero
    /// Whether this node was restored from a backup. `Inventory.continuesBackup` usually says so,
    /// too, but not for the backups of early versions.
    package var beganWithBackup = false
    /// This cluster's group, if several clusters share an address. Ids of other groups name nothing
    /// here.
    package var group = GroupID.first
    /// One Raft tick.
    package static let tick = Milliseconds(10)
    /// Requests that may be in progress at once. Further requests are answered with a 503
    /// immediately.
    package var queueDepthMax: Int = 16_384
    /// The limit for each of a node's memories of calls (`CallMemory`).
    package var recentCallBytesMax = CallMemory.bytesMaxDefault
    /// Entries proposed and not yet committed. At this limit, new requests wait, so that batches
    /// grow with the load.
    package var proposalsInFlightMax: Int = 4
    /// Rows handed to the storage thread and not yet written. Above this limit, writes are
    /// rejected.
    package var writeBehindRowsMax: Int = 400_000
    /// Memory for holds that have ended without an order. Above this limit, new holds are rejected.
    package var endedHoldBytesMax: Int = 4 * 1_024 * 1_024 * 1_024
    /// How long a purchase waits for the provider before it is answered with a 202.
    package var purchaseTimeout: Milliseconds = Milliseconds(2_000)
    /// The time from a payment's start until it is cancelled.
    package var paymentDeadline: Milliseconds = .seconds(120)
    /// The time until a payment is cancelled if the buyer has to act, counted from when they were
    /// asked to.
    package var paymentActionTimeout: Milliseconds = .seconds(600)
    /// How long a seller may take to collect money before the feed reports the payment as overdue.
    package var sellerPaymentTimeout: Milliseconds = .seconds(86_400)
    package var paymentProvider: String = "simulated"
    /// Whether there is a payment program, the process that talks to the provider.
    package var hasPaymentProgram = true
    /// Whether buyers pay in the provider's own window, without a token.
    package var paysInWindow = false
    /// How long changes stay in the feed.
    package var feedAge: Milliseconds = .seconds(7 * 86_400)
    /// Local reads are refused if the state is staler than this.
    package var stalenessMax: Milliseconds = .seconds(5)
    /// How long a linearizable read waits for its confirmation.
    package var readTimeout: Milliseconds = .seconds(2)
    /// A node lets others lead if its clock differs by more than this from a quorum's.
    package var clockSkewMax: Milliseconds = Milliseconds(500)
    /// How long requests keep waiting for their proposals after this node has lost its leadership,
    /// in case the next leader commits them.
    package var outcomeTimeout: Milliseconds = .seconds(2)
    /// A node doesn't lead if its log takes longer than this to sync a write.
    package var logStallMax: Milliseconds = .seconds(1)
    /// A leader steps down if it commits nothing for this long although entries are waiting. The
    /// waiting requests are then answered with an unknown outcome.
    package var commitStallMax: Milliseconds = .seconds(5)
    /// If less than this is free on its disk, a node is short of space. 0: only if nothing is free.
    /// While a majority is short of space, new holds, events and venues are refused.
    package var freeBytesMin: Int = 0
    /// How long applied entries stay in the log for members that are away, if the log's size limit
    /// allows it.
    package var logRetention: Milliseconds = .seconds(600)
    /// How often a node checks how fresh its state is, if no read does so.
    package var freshnessInterval: Milliseconds = Milliseconds(500)
    /// How often a shard's changed rows are handed to the storage thread. With a longer interval,
    /// more rows share a page and less is written in addition to the log, but a restart has more
    /// entries to apply again.
    package var writeBehindInterval: Milliseconds = .seconds(4)
    /// If all shards together have this many changed rows, the next shard's rows are written
    /// without waiting.
    package var writeBehindRowsEarly: Int = 262_144
    /// How often a node sends its status report (gossip) to its peers.
    package var gossipInterval: Milliseconds = Milliseconds(250)
    /// How often the leader checks for holds and other things that are due.
    package var expiryInterval: Milliseconds = Milliseconds(100)
    /// The command that this node proposes for whatever is due, while it leads.
    package var expiryStep = ExpireDue(limit: 1_024)
    /// When past events are removed, and in steps of which size.
    package var retirement = RetentionPolicy(
        archiveAge: .seconds(30 * 86_400), purgeAge: RetentionPolicy.forever, stepMax: 256)
    package var coldOrders = ColdOrderLimits()
    /// Hashes of the settings that all members should share. Peers compare them with their own.
    package var settingDigests: [UInt64] = []
    package var keys = InstalledKeys()

    /// The feature level that this node may use. Set it lower than the program's own if a return to
    /// an earlier version must stay possible.
    package var featureLevel = FeatureLevel.current

    /// Rare choices, for simulations.
    package var buggify: Buggify = .off

    package init(raft: RaftConfiguration) {
        self.raft = raft
    }
}

/// Legal choices that are rarely made, to reveal code that depends on the usual ones. This is the
/// BUGGIFY of FoundationDB (Zhou et al., SIGMOD 2021, §4.2). A simulator makes a node take some of
/// these choices. A server never does.
package struct Buggify: Equatable, Sendable {
    /// Something that may be done differently than usual.
    enum Choice {
        /// Waiting commands are proposed in a later iteration.
        case proposeLater
        /// An entry has only one command.
        case batchOfOne
        /// A step applies only one entry.
        case applyOne
        /// Changed rows are handed to the storage thread before they are due.
        case takeRowsEarly
        /// Entries leave memory as soon as they may, and have to be fetched.
        case releaseEntriesEarly
        /// Cold orders leave memory as soon as they may.
        case evictEarly
    }

    /// Always makes the usual choices.
    package static let off = Buggify(permille: 0, seed: 0)

    private let permille: UInt64
    private var random: PRNG

    /// - Parameter permille: how many choices in a thousand are the rare ones.
    package init(permille: Int, seed: UInt64) {
        self.permille = UInt64(permille)
        random = PRNG(seed: seed)
    }

    /// Whether any rare choices are made.
    var isOn: Bool { permille > 0 }

    /// Whether the rare choice is made this time.
    mutating func takes(_ choice: Choice) -> Bool {
        permille > 0 && random.next(below: 1_000) < permille
    }
}
