import API
import CommandSupport
import HTTPProtocol
import Inventory
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SeatStore
import SystemIO
import Wire

/// Lists what happened in the log entries that `holdfast restore --before` or `--until` has left
/// out, so that the operator can make up for it.
///
/// A command doesn't say what it did, so the entries are applied to the restored state, in memory.
/// For example, if the restore stops before entry 501 and entry 507 confirmed an order, this prints
/// a line with that order, its buyer, its seats and its amount. The same change goes to
/// `left-out.json`, for `holdfast order compare`.
final class LeftOut {
    private var inventory: Inventory
    private let files: ColdOrderStore
    private let group: GroupID
    private var money = LeftOutMoney()
    private var currentIndex: LogIndex?
    /// How often each command occurs, so that those without a line of their own are named too.
    private var commandCounts: [String: Int] = [:]
    /// The requests to erase a user's data, each with the time of its last step.
    private var erasures: [ErasePersonalData: WallTime] = [:]
    private var advice: Set<String> = []

    /// The file `left-out.json`, which gets one change on each line.
    private let path: String
    private var disk = PosixDisk()
    private let file: FileHandle
    private var bytes = 0

    /// - Parameter configuration: the restored node's. Its files have the cold orders (those of
    ///   archived events), which aren't in memory.
    init(after state: consuming Inventory, in configuration: NodeConfiguration) throws {
        files = ColdOrderStore(
            directory: DirectoryLayout(configuration.dataDirectory).shardDirectory)
        inventory = state
        // Each change's cursor names a history (a cluster's life between two restores). Use the old
        // cluster's, so that `holdfast order compare` knows which cluster made these changes.
        inventory.adoptHistoryOfMembers()
        group = configuration.group
        path = Self.path(in: configuration)
        if FileSystem.exists(path) { try disk.remove(path) }
        file = try disk.open(path, mode: .create)
    }

    static func path(in configuration: NodeConfiguration) -> String {
        "\(configuration.dataDirectory)/left-out.json"
    }

    /// Prints the list. An entry may trap (crash on a failed check), which is often why it was left
    /// out. The list then ends there, and the process exits with 0, because the restore itself is
    /// complete.
    /// - Parameter read: passes the left-out entries to its argument, in order.
    func list(_ read: (_ take: (Entry) throws -> Void) throws -> Void) {
        Trap.watch { [weak self] in
            guard let self, let index = currentIndex else { return }
            try? markIfEmpty()
            finish([:], "Entry \(index.rawValue) traps, so no money has moved from there on.")
            exitAtOnce(ExitCode.success)
        }
        var (users, caveat): ([UInt128: String], String?) = ([:], nil)
        do {
            try read(process)
            users = inventory.users(withDigests: Set(erasures.keys.map(\.user)))
            for (erasure, at) in erasures.sorted(by: { $0.value < $1.value }) {
                guard let user = users[erasure.user] else { continue }
                try write(.userErased, at: at) {
                    $0.field("user_id", user)
                    $0.field("organization", erasure.organization)
                }
            }
            try markIfEmpty()
            try disk.sync(file)
        } catch {
            caveat = "The list is INCOMPLETE: \(error)"
        }
        finish(users, caveat)
    }

    private func process(_ entry: Entry) throws {
        let batch = entry.kind == .commands ? try CommandBatch(decoding: entry.data) : nil
        // Remember the API keys from before the entry, to name one that it revokes.
        let keys = inventory.keyring
        currentIndex = entry.index
        defer { currentIndex = nil }
        try inventory.replay(entry, files: files)
        guard let batch else { return }
        if commandCounts.isEmpty { writeToStandardOutput("Left out:\n") }
        for command in batch.commands {
            commandCounts[command.name, default: 0] += 1
            switch command.leftOutReport {
            case .erasure(let erasure): erasures[erasure] = inventory.clock
            case .holderErasure(let order):
                printLine(["name erased", order.text, "it stays erased"], entry)
            case .advice(let line): advice.insert(line.lineForTerminal)
            case .revocation(let revocation):
                guard let key = keys[revocation.key]?.content else { continue }
                printLine(["key revoked", key.name, "it stays revoked"], entry)
            case .feed, .count: break
            }
        }
        try recordChanges(of: entry)
        money.process(entry, &inventory)
    }

    /// Prints and writes the changes that the entry has added to the feed (`GET /changes`).
    private func recordChanges(of entry: Entry) throws {
        var position = FeedPosition.end(of: entry.index.previous)
        while let page = inventory.changes(after: position, limit: 100), let last = page.last {
            position = last
            for change in page.changes {
                let json = change.json(in: inventory.history, of: group)
                try write(json)
                let document = try JSONValue(parsing: json)
                printLine([document["type"]?.text ?? ""] + change.kind.columns(of: document), entry)
            }
        }
    }

    /// Writes a change that the feed doesn't have.
    private func write(
        _ type: ChangeType, at: WallTime, _ fields: (inout JSONObjectWriter) -> Void
    ) throws {
        let json = jsonBody { change in
            change.field("at", at.text)
            change.field("type", type.rawValue)
            fields(&change)
        }
        try write(json)
    }

    /// Entries may have no changes, for example if they are only holds. `holdfast order compare`
    /// takes an empty file for a failed download, so the file then gets a notice, which it skips.
    private func markIfEmpty() throws {
        guard bytes == 0 else { return }
        let notice = jsonBody {
            $0.field("at", inventory.clock.text)
            $0.field("type", "cluster.restored")
        }
        try write(notice)
    }

    private func write(_ json: [UInt8]) throws {
        try disk.write(file, at: bytes, json + [0x0A])
        bytes += json.count + 1
    }

    private func printLine(_ columns: [String], _ entry: Entry) {
        let line = ["", "entry \(entry.index.rawValue)", inventory.clock.text] + columns
        writeToStandardOutput(line.joined(separator: "  ").lineForTerminal + "\n")
    }

    /// Prints the summary. If `commandCounts` is empty, no command was left out.
    /// - Parameter users: user ids by their digests, because the log names an erased user only by
    ///   digest.
    private func finish(_ users: [UInt128: String], _ caveat: String?) {
        let erased = erasures.keys.map { erasure in
            let user = users[erasure.user]?.lineForTerminal ?? "a user without orders"
            return "personal data erased  \(user)  it stays erased"
        }
        let counts = commandCounts.sorted { $0.key < $1.key }.map { "\($1) \($0)" }
        let lines =
            advice.sorted() + erased.sorted() + money.summary
            + ["commands: \(counts.joined(separator: ", "))"]
        writeToStandardOutput(
            commandCounts.isEmpty
                ? "The source ends there. Any later sale is missing, and can't be listed.\n"
                : lines.map { "  \($0)\n" }.joined()
                    + "To settle these, give `holdfast order compare` the file \(path)\n"
        )
        // An empty list would tell `order compare` that nothing is lost.
        if commandCounts.isEmpty { try? disk.remove(path) }
        if let caveat { writeToStandardOutput("\(caveat)\n") }
    }
}
