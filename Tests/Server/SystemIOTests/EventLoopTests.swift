import Glibc
import Primitives
import Synchronization
import SystemIO
import Testing

@Suite struct EventLoopTests {
    @Test func aHandlerIsCalledEachIterationUntilTheBytesAreRead() throws {
        let loop = try makeLoop()
        let pair = try DescriptorPair()
        var calls: [Readiness] = []
        let registration = try loop.register(pair.near, for: .read) { calls.append($0) }
        pair.sendByte()
        loop.iterate(waitingAtMost: .seconds(10))
        loop.iterate(waitingAtMost: .seconds(10))
        #expect(calls == [.read, .read])
        #expect(pair.receiveAll() == 1)
        loop.iterate(waitingAtMost: .zero)
        #expect(calls.count == 2)
        loop.deregister(registration)
    }

    @Test func interestDecidesWhatIsReported() throws {
        let loop = try makeLoop()
        let pair = try DescriptorPair()
        var calls: [Readiness] = []
        let registration = try loop.register(pair.near, for: .read) { calls.append($0) }
        pair.sendByte()
        loop.modify(registration, for: .write)
        loop.iterate(waitingAtMost: .seconds(10))
        loop.modify(registration, for: [.read, .write])
        loop.iterate(waitingAtMost: .seconds(10))
        loop.modify(registration, for: [])
        loop.iterate(waitingAtMost: .zero)
        #expect(calls == [.write, [.read, .write]])
        loop.deregister(registration)
    }

    @Test func aHangUpIsReportedWithoutInterest() throws {
        let loop = try makeLoop()
        let pair = try DescriptorPair()
        var calls: [Readiness] = []
        let registration = try loop.register(pair.near, for: []) { calls.append($0) }
        #expect(shutdown(pair.far.rawValue, Int32(SHUT_RDWR)) == 0)
        loop.iterate(waitingAtMost: .seconds(10))
        #expect(calls.count == 1)
        #expect(calls.allSatisfy { $0.intersects(.failed) })
        loop.deregister(registration)
    }

    @Test func nothingIsCalledAfterDeregister() throws {
        let loop = try makeLoop()
        let pair = try DescriptorPair()
        let registration = try loop.register(pair.near, for: .read) { _ in
            Issue.record("called after deregister")
        }
        #expect(loop.registrationCount == 1)
        pair.sendByte()
        loop.deregister(registration)
        loop.iterate(waitingAtMost: .zero)
        #expect(loop.registrationCount == 0)
    }

    @Test func aPendingEventIsDroppedIfAnotherHandlerDeregistersIt() throws {
        let loop = try makeLoop()
        let pairs = (try DescriptorPair(), try DescriptorPair())
        var registrations: [Registration] = []
        var calls = 0
        // The handler that is called first deregisters both.
        func handle(_ readiness: Readiness) {
            calls += 1
            for registration in registrations { loop.deregister(registration) }
            registrations = []
        }
        registrations.append(try loop.register(pairs.0.near, for: .read, handle))
        registrations.append(try loop.register(pairs.1.near, for: .read, handle))
        pairs.0.sendByte()
        pairs.1.sendByte()
        loop.iterate(waitingAtMost: .seconds(10))
        loop.iterate(waitingAtMost: .zero)
        #expect(calls == 1)
    }

    /// Two descriptors are ready in one iteration. The handler called first closes the other, whose
    /// number goes at once to a new descriptor that is not ready; dup2(2) makes the reuse certain.
    @Test func anEventForTheFormerOwnerOfADescriptorNumberIsDropped() throws {
        let loop = try makeLoop()
        let pairs = (try DescriptorPair(), try DescriptorPair())
        let quiet = try DescriptorPair()
        var registrations: [Int32: Registration] = [:]
        var called: [Int32] = []
        var staleCalls = 0
        func replace(_ number: Int32) {
            guard let old = registrations[number] else {
                Issue.record("the descriptor is not registered")
                return
            }
            loop.deregister(old)
            #expect(dup2(quiet.near.rawValue, number) == number)
            let reused = Descriptor(owning: number)
            do {
                registrations[number] = try loop.register(reused, for: .read) { _ in
                    staleCalls += 1
                }
            } catch { Issue.record(error) }
            #expect(reused.release() == number)
        }
        let numbers = [pairs.0.near.rawValue, pairs.1.near.rawValue]
        registrations[numbers[0]] = try loop.register(pairs.0.near, for: .read) { _ in
            called.append(numbers[0])
            pairs.0.receiveAll()
            replace(numbers[1])
        }
        registrations[numbers[1]] = try loop.register(pairs.1.near, for: .read) { _ in
            called.append(numbers[1])
            pairs.1.receiveAll()
            replace(numbers[0])
        }
        pairs.0.sendByte()
        pairs.1.sendByte()
        loop.iterate(waitingAtMost: .seconds(10))
        #expect(called.count == 1)
        #expect(staleCalls == 0)
        quiet.sendByte()
        loop.iterate(waitingAtMost: .zero)
        #expect(staleCalls == 1)
    }

