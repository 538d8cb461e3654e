import Foundation
import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import SeatStore
import SystemIO

/// A request that was made from a sample.
struct GeneratedRequest {
    let sample: Sample
    private(set) var value: JSONValue
    /// The slots that differ from the sample.
    private(set) var changes: [String] = []

    init(_ sample: Sample) {
        self.sample = sample
        value = sample.request
    }

    /// The slot's value, or one that would be valid there.
    func current(_ slot: Slot) -> JSONValue {
        value[slot.steps] ?? SampleSale.shared.valid(slot.schema)
    }

    /// Boundary values for the slot, the sale's other ids, and what the sample's answer offered.
    func candidates(for slot: Slot) -> [JSONValue?] {
        let isToken =
            value[slot.steps] == nil && slot.schema["enum"] == nil && current(slot).text != nil
        let bases = [current(slot)] + (isToken ? sample.tokens.map { .string($0) } : [])
        var seen: Set<JSONValue?> = []
        return
            (SampleSale.shared.ids(for: slot.schema).map { .string($0) }
            + bases.flatMap { Boundaries.values(for: $0, slot.schema) })
            .filter { seen.insert($0).inserted }
    }

    /// Optional objects on the way to the slot get their required fields.
    func setting(_ slot: Slot, to new: JSONValue?) -> GeneratedRequest {
        var request = self
        for depth in 1..<slot.steps.count where request.value[Array(slot.steps[..<depth])] == nil {
            request.value[Array(slot.steps[..<depth])] = SampleSale.shared.valid(
                slot.schemas[depth - 1])
        }
        request.value[slot.steps] = new
        let json = new?.json ?? Array("nothing".utf8)
        let shown = json.count > 60 ? "\(json.count) bytes" : String(decoding: json, as: UTF8.self)
        request.changes.append("\(slot.name) = \(shown)")
        return request
    }

    var description: String {
        "\(sample.call.method) \(sample.call.path) with \(changes.joined(separator: ", "))"
    }
}

/// A copy of the sample sale that takes generated requests, and checks what must hold for all.
struct GeneratedSale {
    let stage: NodeStage
    private let firstIndex: LogIndex
    /// Starts above the numbers that the sample sale has used.
    private var number = 100

    init() throws(BrokenProperty) {
        stage = try attempt { try SampleSale.shared.stage() }
        firstIndex = stage.node.state.core.appliedIndex
    }

    var hasChanged: Bool { stage.node.state.core.appliedIndex > firstIndex }

    /// - Returns: the answer, and the request's size.
    @discardableResult
    mutating func send(
        _ request: GeneratedRequest
    ) throws(BrokenProperty) -> (answer: StagedAnswer, bytes: Int) {
        number = 100 + (number + 1) % 200
        let call = request.sample.call
        let bytes = call.bytes(of: request.value, number: number, at: stage.now.wall)
        let answer = try attempt { [stage] in try stage.send(bytes) }
        try require(
            call.statuses.contains(answer.status),
            "the status is declared: \(answer.status) for \(request.description)")
        return (answer, bytes.count)
    }

    /// An extreme value may be accepted, and then break a later call or timed work.
    mutating func carryOn() throws(BrokenProperty) {
        for sample in SampleSale.shared.samples where sample.call.name != "createVenue" {
            try send(GeneratedRequest(sample))
        }
        for span: Int64 in [1_000, 100 * 86_400, 4_000, 500 * 86_400, 4_000] {
            if span > 86_400 { try checkFiles() }
            stage.pass(.seconds(span))
        }
    }

    /// SQLite has constraints of its own, and a starting node checks ranges. If they are narrower
    /// than the API's, one request can crash every node.
    func checkFiles() throws(BrokenProperty) {
        let flush = "POST /cluster/flush HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"
        let key = "Authorization: Bearer \(NodeStage.key)\r\n\r\n"
        let answer = try attempt { try stage.send(Array((flush + key).utf8)) }
        try require(answer.status == 204, "rows can be flushed: \(answer.status)")
        let deltas = stage.node.state.deltas
        let inventory = stage.node.state.core.inventory
        try require(inventory.ledger().unbalancedEvents == 0, "the money adds up")
        let identity = StoreIdentity(
            cluster: ClusterID(1), group: GroupID(0), node: NodeID(1), incarnation: 1,
            shardCount: inventory.shardCount)
        let folder = "/dev/shm/holdfast-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try attempt {
            try FileManager.default.createDirectory(
                atPath: folder, withIntermediateDirectories: true)
            let files = try SeatStore(directory: folder, identity: identity, mode: .create)
            try files.write(deltas)
            for image in try files.loadAll() { _ = try RestoredShard(image) }
            for shard in files.shards { _ = try shard.loadInPieces(rowsMax: 2).get() }
        }
    }
}

@discardableResult
private func attempt<Value>(_ work: () throws -> Value) throws(BrokenProperty) -> Value {
    do { return try work() } catch { throw BrokenProperty("nothing fails: \(error)") }
}
