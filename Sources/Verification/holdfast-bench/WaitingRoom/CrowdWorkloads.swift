import HTTPProtocol
import Primitives
import SystemIO

// The loads with which `holdfast-bench crowd` joins a waiting room, and reads each person's place
// in it.

/// Everybody joins, in order of arrival. Some people ask twice, and must get the same place.
final class CrowdJoinWorkload: Workload {
    let goal = "places given"
    private let crowd: Crowd
    private let path: String
    private let end: MonotonicTime
    private var sentCount = 0
    /// The person whose request is in progress on each connection.
    private var asking = Array(repeating: Person(0), count: CrowdOptions.connections)

    /// One in this many requests repeats an earlier one.
    private static var repeatOneIn: Int { 100 }

    /// How many requests a crowd makes. A repeated request follows every 99 people, except at the
    /// very end, so 100 people make 101 requests.
    static func requests(of count: Int) -> Int { count + (count - 1) / (repeatOneIn - 1) }

    /// How many people have asked.
    var people: Int { sentCount - sentCount / Self.repeatOneIn }

    /// - Parameter end: people who haven't asked by this time don't join.
    init(_ crowd: Crowd, path: String, until end: MonotonicTime) {
        self.end = end
        self.crowd = crowd
        self.path = path
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        guard sentCount < Self.requests(of: crowd.count), SystemClock.monotonicNow() < end else {
            return nil
        }
        // The number of repeated requests so far. The nth repetition comes from person n.
        let repeatCount = sentCount / Self.repeatOneIn
        let isRepeat = sentCount % Self.repeatOneIn == Self.repeatOneIn - 1
        let person = Person(isRepeat ? repeatCount : sentCount - repeatCount)
        sentCount += 1
        asking[connection] = person
        let body = jsonObject { $0.field("user_id", crowd.user(person)) }
        bytes.appendRequest("POST", path, body: body)
        return .leader
    }

    func classify(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> AnswerVerdict {
        guard status == 201, let place = PlaceAnswer(body) else { return .wrong }
        crowd.join(asking[connection], place)
        return .good
    }
}

/// The people at the front of the line read their places. The requests are spread over the nodes.
final class CrowdPlacesWorkload: Workload {
    let goal = "places read"
    private let crowd: Crowd
    private let path: String
    private let nodes: [NodeIndex]
    private let count: Int
    /// The highest admitted number. Nil if it may still change.
    private let serving: Int?
    private var sentCount = 0
    private var people = Array(repeating: Person(0), count: CrowdOptions.connections)

    init(
        _ crowd: Crowd, first count: Int, serving: Int?, path: String, nodes: ClusterNodes
    ) {
        self.crowd = crowd
        self.count = count
        self.serving = serving
        self.path = path
        self.nodes = nodes.indices
    }

    func next(on connection: Int, to bytes: inout [UInt8]) -> Destination? {
        guard sentCount < count else { return nil }
        let person = crowd.line[sentCount]
        sentCount += 1
        people[connection] = person
        bytes.appendRequest("GET", "\(path)/\(crowd.ticket(person))")
        return .node(nodes[connection % nodes.count])
    }

    func classify(_ status: UInt16, _ body: Span<UInt8>, on connection: Int) -> AnswerVerdict {
        let person = people[connection]
        let isServed = serving.map { crowd.number(person) <= $0 }
        guard status == 200, let place = PlaceAnswer(body),
            crowd.check(person, place, isServed: isServed)
        else { return .wrong }
        return .good
    }
}
