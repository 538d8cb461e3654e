import CLinux
import Glibc
package import Primitives

// The event loop on which a thread waits for its sockets and timers. `EventLoop` below shows how to
// use it.

/// The events that a handler wants for its descriptor. Errors and hang-ups are always reported.
package struct Interest: OptionSet, Hashable, Sendable {
    package let rawValue: UInt32
    package init(rawValue: UInt32) { self.rawValue = rawValue }
    package static let read = Interest(rawValue: EPOLLIN.rawValue)
    package static let write = Interest(rawValue: EPOLLOUT.rawValue)
}

/// The operations that a descriptor is ready for. Readiness is level-triggered, so a handler that
/// leaves bytes unread is called again in the next iteration.
package struct Readiness: OptionSet, Hashable, Sendable {
    package let rawValue: UInt32
    package init(rawValue: UInt32) { self.rawValue = rawValue }
    /// There are bytes to receive, a connection to accept, or the end of the stream to see.
    package static let read = Readiness(rawValue: EPOLLIN.rawValue)
    /// There is space to send, or a `connect` has ended.
    package static let write = Readiness(rawValue: EPOLLOUT.rawValue)
    /// The descriptor failed, or both directions are shut down. Reported in each iteration until
    /// the handler deregisters. A read reveals the cause.
    package static let failed = Readiness(rawValue: EPOLLERR.rawValue | EPOLLHUP.rawValue)

    /// Whether any bit of `other` is set. `.failed` has two bits, and either may be set alone.
    package func intersects(_ other: Readiness) -> Bool { rawValue & other.rawValue != 0 }
}

/// Identifies one registration of a descriptor, to change or end it.
package struct Registration: Hashable {
    let descriptor: Int32
    let generation: UInt32
}

