import API
import HTTPProtocol
import NodeCore
import NodeDirectory
import Primitives
import Raft
import Testing

@testable import Inventory

/// A cluster of one node: the real API, core and inventory, without sockets, files or threads. Time
/// passes only when a test says so.
final class MemoryNode {
    /// The configuration's API keys. Each key is its own name.
    static let (organizer, shop, desk) = ("boss", "shop", "desk")

    private static let decoder = Result { RequestDecoder(try configuration.get().api) }
    private static let configuration = Result {
        let keys = [(organizer, "admin"), (shop, "seller"), (desk, "seller")].map { name, role in
            let digest = Hex.encode(SHA256.digest(Array(name.utf8)).bytes)
            return #"{"name": "\#(name)", "role": "\#(role)", "sha256": "\#(digest)"}"#
        }
        let url = "http://127.0.0.1:8101"
        let text = """
            {"cluster_id": "00112233445566778899aabbccddeeff", "node_id": 1, "data_dir": "data",
            "http_listen": "127.0.0.1:0", "raft_listen": "127.0.0.1:0", "http_url": "\(url)",
            "members": [{"node_id": 1, "raft_address": "a:9101", "http_url": "\(url)"}],
            "cluster_secret": "sixteen bytes ok", "shards": 2,
            "payment_provider": {"kind": "simulated", "url": "http://127.0.0.1:10100",
            "webhook_secret_file": "hook"}, "api_keys": [\(keys.joined(separator: ","))]}
            """
        return try NodeConfiguration(file: "node.json") { path in
            Array((path.hasSuffix("hook") ? "sixteen bytes ok" : text).utf8)
        }
    }

    private(set) var provider: CardProvider
    private let decoder: RequestDecoder
    private let tokens = TokenVerifier([])
    private var renderer: ResponseRenderer
    private var core: NodeCore
    private var effects = Effects()
    /// The results of effects, which the core has yet to get.
    private var inputs: [Input] = []
    private var answer: Reply?
    private var random: PRNG
    private var now: Instant
    /// The state with which the log begins, and the same state as rows of files.
    private let first: (inventory: Inventory, files: [RowTables])
    private var log: [Entry] = []

    var firstIndex: LogIndex { log[0].index }
    var lastIndex: LogIndex { core.appliedIndex }

    var time: WallTime { now.wall }
    var isBalanced: Bool { core.inventory.ledger().unbalancedEvents == 0 }

    /// The node archives a show as soon as that is over. A restored node doesn't.
    convenience init(seed: UInt64) throws {
        let empty = Inventory(shardCount: 2)
        let files = empty.shards.map { RowTables($0, emptyDigest: empty.position(of: $0).digest) }
        let start = Instant(monotonic: .zero + .seconds(3_600), wall: WallTime(1_795_343_730_000))
        try self.init(empty, files, CardProvider(), seed: seed, at: start)
    }

    private init(
        _ inventory: Inventory, _ files: [RowTables], _ provider: CardProvider, seed: UInt64,
        at now: Instant
    ) throws {
        self.provider = provider
        self.now = now
        first = (inventory, files)
        random = PRNG(seed: seed)
        decoder = try Self.decoder.get()
        renderer = ResponseRenderer(decoder.configuration)
        let index = inventory.largestAppliedIndex
        var settings = try Self.configuration.get().core
        settings.raft.incarnation = Incarnation(random.next())
        settings.bootstrapIndex = index
        settings.beganWithBackup = index > .zero
        if index == .zero { settings.retirement.archiveAge = .zero }
        let end = LogPosition(term: index > .zero ? Term(1) : .zero, index: index)
        let log = RestoredLog(
            hardState: HardState(term: end.term, vote: nil), terms: LogTerms(base: end), tail: [],
            committed: index)
        core = NodeCore(settings, inventory: inventory, log: log, random: PRNG(seed: 1), at: now)
        while !core.isLeading || !core.raft.hasCommittedInTerm { pass(Milliseconds(100)) }
        settle()
    }

    /// Does what `holdfast restore --before … --repair` does, a minute later.
    /// - Parameters:
    ///   - index: the last entry that the new node has.
    ///   - retiring: a show that is over, and what the new node does with it in spite of the lock,
    ///     as version 0.6.0 does.
    func restored(through index: LogIndex, repairKey: String, retiring: (String, Retirement)?)
        throws -> MemoryNode
    {
        let later = Instant(monotonic: now.monotonic, wall: now.wall + .seconds(60))
        var (inventory, files) = first
        for entry in log where entry.index <= index { try inventory.replay(entry) }
        _ = inventory.clearScheduledCancellations()
        _ = inventory.pauseSales()
        if let (show, how) = retiring { try inventory.retire(show, how, at: later.wall) }
        let hasKey = inventory.beginRepair(withKey: SHA256.digest(Array(repairKey.utf8)))
        try #require(hasKey)
        var loaded = Inventory(shardCount: inventory.shardCount)
        for (number, shard) in inventory.shards.enumerated() {
            if let delta = inventory.takeDelta(of: shard, idle: .writePosition) {
                files[number].applyDelta(delta)
            }
            try loaded.restore(files[number].imageAtStart())
        }
        return try MemoryNode(loaded, files, provider, seed: random.next(), at: later)
    }

