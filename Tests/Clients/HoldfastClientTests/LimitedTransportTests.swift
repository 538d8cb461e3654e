import Foundation
import Synchronization
import Testing

@testable import HoldfastClient

/// Answers nothing, so each attempt runs until its task is cancelled.
private final class SilentTransport: HoldfastTransport {
    let requests = Mutex([HoldfastRequest]())

    func send(_ request: HoldfastRequest) async throws -> HoldfastResponse {
        requests.withLock { $0.append(request) }
        try await Task.sleep(for: .seconds(900))
        throw NoResponse()
    }

    /// Waits until `count` requests have been sent, and returns their paths.
    func paths(_ count: Int) async throws -> [String] {
        while requests.withLock({ $0.count }) < count {
            try await Task.sleep(for: .milliseconds(1))
        }
        return requests.withLock { $0.map(\.url.lastPathComponent) }
    }
}

extension LimitedTransport {
    /// Returns once the attempt is running or queued.
    fileprivate func begin(_ address: String, timeout: Duration = .seconds(900)) throws
        -> Task<HoldfastResponse, any Error>
    {
        let url = try #require(URL(string: "http://\(address)"))
        return Task.immediate { try await send(HoldfastRequest(url: url, timeout: timeout)) }
    }
}

@Suite(.timeLimit(.minutes(2))) struct LimitedTransportTests {
    private let nodes = SilentTransport()

    @Test func aFreeConnectionGoesToTheNodeThatHasTheFewest() async throws {
        let limited = LimitedTransport(nodes, attemptsMax: 4)
        let attempts = try ["a/1", "a/2", "a/3", "a/4", "a/5", "b/6", "b/7"].map {
            try limited.begin($0)
        }
        defer { for attempt in attempts { attempt.cancel() } }
        #expect(try await nodes.paths(5) == ["1", "2", "3", "4", "6"])
        for attempt in attempts[..<2] { attempt.cancel() }
        #expect(try await nodes.paths(6).dropFirst(5) == ["7"])
    }

    @Test func anAttemptThatHasLostHalfOfItsTimeLetsNewerOnesGoFirst() async throws {
        let time = Mutex(ContinuousClock.now)
        let limited = LimitedTransport(nodes, attemptsMax: 1) { time.withLock { $0 } }
        let (first, stale) = (try limited.begin("a/first"), try limited.begin("a/stale"))
        time.withLock { $0 += .seconds(500) }
        let later = [try limited.begin("a/second"), try limited.begin("a/third")]
        for (index, attempt) in ([first] + later + [stale]).enumerated() {
            try #require(
                await nodes.paths(index + 1).last == ["first", "second", "third", "stale"][index])
            attempt.cancel()
        }
        #expect(nodes.requests.withLock { $0.last?.timeout } == .seconds(400))
    }

    @Test func anAttemptThatEndsInTheQueueIsNeverSentAndTakesNoConnection() async throws {
        let limited = LimitedTransport(nodes, attemptsMax: 1)
        let (first, cancelled) = (try limited.begin("a/first"), try limited.begin("a/cancelled"))
        let late = try limited.begin("a/late", timeout: .milliseconds(1))
        let last = try limited.begin("a/last")
        defer { last.cancel() }
        cancelled.cancel()
        for attempt in [cancelled, late] {
            await #expect(throws: NoResponse.self) { try await attempt.value }
        }
        first.cancel()
        #expect(try await nodes.paths(2) == ["first", "last"])
    }

    @Test func anAttemptWhoseTurnComesTooLateIsNeverSentAndPassesItsTurnOn() async throws {
        let time = Mutex(ContinuousClock.now)
        let limited = LimitedTransport(nodes, attemptsMax: 1) { time.withLock { $0 } }
        let attempts = try ["a/first", "a/late"].map { try limited.begin($0) }
        time.withLock { $0 += .seconds(900) }
        attempts[0].cancel()
        // If the late attempt is sent, only a cancellation ends it.
        await withTaskCancellationHandler {
            _ = await attempts[1].result
        } onCancel: {
            attempts[1].cancel()
        }
        let next = try limited.begin("a/next")
        defer { next.cancel() }
        #expect(try await nodes.paths(2) == ["first", "next"])
    }
}