/// A thread's reactor. It waits for descriptors and timers with epoll(7), and calls their handlers.
/// Create and use it only on the thread that owns it. The owner calls `iterate` repeatedly, and
/// does its own work in between:
///
///     let loop = try EventLoop(wakeup: wakeup)
///     while !stopping {
///         loop.iterate(waitingAtMost: .seconds(1))
///         inbox.drain(into: &batch)   // after every iteration: a signal is not repeated
///         …
///     }
package final class EventLoop {
    /// Called with what the descriptor is ready for. It may register, modify and deregister any
    /// descriptor, its own included, and must not call `iterate`.
    package typealias Handler = (Readiness) -> Void

    private struct Slot {
        var generation: UInt32 = 0
        var interest: Interest = []
        var handler: Handler?
        var mayWait = false
    }

    private enum Phase {
        case between
        case inIteration
    }

    /// Enough to amortize the wait's cost. Other ready descriptors are served in the next
    /// iteration.
    private static let eventsPerIterationMax = 256
    /// The wakeup's epoll data. It can't collide, because no descriptor is -1.
    private static let wakeupData = UInt64.max

    private let epoll: Descriptor
    /// A second epoll set, with only the descriptors that must not queue behind clients (`mayWait`
    /// is false). It is polled only if the main set has filled an iteration.
    private let urgent: Descriptor
    /// Ends this loop's wait when signalled.
    package let wakeup: Wakeup
    /// By descriptor number. The kernel assigns the lowest free one, so the array stays dense.
    private var slots: [Slot] = []
    private var lastGeneration: UInt32 = 0
    private var events = [epoll_event](repeating: epoll_event(), count: eventsPerIterationMax)
    private var timers = TimerHeap()
    private var phase = Phase.between

    private let clock: LoopClock
    // Private, so that Swift sees all its uses and needs no exclusivity check for each.
    private var iterationStart: Instant
    /// The monotonic and the wall clock at the end of the last wait, shared by all of an
    /// iteration's handlers. If each were read when needed, a pause of the process between the two
    /// readings would look like a jump of the wall clock.
    package var instant: Instant { iterationStart }
    /// The monotonic clock of `instant`.
    package var now: MonotonicTime { iterationStart.monotonic }

    /// How far the wall clock of `instant` is ahead of the machine's. Only `holdfast dev` sets it.
    package var wallLead: Milliseconds {
        get { lead }
        set {
            iterationStart.wall = realWall + newValue
            lead = newValue
        }
    }
    private var lead = Milliseconds.zero
    /// The wall clock of `instant` without `wallLead`, for signatures.
    package var realWall: WallTime { iterationStart.wall + (.zero - lead) }

    /// How long one kind of work may run in an iteration while the thread's other work waits.
    /// Heartbeats to peers are late after a few hundred milliseconds.
    private static let timeSlice = Milliseconds(20)

    /// When a time slice that begins now ends.
    package var timeSliceEnd: MonotonicTime { clock.monotonicNow + Self.timeSlice }

    /// Whether the time slice with this end is used up.
    package func isOver(_ sliceEnd: MonotonicTime) -> Bool { clock.monotonicNow >= sliceEnd }

    /// The monotonic clock at this moment, which is later than `now`.
    package var exactNow: MonotonicTime { clock.monotonicNow }

    /// The time since the last wait ended.
    package var nanosecondsInIteration: UInt64 { clock.monotonicNow.nanoseconds - now.nanoseconds }

    /// The running measurement of the backlog: the events served since it began, and when it began.
    private var probe: (count: Int, sentAt: MonotonicTime)?
    private var measuredBacklog = (count: 0, wait: Milliseconds.zero)
    /// About how many ready descriptors wait for an iteration, and for how long.
    package var backlog: (count: Int, wait: Milliseconds) { measuredBacklog }

    /// The number of registered descriptors, excluding the wakeup.
    package private(set) var registrationCount = 0

    /// - Parameters:
    ///   - wakeup: created by the caller, so that other threads can have it before this one starts.
    ///   - clock: for timers and waits.
    package init(wakeup: Wakeup, clock: LoopClock = .system) throws(SystemError) {
        epoll = Descriptor(
            owning: try checked("epoll_create1") { epoll_create1(Int32(EPOLL_CLOEXEC)) })
        urgent = Descriptor(
            owning: try checked("epoll_create1") { epoll_create1(Int32(EPOLL_CLOEXEC)) })
        self.wakeup = wakeup
        self.clock = clock
        iterationStart = clock.now
        // Edge-triggered, so the eventfd needn't be read. Each write is a new edge.
        try control(
            EPOLL_CTL_ADD, wakeup.descriptor.rawValue,
            events: EPOLLIN.rawValue | EPOLLET.rawValue, data: Self.wakeupData, mayWait: true)
    }

    /// Calls `handler` in each iteration in which the descriptor is ready for something of
    /// `interest`, until `deregister`, which must come before the descriptor is closed. The loop
    /// keeps the handler, so it must capture the descriptor's owner weakly or unowned. Throws when
    /// the kernel's limit of watches is reached.
    /// - Parameter mayWait: true for clients' connections. Other descriptors don't queue behind
    ///   thousands of these, because a purchase needs several messages from peers and the provider.
    package func register(
        _ descriptor: borrowing Descriptor, for interest: Interest, mayWait: Bool = false,
        _ handler: @escaping Handler
    ) throws(SystemError) -> Registration {
        let number = descriptor.rawValue
        while slots.count <= Int(number) { slots.append(Slot()) }
        invariant(
            slots[Int(number)].handler == nil,
            "descriptor \(number) is still registered: it was closed before deregister")
        lastGeneration &+= 1
        let registration = Registration(descriptor: number, generation: lastGeneration)
        try control(
            EPOLL_CTL_ADD, number, events: interest.rawValue, data: Self.data(registration),
            mayWait: mayWait)
        slots[Int(number)] = Slot(
            generation: lastGeneration, interest: interest, handler: handler, mayWait: mayWait)
        registrationCount += 1
        return registration
    }

    /// Changes the events that the handler gets. Makes no system call if nothing changes.
    package func modify(_ registration: Registration, for interest: Interest) {
        let index = liveIndex(of: registration)
        guard slots[index].interest != interest else { return }
        slots[index].interest = interest
        mustControl(
            EPOLL_CTL_MOD, registration.descriptor, events: interest.rawValue,
            data: Self.data(registration))
    }

    /// Removes the handler. It is not called again, not even for an event already received.
    package func deregister(_ registration: Registration) {
        let index = liveIndex(of: registration)
        mustControl(EPOLL_CTL_DEL, registration.descriptor, events: 0, data: 0)
        slots[index] = Slot()
        registrationCount -= 1
    }

    /// Runs `action` once, in the first iteration at `delay` or more after `now`.
    @discardableResult
    package func schedule(
        after delay: Milliseconds, _ action: @escaping () -> Void
    ) -> TimerID {
        invariant(delay >= .zero, "a timer \(delay.rawValue) ms ago")
        return timers.insert(at: now + delay, action)
    }

    /// Cancels a timer. Does nothing if it has already fired.
    package func cancel(_ timer: TimerID) {
        timers.remove(timer)
    }

    /// Waits once, until a descriptor is ready, a timer is due, the wakeup is signalled or
    /// `timeout` has passed. Calls the handlers of all ready descriptors, then the actions of all
    /// due timers, and returns. It may return early, with nothing done. At most 256 descriptors
    /// that may wait are served in an iteration. In the next iteration, the kernel reports the
    /// others first.
    package func iterate(waitingAtMost timeout: Milliseconds) {
        invariant(phase == .between, "iterate was called from a handler")
        phase = .inIteration
        defer { phase = .between }
        let count = wait(atMost: timeout)
        serve(count)
        probeBacklog(afterServing: count)
        // If the wait has returned as many events as fit, more are waiting. Serve the urgent
        // descriptors too, so that they don't wait behind clients.
        if count == Self.eventsPerIterationMax {
            serve(Int(max(0, epoll_wait(urgent.rawValue, &events, Int32(events.count), 0))))
        }
        // Timers that these actions schedule wait for the next iteration, even with no delay.
        let limit = timers.nextSequence
        while let action = timers.popDue(at: now, before: limit) { action() }
    }

    private func serve(_ count: Int) {
        for index in 0..<count {
            let event = events[index]
            // The wakeup has no handler. It only ends a running measurement of the backlog.
            if event.data.u64 == Self.wakeupData {
                if let probe = probe.take() {
                    measuredBacklog = (probe.count + index, now.milliseconds(since: probe.sentAt))
                }
                continue
            }
            let slot = slots[Int(truncatingIfNeeded: event.data.u64 & 0xFFFF_FFFF)]
            // An earlier handler of this iteration may have closed the descriptor, and its number
            // may already belong to another. In that case, the generations differ.
            guard slot.generation == UInt32(truncatingIfNeeded: event.data.u64 >> 32),
                let handler = slot.handler
            else { continue }
            handler(Readiness(rawValue: event.events))
        }
    }

    /// Measures the backlog while iterations are full, by making the wakeup ready and seeing when
    /// it is served. The kernel reports descriptors in the order in which they became ready, so the
    /// wakeup waits for as long as a request that arrives at the same time.
    private func probeBacklog(afterServing count: Int) {
        guard count == Self.eventsPerIterationMax else {
            // The iteration wasn't full, so there is no backlog.
            probe = nil
            measuredBacklog = (0, .zero)
            return
        }
        probe?.count += count
        guard probe == nil else { return }
        probe = (0, now)
        wakeup.makeReady()
    }

    /// Iterates until the condition holds, which is checked after each iteration.
    package func run(until isDone: () -> Bool) {
        repeat { iterate(waitingAtMost: .seconds(3_600)) } while !isDone()
    }

    /// Calls epoll_wait(2) once, and returns the number of events.
    private func wait(atMost timeout: Milliseconds) -> Int {
        var limit = timeout
        if let earliest = timers.earliest {
            // Rounded up, because waking before the deadline would waste an iteration.
            let time = clock.monotonicNow
            let left =
                time < earliest ? earliest.milliseconds(since: time) + Milliseconds(1) : .zero
            limit = min(limit, left)
        }
        if limit > .zero, wakeup.prepareToSleep() == .signalled { limit = .zero }
        let span = clock.wait(atMost: limit)
        let result = epoll_wait(
            epoll.rawValue, &events, Int32(events.count), Int32(clamping: span.rawValue))
        let code = errno
        wakeup.finishSleep()
        iterationStart = clock.now
        iterationStart.wall = iterationStart.wall + lead
        guard result >= 0 else {
            invariant(code == EINTR, "epoll_wait failed: errno \(code)")
            return 0
        }
        return Int(result)
    }

    private func liveIndex(of registration: Registration) -> Int {
        let index = Int(registration.descriptor)
        invariant(
            slots[index].handler != nil && slots[index].generation == registration.generation,
            "descriptor \(index), generation \(registration.generation), is not registered")
        return index
    }

    private static func data(_ registration: Registration) -> UInt64 {
        UInt64(registration.generation) << 32 | UInt64(registration.descriptor)
    }

    private func control(
        _ operation: Int32, _ descriptor: Int32, events: UInt32, data: UInt64, mayWait: Bool
    ) throws(SystemError) {
        var event = epoll_event(events: events, data: epoll_data_t(u64: data))
        try checked("epoll_ctl") { epoll_ctl(epoll.rawValue, operation, descriptor, &event) }
        if mayWait { return }
        try checked("epoll_ctl") { epoll_ctl(urgent.rawValue, operation, descriptor, &event) }
    }

    /// For changes to a registration, which fail only if the program has a bug.
    private func mustControl(
        _ operation: Int32, _ descriptor: Int32, events: UInt32, data: UInt64
    ) {
        do {
            try control(
                operation, descriptor, events: events, data: data,
                mayWait: slots[Int(descriptor)].mayWait)
        } catch {
            invariantFailure("descriptor \(descriptor): \(error)")
        }
    }
}