    // MARK: time

    /// Lets time pass, during which the node does its background work.
    func pass(_ span: Milliseconds) {
        var rest = span
        repeat {
            let step = min(rest, Milliseconds(100))
            rest = Milliseconds(rest.rawValue - step.rawValue)
            now = now + step
            iterate()
        } while rest > .zero
    }

    /// Lets time pass in one step, and then lets the node catch up.
    func skip(_ span: Milliseconds) {
        now = now + span
        pass(.seconds(2))
    }

    /// Lets a millisecond pass, so that the next entry has a time of its own. This is much faster
    /// than `pass`.
    func blink() { now = now + Milliseconds(1) }

    /// Lets time pass until the node has no background work left.
    func settle() {
        var before: LogIndex
        repeat {
            before = lastIndex
            pass(Milliseconds(200))
        } while lastIndex > before
    }

    private func iterate() {
        repeat {
            let arrived = inputs
            inputs = []
            for input in arrived { handle(input) }
            handle(.iteration)
        } while !inputs.isEmpty
    }

    private func handle(_ input: Input) {
        core.handle(input, at: now, effects: &effects)
        invariant(effects.halt == nil, "the node has halted: \(effects)")
        if let reply = effects.replies.last { answer = reply }
        for write in effects.writes {
            log += write.entries
            inputs.append(.durable(DurabilityReport(syncedUpTo: write.id)))
        }
        for call in effects.providerCalls {
            inputs.append(.provider(call.id, provider.perform(call)))
        }
        if !effects.coldOrderQueries.isEmpty {
            let files = Dictionary(uniqueKeysWithValues: zip(first.inventory.shards, first.files))
            let answers = effects.coldOrderQueries.compactMap { files[$0.shard]?.answer($0) }
            inputs.append(.coldOrdersLoaded(answers, failed: []))
        }
        effects.removeAll()
    }

    // MARK: requests

    /// - Parameters:
    ///   - call: the method and the path.
    ///   - headers: further lines of the head, each with its line break.
    func send(_ call: String, _ body: [UInt8], key: String, headers: String = "") throws
        -> HTTPResponse
    {
        let text =
            "\(call) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(key)\r\n\(headers)"
            + "Prefer: handling=strict\r\nContent-Length: \(body.count)\r\n\r\n"
        let bytes = Array(text.utf8)
        var parser = RequestParser()
        parser.feed(bytes.span)
        guard case .head(let head) = parser.next() else { throw Failure("can't parse \(text)") }
        let keyring = core.inventory.keyring
        let admission = decoder.admit(
            head, isUnderRepair: keyring.repairKey != nil, random: { random.nextUInt128() },
            keys: { KnownKeys(keyring, tokens, at: now.wall, areCurrent: true) })
        switch admission {
        case .refused(let response): return response
        case .admitted(let incoming, _): return try respond(to: incoming, body)
        }
    }

    private func respond(to incoming: Incoming, _ body: [UInt8]) throws -> HTTPResponse {
        var incoming = incoming
        let decision = decoder.decode(
            &incoming, body: body, at: now.wall, random: { random.nextUInt128() })
        if case .respond(let response) = decision { return response }
        guard case .submit(let operation) = decision else { throw Failure("not for the core") }
        var reply = ask(incoming.attributed(operation))
        while case .unfinished(let rest) = reply.answer {
            reply = ask(incoming.attributed(.read(rest, incoming.consistency)))
        }
        while true {
            switch renderer.respond(to: incoming, with: reply, at: now.monotonic) {
            case .respond(let response): return response
            case .wait: pass(Milliseconds(100))
            }
        }
    }

    private func ask(_ operation: Operation) -> Reply {
        handle(.request(ClientRequest(id: RequestID(random.next()), operation: operation)))
        if answer == nil { iterate() }
        while true {
            if let reply = answer.take() { return reply }
            pass(Milliseconds(10))
        }
    }
}

enum Retirement {
    case archived, forgotten
}

extension Inventory {
    /// Does nothing while the show has a hold, an open payment or an open refund.
    fileprivate mutating func retire(_ show: String, _ how: Retirement, at now: WallTime) throws {
        let step = RetireEvent(event: try #require(EventID(show)), ageMinSeconds: 0, limit: 100)
        let shard = try #require(eventShards.firstIndex { $0.id == step.event.shard })
        let scope = EntryScope(
            index: eventShards[shard].appliedIndex, level: appliedLevel, venues: system.venues)
        _ = eventShards[shard].apply(.archiveEvent(step), at: now, scope)
        if how == .forgotten { _ = eventShards[shard].apply(.purgeEvent(step), at: now, scope) }
    }
}

struct Failure: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}

extension PRNG {
    fileprivate mutating func nextUInt128() -> UInt128 { UInt128(next()) << 64 | UInt128(next()) }
}
