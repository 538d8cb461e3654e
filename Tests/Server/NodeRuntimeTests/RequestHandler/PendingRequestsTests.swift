import API
import NodeDirectory
import HTTPProtocol
import NodeCore
import Primitives
import Testing

@testable import NodeRuntime

/// Pending requests, identified by their forward ids.
private final class Table {
    private var pending: PendingRequests

    init(handler: Int) { pending = PendingRequests(handler: handler) }

    func insert(
        _ number: UInt64, _ waiting: PendingRequest.Waiting = .forCore
    ) throws -> RequestID {
        pending.insert(try .sample(number, waiting))
    }

    func remove(_ id: RequestID) -> UInt64? { number(pending.remove(id)) }

    func removeAll(where fits: (PendingRequest.Waiting) -> Bool) -> [UInt64?] {
        pending.removeAll { fits($0.waiting) }.map(number)
    }

    private func number(_ request: PendingRequest?) -> UInt64? {
        guard case .peer(_, let forward)? = request?.origin else { return nil }
        return forward
    }
}

@Suite struct PendingRequestsTests {
    /// A leader may answer a forwarded request after the process that sent it has restarted.
    @Test func idsOfAnEarlierProcessMatchNoRequest() throws {
        let (earlier, later) = (Table(handler: 0), Table(handler: 0))
        let stale = try earlier.insert(1)
        _ = try later.insert(2)
        #expect(later.remove(stale) == nil)
    }

    @Test(arguments: [0, 1, 64])
    func requestsAreFoundByIdsThatNameTheirHandler(_ handler: Int) throws {
        let table = Table(handler: handler)
        let ids = try (0..<100).map { try table.insert($0) }
        #expect(Set(ids).count == 100)
        #expect(ids.allSatisfy { $0.handler == handler })
        for (index, id) in ids.enumerated().reversed() {
            #expect(table.remove(id) == UInt64(index))
            #expect(table.remove(id) == nil)
        }
    }

    @Test func aReusedSlotGetsANewId() throws {
        let table = Table(handler: 3)
        var earlier: [RequestID] = []
        for round in 0..<50 as Range<UInt64> {
            let id = try table.insert(round)
            #expect(!earlier.contains(id))
            #expect(earlier.allSatisfy { table.remove($0) == nil })
            #expect(table.remove(id) == round)
            earlier.append(id)
        }
    }

    @Test func anotherHandlersIdMatchesNoRequest() throws {
        let (table, other) = (Table(handler: 1), Table(handler: 2))
        let id = try table.insert(1)
        #expect(other.remove(id) == nil)
        let same = try other.insert(2)
        #expect(same != id)
        #expect(table.remove(same) == nil)
        #expect(table.remove(RequestID(.max)) == nil)
        #expect(table.remove(id) == 1)
    }

    @Test func requestsWaitingForOneLeaderAreRemovedTogether() throws {
        let table = Table(handler: 0)
        let deadline = MonotonicTime(nanoseconds: 5)
        let ids = try (0..<6 as Range<UInt64>).map { index in
            let leader = NodeID(UInt16(index % 2))
            return try table.insert(
                index, index < 4 ? .forLeader(leader, until: deadline) : .forCore)
        }
        let gone = table.removeAll { waiting in
            guard case .forLeader(let leader, _) = waiting else { return false }
            return leader == NodeID(1)
        }
        #expect(gone == [1, 3])
        #expect(ids.map { table.remove($0) } == [0, nil, 2, nil, 4, 5])
    }
}
