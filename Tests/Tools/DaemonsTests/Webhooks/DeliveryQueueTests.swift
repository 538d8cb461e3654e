import HTTPProtocol
import Primitives
import Testing

@testable import Daemons

/// The rules of `--at-once`.
struct DeliveryQueueTests {
    private static let event = #""event":{"event_id":"e"}"#

    private static func order(_ id: String, _ fields: String = "") -> String {
        #""order":{"order_id":"\#(id)"\#(fields)}"#
    }

    /// Each change's cursor is its number.
    private func queue(atOnce: Int = 8, _ subjects: [String]) throws -> DeliveryQueue {
        let changes = subjects.map { #"{"cursor":"c","at":"T","type":"t",\#($0)}"# }
        let text = #"{"data":[\#(changes.joined(separator: ","))],"next":"n"}"#
        let page = try #require(ChangePage(try JSONValue(parsing: Array(text.utf8))))
        var queue = DeliveryQueue(atOnce: atOnce)
        for (number, change) in page.changes.enumerated() {
            queue.append(change, cursor: "\(number)")
        }
        return queue
    }

    /// The changes that are in flight together, if the receiver accepts them all at once.
    private func rounds(atOnce: Int = 8, _ subjects: String...) throws -> [[Int]] {
        var queue = try queue(atOnce: atOnce, subjects)
        var rounds = [[Int]]()
        while case let round = queue.beginAttempts(at: .zero).map(\.number), !round.isEmpty {
            for number in round { _ = queue.accept(number) }
            rounds.append(round)
        }
        return rounds
    }

    @Test func changesOfDifferentOrdersShareTheSlots() throws {
        let (a, b, c) = (Self.order("a"), Self.order("b"), Self.order("c"))
        #expect(try rounds(a, a, b, c) == [[0, 2, 3], [1]])
        #expect(try rounds(atOnce: 2, a, a, b, c) == [[0, 2], [1, 3]])
        #expect(try rounds(atOnce: 1, a, a, b, c) == [[0], [1], [2], [3]])
    }

    @Test func changeOfAnEventWaitsForAllAndHoldsUpAll() throws {
        let (a, b) = (Self.order("a"), Self.order("b"))
        #expect(try rounds(a, b, Self.event, Self.event, b, a) == [[0, 1], [2], [3], [4, 5]])
    }

    @Test(arguments: [
        order("b", #","exchange":{"order_id":"a"}"#), order("b", #","moved_to":"a""#),
        order("b") + #","moved_to":"a""#, order("b") + #","refunded_order_id":"a""#,
        order("d", #","payments":[{"payment_id":"p"}]"#),
    ])
    func ordersThatHaveReplacedEachOtherStayInOrder(related: String) throws {
        let a = Self.order("a", #","payments":[{"payment_id":"p"}]"#)
        #expect(try rounds(a, related, a) == [[0], [1], [2]])
    }

    @Test func cursorStaysBeforeAChangeThatFails() throws {
        var queue = try queue(atOnce: 2, ["a", "b", "c", "d"].map { Self.order($0) })
        let later = MonotonicTime.zero + .seconds(1)
        _ = queue.beginAttempts(at: .zero)
        queue.pause(0, until: later)
        #expect(queue.accept(1) == nil)
        #expect(queue.beginAttempts(at: .zero).map(\.number) == [2])
        #expect(queue.accept(2) == nil)
        #expect(queue.beginAttempts(at: later).map(\.failures) == [1, 0])
        #expect(queue.accept(0) == "2")
    }

    @Test(arguments: [99, 100])
    func backlogStaysVisibleBetweenTwoFullPages(count: Int) throws {
        let change = #"{"cursor":"c","at":"1970-01-01T00:00:01Z","type":"t"}"#
        let list = Array(repeating: change, count: count).joined(separator: ",")
        let document = try JSONValue(parsing: Array(#"{"data":[\#(list)],"next":"n"}"#.utf8))
        var dispatcher = Dispatcher(from: .oldest, atOnce: 1, election: nil)
        dispatcher.didRead(.page(try #require(ChangePage(document))), after: .oldest)
        #expect(dispatcher.oldestChangeTime == WallTime(1_000))
        while let attempt = dispatcher.beginAttempts(at: .zero).first {
            dispatcher.didEnd(attempt, with: .accepted, isAnswered: true, at: .zero)
        }
        #expect(dispatcher.oldestChangeTime == (count == 100 ? WallTime(1_000) : nil))
    }

    @Test func queueStopsGrowingBehindAChangeThatFails() throws {
        var queue = try queue([Self.order("a"), Self.order("b")])
        let other = try #require(queue.beginAttempts(at: .zero).last).change
        var count = 2
        while queue.wantsChanges, count < 20_000 {
            _ = queue.accept(count - 1)
            queue.append(other, cursor: nil)
            count += 1
            _ = queue.beginAttempts(at: .zero)
        }
        #expect(count == 10_000)
    }
}
