import Primitives
import Synchronization
import Testing

@testable import SystemIO

/// A pipe carries a body from one thread to another.
struct BytePipeTests {
    private func pipe(bytesMax: Int = 4) throws -> BytePipe {
        try BytePipe(bytesMax: bytesMax, receiver: try Wakeup())
    }

    @Test func aPipeDeliversInOrderAndThenEnds() throws {
        let pipe = try pipe()
        #expect(pipe.next() == .nothing)
        #expect(pipe.send([1, 2]))
        #expect(pipe.send([3]))
        #expect(pipe.next() == .bytes([1, 2]))
        #expect(pipe.next() == .bytes([3]))
        #expect(pipe.next() == .nothing)
        #expect(pipe.finish())
        #expect(pipe.next() == .end)
        #expect(pipe.next() == .end)
    }

    /// A sender never has more than the limit and one chunk waiting, however slow the receiver is.
    @Test func aFullPipeBlocksTheSender() throws {
        let pipe = try pipe(bytesMax: 100)
        let sent = Atomic(0)
        let sender = try Thread.start(name: "sender") {
            for number in 0..<200 {
                // Safe to skip: `taken` is checked below.
                guard pipe.send([UInt8](repeating: UInt8(number), count: 30)) else { return }
                sent.add(30, ordering: .sequentiallyConsistent)
            }
            _ = pipe.finish()
        }
        var taken = 0
        while true {
            switch pipe.next() {
            case .bytes(let bytes):
                #expect(bytes.allSatisfy { $0 == UInt8(taken / 30) })
                taken += bytes.count
                // One more may just have been let in.
                #expect(sent.load(ordering: .sequentiallyConsistent) <= taken + 130 + 30)
            case .nothing: SystemClock.sleep(until: SystemClock.monotonicNow() + Milliseconds(1))
            case .end:
                sender.join()
                #expect(taken == 6_000)
                // Safe to skip: this is the only way out of the loop.
                return
            case .failed: Issue.record("the sender did not fail")
            }
        }
    }

    @Test func aSenderLearnsThatThePipeWasAbandoned() throws {
        let pipe = try pipe()
        let answer = Mutex<[Bool]>([])
        let sender = try Thread.start(name: "sender") {
            // Waits for space after the second send.
            for _ in 0..<3 {
                let isTaken = pipe.send([1, 2, 3])
                answer.withLock { $0.append(isTaken) }
            }
        }
        while answer.withLock({ $0.count }) < 2 {
            SystemClock.sleep(until: SystemClock.monotonicNow() + Milliseconds(1))
        }
        pipe.abandon()
        sender.join()
        #expect(answer.withLock { $0 } == [true, true, false])
        #expect(!pipe.finish())
    }

    @Test func aReceiverLearnsThatTheSenderFailed() throws {
        let pipe = try pipe()
        #expect(pipe.send([1]))
        pipe.fail()
        #expect(pipe.next() == .bytes([1]))
        #expect(pipe.next() == .failed)
    }
}