    @Test func everyReadyDescriptorIsServedWhenThereAreMoreThanOneWaitReturns() throws {
        let loop = try makeLoop()
        var calls: [Int: Int] = [:]
        let pairs = try (0..<300).map { _ in try DescriptorPair() }
        for (index, pair) in pairs.enumerated() {
            pair.sendByte()
            _ = try loop.register(pair.near, for: .read, mayWait: true) { _ in
                calls[index, default: 0] += 1
            }
        }
        withExtendedLifetime(pairs) {
            loop.iterate(waitingAtMost: .zero)
            #expect(calls.count == 256)
            loop.iterate(waitingAtMost: .zero)
            #expect(calls.count == 300)
        }
    }

    @Test func peerIsServedInEveryIterationHoweverManyClientsWait() throws {
        let loop = try makeLoop()
        let pairs = try (0..<300).map { _ in try DescriptorPair() }
        var served: [Int] = []
        for (index, pair) in pairs.enumerated() {
            pair.sendByte()
            _ = try loop.register(pair.near, for: .read, mayWait: index < 299) { _ in
                served.append(index)
            }
        }
        withExtendedLifetime(pairs) { loop.iterate(waitingAtMost: .zero) }
        #expect(served == Array(0..<256) + [299])
    }

    @Test func backlogTellsHowLongReadyDescriptorsWait() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        let pairs = try (0..<300).map { _ in try DescriptorPair() }
        for pair in pairs {
            pair.sendByte()
            _ = try loop.register(pair.near, for: .read, mayWait: true) { _ in }
        }
        for _ in 0..<3 {
            loop.iterate(waitingAtMost: .zero)
            clock.advance(by: Milliseconds(20))
        }
        #expect(loop.backlog == (300, Milliseconds(40)))
        for pair in pairs { _ = pair.receiveAll() }
        withExtendedLifetime(pairs) { loop.iterate(waitingAtMost: .zero) }
        #expect(loop.backlog == (0, .zero))
    }

    @Test func anIterationLastsUntilItsTimeoutWhenNothingHappens() throws {
        let loop = try makeLoop()
        let start = SystemClock.monotonicNow()
        loop.iterate(waitingAtMost: Milliseconds(20))
        #expect(SystemClock.monotonicNow().milliseconds(since: start) >= Milliseconds(19))
    }

    /// This holds for both clocks, so that a slow handler never sees one ahead of the other.
    @Test func timeStandsStillDuringAnIterationAndAdvancesBetweenIterations() throws {
        let clock = ManualClock()
        let loop = try makeLoop(.manual(clock))
        let start = loop.instant
        var seen: [Instant] = []
        loop.schedule(after: .zero) {
            clock.advance(by: Milliseconds(511))
            seen.append(loop.instant)
        }
        loop.schedule(after: .zero) { seen.append(loop.instant) }
        loop.iterate(waitingAtMost: .zero)
        #expect(seen == [start, start])
        loop.iterate(waitingAtMost: .zero)
        #expect(loop.instant == start + Milliseconds(511))
        #expect(loop.now == loop.instant.monotonic)
    }

    @Test func aSignalFromAnotherThreadEndsAWait() throws {
        let wakeup = try Wakeup()
        let loop = try EventLoop(wakeup: wakeup)
        let thread = try Thread.start(name: "signaller") { wakeup.signal() }
        let start = SystemClock.monotonicNow()
        loop.iterate(waitingAtMost: .seconds(60))
        thread.join()
        #expect(loop.now < start + .seconds(60))
    }

    @Test func runIteratesUntilTheConditionHolds() throws {
        let loop = try makeLoop()
        var ticks = 0
        func tick() {
            ticks += 1
            loop.schedule(after: Milliseconds(1), tick)
        }
        tick()
        loop.run(until: { ticks >= 5 })
        #expect(ticks == 5)
    }

    @Test func anInterruptedWaitIsAnEmptyIteration() throws {
        let id = Mutex<pthread_t?>(nil)
        let isDone = Atomic(false)
        let iterations = Atomic(0)
        let before = interruptions.load(ordering: .relaxed)
        let thread = try Thread.start(name: "interrupted") {
            let own = acceptInterruptions()
            id.withLock { $0 = own }
            do {
                let loop = try makeLoop()
                loop.iterate(waitingAtMost: .seconds(60))
                iterations.add(1, ordering: .relaxed)
            } catch { Issue.record(error) }
            isDone.store(true, ordering: .releasing)
        }
        while id.withLock({ $0 }) == nil { sched_yield() }
        if let id = id.withLock({ $0 }) {
            interrupt(id, until: { isDone.load(ordering: .acquiring) })
        }
        thread.join()
        #expect(iterations.load(ordering: .relaxed) == 1)
        #expect(interruptions.load(ordering: .relaxed) > before)
    }

    @Test func aDescriptorClosedBeforeDeregisterEndsTheProcess() async {
        await #expect(processExitsWith: .failure) {
            let loop = try makeLoop()
            let pair = try DescriptorPair()
            let number = pair.near.rawValue
            _ = try loop.register(pair.near, for: .read) { _ in }
            let other = try DescriptorPair()
            dup2(other.near.rawValue, number)
            _ = try loop.register(pair.near, for: .read) { _ in }
        }
    }

    @Test func anIterationInsideAnIterationEndsTheProcess() async {
        await #expect(processExitsWith: .failure) {
            let loop = try makeLoop()
            loop.schedule(after: .zero) { loop.iterate(waitingAtMost: .zero) }
            loop.iterate(waitingAtMost: .zero)
        }
    }
}
