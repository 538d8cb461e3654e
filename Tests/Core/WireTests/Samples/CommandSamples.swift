import Inventory
import Primitives

/// Commands of every kind, in every form that a kind has: each optional field set and missing,
/// lists full and empty. `GoldenBytesTests` compares their bytes with those that releases write.
enum CommandSamples {
    struct Sample: Sendable {
        /// The first release that has this form, or `unreleased`, followed by a description.
        let name: String
        let command: Command
    }

    static let samples =
        Release.first + Release.second + third + scheduledCancellations + corrections + shops
        + refundWaits + sellersReports + namedPrices + localStarts + hallChanges + statedOrders
    private static let refundWaits = RefundWait.allCases.map { wait in
        let report = ObserveRefund(refund: id(1), reference: "", status: .delayed, wait: wait)
        return Sample(
            name: "772d743 settleRefund waiting for \(wait)",
            command: .shard(shard, .observeRefund(report)))
    }
    static let all = samples.map(\.command)

    static let shard = ShardID(5)
    static let venue = VenueID(group: .first, shard: .system, bits: .max)
    static let seats = [0, 127, 128, 70_000, UInt32.max].map(SeatIndex.init)

    static func id<Kind>(_ bits: UInt128, _ kind: Kind.Type = Kind.self) -> ResourceID<Kind> {
        ResourceID(group: .first, shard: shard, bits: bits << 100 | bits)
    }

    /// The forms that each release introduced.
    enum Release {}
}

/// The forms of one kind of command: one as given, and variations of it.
struct CommandForms<Content> {
    let release: String
    let kind: String
    let content: Content
    let command: (Content) -> Command

    init(
        _ release: String, _ kind: String, _ content: Content,
        _ command: @escaping (Content) -> ShardCommand
    ) {
        self.release = release
        self.kind = kind
        self.content = content
        self.command = { .shard(CommandSamples.shard, command($0)) }
    }

    init(
        _ release: String, _ kind: String, _ content: Content,
        system command: @escaping (Content) -> SystemCommand
    ) {
        self.release = release
        self.kind = kind
        self.content = content
        self.command = { .system(command($0)) }
    }

    /// The command as given, and the others.
    func with(
        _ changes: KeyValuePairs<String, (inout Content) -> Void> = [:]
    ) -> [CommandSamples.Sample] {
        [CommandSamples.Sample(name: "\(release) \(kind)", command: command(content))]
            + only(changes)
    }

    /// Only the others.
    func only(
        _ changes: KeyValuePairs<String, (inout Content) -> Void>
    ) -> [CommandSamples.Sample] {
        changes.map { difference, change in
            var changed = content
            change(&changed)
            return CommandSamples.Sample(
                name: "\(release) \(kind), \(difference)", command: command(changed))
        }
    }
}
