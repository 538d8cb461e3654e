import API
import Inventory
import Primitives
import Testing

@testable import CommandSupport
@testable import HTTPProtocol
@testable import Organizer

/// Two small shows on a node in memory, a shop that keeps the changes, and an operator who restores
/// and repairs.
final class Theatre {
    static let seats = (1...6).map { "Grand Café-A-\($0)" }
    static let timeToCurtain = Milliseconds.seconds(20)

    private(set) var node: MemoryNode
    private(set) var shows: [String] = []
    let isLastNight: Bool
    /// What the first show has.
    var (hasWaitingList, hasPresale) = (false, false)
    /// The shop's copy of `GET /changes`.
    var records: [JSONValue] = []
    private var cursor = ""
    private var counter = 0
    private(set) var repairKey = ""
    /// Every write and its status, to explain a failure.
    var diary: [String] = []

    /// - Parameter isLastNight: whether the second show begins in a few seconds.
    init(seed: UInt64 = 1, isLastNight: Bool = false) throws {
        self.isLastNight = isLastNight
        node = try MemoryNode(seed: seed)
        let rows = #"[{"id":"A","seats":{"from":1,"to":\#(Self.seats.count)}}]"#
        let hall =
            #""name":"Hall","sections":[{"id":"Grand Café","name":"Stalls","rows":\#(rows)}]"#
        let venue = try ask("POST /venues", hall).string("venue_id")
        for (name, price) in [("Hamlet", 4_000), ("Tosca", 3_000)] {
            let isSoon = isLastNight && name == "Tosca"
            let start = isSoon ? (node.time + Self.timeToCurtain).text : "2030-01-16T19:30:00Z"
            let show = #"""
                "name":"\#(name)","venue_id":"\#(venue)","starts_at":"\#(start)",
                "currency":"EUR","prices":{"*":\#(price)},"ticket_types":[
                {"id":"adult","name":"Adult"},{"id":"child","name":"Child","prices":{"*":1500}}]
                """#
            shows.append(try ask("POST /events", show).string("event_id"))
        }
    }

    /// A copy to restore. The original's node stays as it is.
    init(copying other: Theatre) {
        node = other.node
        shows = other.shows
        isLastNight = other.isLastNight
        (hasWaitingList, hasPresale) = (other.hasWaitingList, other.hasPresale)
        records = other.records
        counter = other.counter
        diary = other.diary
    }

    func next() -> Int {
        counter += 1
        return counter
    }

    // MARK: calls

    /// Nil if the node refuses the write.
    /// - Parameter fields: the body, without its braces.
    @discardableResult
    func attempt(
        _ call: String, _ fields: String = "", as key: String = MemoryNode.organizer,
        headers: String = ""
    ) throws -> JSONValue? {
        node.blink()
        let body = call.hasPrefix("DELETE") ? [] : Array("{\(fields)}".utf8)
        let unique = headers.hasPrefix("Idempotency-Key") ? "" : "Idempotency-Key: k\(next())\r\n"
        let response = try node.send(call, body, key: key, headers: headers + unique)
        let status = response.status.rawValue
        let answer = response.body.isEmpty ? .null : try JSONValue(parsing: response.body)
        let outcome = answer["code"] ?? answer["order_id"] ?? answer["hold_id"]
        let result = "\(status) \(outcome?.text ?? "")"
        diary.append("\(node.lastIndex.rawValue) \(key): \(call) \(fields) -> \(result)")
        guard status < 500, status != 400 else { throw Failure("\(call) \(fields): \(answer)") }
        return status < 300 ? answer : nil
    }

    /// A write that must succeed.
    @discardableResult
    func ask(
        _ call: String, _ fields: String = "", as key: String = MemoryNode.organizer,
        headers: String = ""
    ) throws -> JSONValue {
        guard let answer = try attempt(call, fields, as: key, headers: headers) else {
            throw Failure("refused: \(diary.last ?? "")")
        }
        return answer
    }

    func read(_ path: String, as key: String = MemoryNode.organizer) throws -> JSONValue {
        let response = try node.send("GET \(path)", [], key: key)
        let answer = try JSONValue(parsing: response.body)
        guard response.status == .ok else { throw Failure("\(path): \(answer)") }
        return answer
    }

    func isArchived(_ show: String, as key: String = MemoryNode.organizer) throws -> Bool {
        try node.send("GET /events/\(show)/seatmap", [], key: key).status == .gone
    }

    /// Lets the shop store the changes that it doesn't have yet.
    func readChanges() throws {
        let page = try read("/changes?limit=1000&after=\(cursor)")
        records += page.list("data")
        cursor = page.string("next")
    }

    // MARK: disaster

    /// - Parameters:
    ///   - index: the last entry that the restore keeps.
    ///   - retirement: what happens to the second show before the repair begins.
    func restore(through index: LogIndex, retirement: Retirement? = nil) throws {
        let number = UInt128(next())
        repairKey = KnownKeys.newKey { number }
        diary.append("restored through \(index.rawValue)\(retirement == nil ? "" : ", retiring")")
        node = try node.restored(
            through: index, repairKey: repairKey, retiring: retirement.map { (shows[1], $0) })
        cursor = try read("/changes?rewind=restore", as: repairKey).string("next")
    }

    /// Runs `holdfast order compare --apply`, up to the decision whether to end the lock.
    @discardableResult
    func repair(
        charges: [Charge] = [], _ options: Repair.Options = .init(applies: true, seller: "shop"),
        over link: RepairLink? = nil
    ) throws -> Repair {
        let repair = try Repair(
            OrganizerClient(link ?? RepairLink(self)), try records.compactMap(Change.init), charges,
            options, readVenue: Layout.init(venue:))
        repair.progress = Progress(isShown: false)
        try repair.run()
        return repair
    }
}

/// Carries the repair's calls to the node in memory.
final class RepairLink: ClusterConnection {
    private let theatre: Theatre
    /// How long each call takes. Meanwhile, the node does its background work.
    var latency: Milliseconds?
    /// After this many further writes, the command is killed before it gets the answer.
    var writesLeft = Int.max
    /// Whether a call, such as `GET /events`, fails with an internal error.
    var fails: (String) -> Bool = { _ in false }

    init(_ theatre: Theatre) { self.theatre = theatre }

    func answerOfAnyNode(to call: ClusterClient.Call) throws(CommandError) -> ClusterClient.Answer {
        let line = "\(call.method.name) \(call.url)"
        guard writesLeft > 0 else { throw .nodeUnavailable("killed") }
        guard !fails(line) else { throw .nodeUnavailable("The disk has failed.") }
        var headers = ""
        for (name, value) in call.headers { headers += "\(name): \(value)\r\n" }
        if let latency { theatre.node.pass(latency) } else { theatre.node.blink() }
        let response: HTTPResponse
        do {
            response = try theatre.node.send(
                line, call.body, key: theatre.repairKey, headers: headers)
        } catch {
            throw CommandError("\(error)")
        }
        let answer = ClusterClient.Answer(
            status: Int(response.status.rawValue), bytes: response.body,
            fields: Self.noFields)
        if call.method != .get {
            let body = String(decoding: call.body, as: UTF8.self)
            theatre.diary.append(
                "\(theatre.node.lastIndex.rawValue) repair: \(line) \(body) -> \(answer.status)")
            writesLeft -= 1
            if writesLeft == 0 { throw .nodeUnavailable("killed") }
        }
        if answer.status < 300 || call.handledStatuses.contains(answer.status) { return answer }
        var failure = CommandError(answer.explanation(of: call))
        failure.problemCode = answer.problem?.code
        failure.isNodeUnavailable = answer.status >= 500
        throw failure
    }

    func wait(_ span: Milliseconds) { theatre.node.pass(span) }

    let nodes = ["memory"]
    let threadsMax = 1
    func groups(at url: String) -> ReachedGroups { ReachedGroups() }
    func groupsThatKnowKey(at url: String) -> ReachedGroups { ReachedGroups() }

    var makeCopy: @Sendable () throws -> ClusterClient {
        { throw Failure("a repair uses one thread") }
    }

    func stream(
        _ url: String, silence: Milliseconds, accept: String?,
        _ take: @escaping (ResponseHead, [UInt8]) -> ClusterClient.Demand
    ) throws(CommandError) {
        throw CommandError("a repair reads no table")
    }

    private static let noFields = HTTPFields(bytes: [], lines: [])
}

extension JSONValue {
    func string(_ key: String) -> String { self[key]?.text ?? "" }
    func number(_ key: String) -> Int64 { self[key]?.integer ?? 0 }
}
