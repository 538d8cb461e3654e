import HTTPProtocol
import Testing

@testable import HTTPConnections

/// When a program says that its list of nodes is running out. Node N's address is `nN:1`.
struct NodeListTests {
    private typealias Survey = [NodeList.ProbeResult]

    private func node(_ id: Int, of members: [Int], down: [Int] = []) throws -> NodeList.ProbeResult
    {
        let list = members.map {
            #"{"node_id":"\#($0)","http_url":"http://n\#($0):1","healthy":\#(!down.contains($0))}"#
        }
        let isMember = members.contains(id)
        let text = """
            {"node_id":"\(id)","removed":\(!isMember),"leader_id":\(isMember ? "\"1\"" : "null"),
             "commit_index":7,"members":[\(list.joined(separator: ","))]}
            """
        return .status(try JSONValue(parsing: Array(text.utf8)))
    }

    /// The verdict after each of these states has lasted for a minute.
    private func shortage(of names: [String], _ states: Survey...) -> NodeShortage? {
        var list = NodeList(names)
        for state in states {
            for _ in 0..<12 { list.record(state) }
        }
        return list.shortage
    }

    private let names = ["n1:1", "n2:1", "n3:1"]
    private let aliases = ["a:1", "b:1", "c:1"]
    private let oneLeft = NodeShortage(
        isCutOff: false, members: ["http://n3:1", "http://n4:1", "http://n5:1"])

    @Test func aListWithTwoMembersLeftIsLongEnough() throws {
        let state = [.nothing, try node(2, of: [2, 3, 4]), try node(3, of: [2, 3, 4])]
        #expect(shortage(of: names, state) == nil)
    }

    @Test func aListWithOneMemberLeftIsShortUnderAnyNames() throws {
        let stopped = [.nothing, .nothing, try node(3, of: [3, 4, 5])]
        let running = [try node(1, of: [2, 3, 4]), .nothing, try node(3, of: [3, 4, 5])]
        for list in [names, aliases] {
            #expect(shortage(of: list, stopped) == oneLeft)
            #expect(shortage(of: list, running) == oneLeft)
            #expect(shortage(of: list, stopped, [.nothing, .nothing, .nothing]) == oneLeft)
        }
    }

    @Test func aListOfRemovedNodesIsCutOff() throws {
        let found = shortage(of: ["n1:1"], [try node(1, of: [3, 4, 5])])
        #expect(found == NodeShortage(isCutOff: true, members: oneLeft.members))
    }

    @Test func membersThatAreDownAreNoShortageUnderAnyNames() throws {
        let well = try (1...3).map { try node($0, of: [1, 2, 3]) }
        let state = [.nothing, .nothing, try node(3, of: [1, 2, 3], down: [1, 2])]
        for list in [names, aliases] {
            #expect(shortage(of: list, state) == nil)
            #expect(shortage(of: list, well, state) == nil)
        }
    }

    @Test func aSingleAddressOrASingleMemberIsNoShortage() throws {
        #expect(shortage(of: ["n1:1"], [try node(1, of: [1, 2, 3])]) == nil)
        #expect(shortage(of: names, [.nothing, .nothing, try node(3, of: [3])]) == nil)
    }

    @Test func anEdgeThatLeadsToARemovedNodeIsNoShortage() throws {
        let (first, second) = (try node(1, of: [1, 2, 3]), try node(2, of: [1, 2, 3]))
        #expect(shortage(of: ["edge"], [first], [second], [try node(1, of: [2, 3, 4])]) == nil)
    }

    @Test func aPassingShortageIsNotReported() throws {
        var list = NodeList(names)
        list.record([.nothing, .nothing, try node(3, of: [3, 4, 5])])
        #expect(list.shortage == nil)
    }

    @Test func withoutTheStatusNodesCountAsGoneAfterThreeMinutes() {
        let state: Survey = [
            .nothing, .undisclosed(isReady: false), .undisclosed(isReady: true),
        ]
        #expect(shortage(of: names, state, state) == nil)
        let found = shortage(of: names, state, state, state, state)
        #expect(found == NodeShortage(isCutOff: false, members: []))
    }
}
