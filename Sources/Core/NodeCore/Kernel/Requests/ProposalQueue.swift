// The leader's commands between a request and its commit.
//
// Commands gather here until they are proposed together as one entry. The queue then remembers who
// waits for each command, until that entry is applied. Two kinds of commands wait in lines of their
// own, so that they can't delay the sale: the parts of a new venue (imports), and commands that
// crowds send (background).

package import Inventory
package import Primitives
package import Raft

/// The recipient of a command's outcome.
package enum Waiter: Hashable, Sendable {
    case nobody
    case client(RequestID)
    /// A provider's webhook. Its receipt is acknowledged, whatever the rules decide.
    case provider(RequestID)
    /// A request that takes several commands. The node remembers how it continues.
    case step(RequestID)
}

/// Commands that wait for the next entry, and commands whose entries wait to be committed.
package struct ProposalQueue: Sendable {
    /// A proposed entry, and the waiters for its commands, in the same order.
    private struct Proposal: Sendable {
        var position: LogPosition
        var waiters: [Waiter]
        /// The entry's commands that can change an order's annotations, such as its holder.
        var annotationChanges: [Command] = []
    }

    /// A proposal that may or may not be committed, usually because its leadership has ended. Its
    /// waiters are told after `until` that the outcome is unknown.
    private struct Orphan: Sendable {
        var proposal: Proposal
        var until: MonotonicTime
    }

    /// The waiters for an entry at one index.
    package struct EntryWaiters: Hashable, Sendable {
        /// One for each of the entry's commands, if this node proposed it.
        package var committed: [Waiter]?
        /// Another entry has replaced theirs, so their commands will never be carried out.
        package var superseded: [Waiter] = []
        package init(committed: [Waiter]? = nil, superseded: [Waiter] = []) {
            self.committed = committed
            self.superseded = superseded
        }
    }

    /// Where the last part taken from `imports` is now.
    private enum ImportStage: Sendable {
        /// At this index in `commands`, until it is proposed.
        case gathered(Int)
        /// In this entry, until it is applied.
        case proposed(LogPosition)
    }

    private var commands: [Command] = []
    /// For each waiting command, its waiter and its size in an entry.
    private var waiters: [Waiter] = []
    private var bytes: [Int] = []
    private(set) var bytesGathered = 0
    /// Parts of venues and the commands that publish them, in order. Only a few go into each entry,
    /// so that no request has to wait for a whole venue.
    private var imports = Ring<(command: Command, waiter: Waiter, bytes: Int)>()
    /// Nil once that part is applied. No further parts are taken before then.
    private var importInFlight: ImportStage?
    /// Commands that only use the capacity that the sale leaves, such as those for places in a
    /// waiting room.
    private var background = Ring<(command: Command, waiter: Waiter, bytes: Int)>()
    /// Whether the next entry already has its share of the `background` commands.
    private var hasGatheredBackground = false
    private var proposals = Ring<Proposal>()
    /// Sorted by their deadlines.
    private var orphans: [Orphan] = []
    private var waitersInFlight = 0

    package init() {}

    /// Whether there are no commands for the next entry.
    package var isEmpty: Bool {
        commands.isEmpty && background.isEmpty && (imports.isEmpty || importInFlight != nil)
    }
    /// Entries that this leadership has proposed and that are not applied yet.
    package var entriesInFlight: Int { proposals.count }
    /// Waiting commands and commands in flight.
    package var count: Int { commands.count + imports.count + background.count + waitersInFlight }

    /// Whether parts of a venue or a drawing are still waiting.
    var hasImports: Bool { !imports.isEmpty }
    /// Commands that have to let the sale go first.
    package var backgroundCount: Int { background.count }

    /// The corrections and erasures that aren't applied yet, in the order of the log. An exchange
    /// between events must see them, because its new order inherits the old order's annotations.
    var annotationChanges: [Command] {
        var proposals = proposals
        return proposals.popAll().flatMap(\.annotationChanges)
            + commands.filter(\.mayChangeAnnotations)
    }

    /// - Parameter bytes: at least the command's size in an entry.
    package mutating func append(_ command: Command, _ waiter: Waiter, bytes: Int) {
        commands.append(command)
        waiters.append(waiter)
        self.bytes.append(bytes)
        bytesGathered += bytes
    }

    /// Adds a part of a venue, or the command that publishes it. All other commands may overtake
    /// it.
    package mutating func appendImport(_ command: Command, _ waiter: Waiter, bytes: Int) {
        imports.append((command, waiter, bytes))
    }

    /// Adds a command that holds and payments may overtake.
    package mutating func appendBackground(_ command: Command, _ waiter: Waiter, bytes: Int) {
        background.append((command, waiter, bytes))
    }

    /// Moves some background commands to the next entry, once per entry: a few during a sale, and
    /// more if there is none. Each takes some microseconds on every node, and buyers have to wait
    /// for that.
    package mutating func takeNextBackground() {
        guard !hasGatheredBackground, !background.isEmpty else { return }
        hasGatheredBackground = true
        var remaining = commands.isEmpty ? Self.backgroundAloneMax : Self.backgroundBesideSaleMax
        while remaining > 0, let next = background.popFirst() {
            append(next.command, next.waiter, bytes: next.bytes)
            remaining -= 1
        }
    }

    private static let backgroundAloneMax = 128
    private static let backgroundBesideSaleMax = 32

    /// Once the previous imports are applied, moves more to the next entry: one of any size, or
    /// several that fit into `importBytesMax` together.
    package mutating func takeNextImports() {
        guard importInFlight == nil else { return }
        var bytesLeft = Self.importBytesMax
        // `importInFlight` is nil only for the first command, which is taken whatever its size.
        while let next = imports.first, importInFlight == nil || next.bytes <= bytesLeft {
            importInFlight = .gathered(commands.count)
            append(next.command, next.waiter, bytes: next.bytes)
            bytesLeft -= next.bytes
            _ = imports.popFirst()
        }
    }

    /// Enough for a typical part and the command that publishes its venue.
    private static let importBytesMax = 40 * 1_024

    /// The commands for the next entry: as many as fit into `bytesMax`, but at least one. They stay
    /// in the queue until `proposed(at:count:)`. Release the array before that call, which would
    /// otherwise have to copy it.
    package func nextBatch(bytesMax: Int) -> [Command] {
        if bytesGathered <= bytesMax { return commands }
        var (count, size) = (0, 0)
        while count < commands.count, count == 0 || size + bytes[count] <= bytesMax {
            size += bytes[count]
            count += 1
        }
        return Array(commands[..<count])
    }

    /// The waiters for the commands of `nextBatch`.
    func nextWaiters(count: Int) -> ArraySlice<Waiter> { waiters[..<count] }

    /// Called when the oldest `count` commands went into the log as one entry.
    package mutating func proposed(at position: LogPosition, count: Int) {
        proposals.append(
            Proposal(
                position: position, waiters: Array(waiters[..<count]),
                annotationChanges: commands[..<count].filter { $0.mayChangeAnnotations }))
        waitersInFlight += count
        hasGatheredBackground = false
        bytesGathered -= bytes[..<count].reduce(0, +)
        if case .gathered(let index)? = importInFlight {
            let isInThisEntry = index < count
            importInFlight = isInThisEntry ? .proposed(position) : .gathered(index - count)
        }
        if count == commands.count {
            commands.removeAll(keepingCapacity: true)
            waiters.removeAll(keepingCapacity: true)
            bytes.removeAll(keepingCapacity: true)
        } else {
            commands.removeFirst(count)
            waiters.removeFirst(count)
            bytes.removeFirst(count)
        }
    }

    /// Removes the waiting commands that somebody waits for, including parts of venues. The node's
    /// own commands stay.
    /// - Returns: the waiters of the removed commands.
    package mutating func withdraw() -> [Waiter] {
        let waiting = waiters + imports.popAll().map(\.waiter) + background.popAll().map(\.waiter)
        let withdrawn = waiting.filter { $0 != .nobody }
        guard !withdrawn.isEmpty else { return [] }
        hasGatheredBackground = false
        if case .gathered? = importInFlight { importInFlight = nil }
        // Keep the node's own commands. Nobody waits for a venue's parts either, but they are
        // useless without the withdrawn command that publishes the venue.
        let own = commands.indices.filter { waiters[$0] == .nobody && !commands[$0].isPartOfImport }
        commands = own.map { commands[$0] }
        bytes = own.map { bytes[$0] }
        waiters = own.map { _ in .nobody }
        bytesGathered = bytes.reduce(0, +)
        return withdrawn
    }

    /// Called when an entry went into the log without passing through the queue, as a membership
    /// change does.
    package mutating func proposed(at position: LogPosition, for waiter: Waiter) {
        proposals.append(Proposal(position: position, waiters: [waiter]))
        waitersInFlight += 1
    }

    /// Called when the entry at `position` is applied. Removes and returns its waiters.
    package mutating func takeWaiters(at position: LogPosition) -> EntryWaiters {
        var waiters = EntryWaiters()
        if case .proposed(position)? = importInFlight { importInFlight = nil }
        if proposals.first?.position == position {
            waiters.committed = proposals.popFirst()?.waiters
        }
        if !orphans.isEmpty { takeOrphans(at: position, &waiters) }
        waitersInFlight -= (waiters.committed?.count ?? 0) + waiters.superseded.count
        return waiters
    }

    /// Removes the orphans at this index. If one of them is the applied entry, its waiters are
    /// committed. All others are superseded. There can be several, because a node may have led
    /// several times, and proposed something different for this index each time.
    private mutating func takeOrphans(at position: LogPosition, _ waiters: inout EntryWaiters) {
        for orphan in orphans where orphan.proposal.position.index == position.index {
            if orphan.proposal.position == position {
                waiters.committed = orphan.proposal.waiters
            } else {
                waiters.superseded += orphan.proposal.waiters
            }
        }
        orphans.removeAll { $0.proposal.position.index == position.index }
    }

    /// Called when the leadership ends. The next leader may or may not commit the proposed entries,
    /// so their waiters stay until `deadline`.
    /// - Returns: the waiters whose commands were never appended.
    package mutating func endLeadership(waitingUntil deadline: MonotonicTime) -> [Waiter] {
        hasGatheredBackground = false
        var neverAppended =
            waiters + imports.popAll().map(\.waiter) + background.popAll().map(\.waiter)
        importInFlight = nil
        for proposal in proposals.popAll() {
            orphans.append(Orphan(proposal: proposal, until: deadline))
            // A planted bug, which only the simulator can switch on.
            plant(.unknownReportedAsRefused) {
                orphans.removeLast()
                neverAppended += proposal.waiters
                waitersInFlight -= proposal.waiters.count
            }
        }
        commands = []
        waiters = []
        bytes = []
        bytesGathered = 0
        return neverAppended
    }

    /// Stops waiting for the proposed entries at `deadline`. They may still be committed much
    /// later, so their outcome then counts as unknown.
    package mutating func abandonProposed(at deadline: MonotonicTime) {
        orphans += proposals.popAll().map { Orphan(proposal: $0, until: deadline) }
    }

    /// Removes the waiters whose deadline has passed. Their commands' outcome is unknown.
    package mutating func expire(at now: MonotonicTime) -> [Waiter] {
        guard let first = orphans.first, first.until <= now else { return [] }
        let expired = orphans.prefix { $0.until <= now }.flatMap(\.proposal.waiters)
        orphans.removeAll { $0.until <= now }
        waitersInFlight -= expired.count
        return expired
    }
}

extension Command {
    /// Whether the command is useless without the one that publishes its venue or drawing.
    fileprivate var isPartOfImport: Bool {
        if case .system(.importVenuePart) = self { return true }
        return if case .system(.feature(.drawingPart)) = self { true } else { false }
    }
}
