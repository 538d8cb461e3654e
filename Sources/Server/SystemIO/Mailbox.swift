package import Primitives
public import Synchronization

/// A bounded queue from any number of threads to one. The receiver takes everything with one swap,
/// so a batch of any size costs one lock. A sender wakes the receiver only if the mailbox was
/// empty. The receiver is either a loop, which drains every mailbox of its `Wakeup` after each
/// iteration, or a worker thread, which blocks in `wait`. The hot functions are inlinable so that
/// other targets specialise them for their message.
@usableFromInline package final class Mailbox<Message: Sendable>: Sendable {
    @usableFromInline
    struct Contents {
        @usableFromInline var messages: [Message] = []
        @usableFromInline var isClosed = false

        @inlinable
        init() {}
    }

    /// How a `wait` ended.
    package enum WaitResult: Hashable, Sendable {
        /// The batch has at least one message.
        case messages
        /// No message arrived in time. The batch is empty.
        case timedOut
        /// The mailbox is closed and drained. The batch is empty.
        case closed
    }

    /// Whether more messages may arrive.
    @usableFromInline
    package enum State: Hashable, Sendable {
        case open
        case closed
    }

    @usableFromInline let contents = Mutex(Contents())
    @usableFromInline let wakeup: Wakeup
    /// How many messages may wait.
    @usableFromInline package let capacity: Int

    /// - Parameter wakeup: the receiver's wakeup, which all its mailboxes share.
    package init(capacity: Int, wakeup: Wakeup) {
        invariant(capacity > 0, "a mailbox of capacity \(capacity) takes nothing")
        self.capacity = capacity
        self.wakeup = wakeup
    }

    /// Adds a message without blocking. Returns false if the mailbox is full or closed.
    /// - Parameter reserve: space that must be left, for messages that matter more.
    @inlinable
    package func offer(_ message: Message, leaving reserve: Int = 0) -> Bool {
        let before: Int? = contents.withLock { contents in
            let count = contents.messages.count
            guard !contents.isClosed, count < capacity - reserve else { return nil }
            contents.messages.append(message)
            return count
        }
        // `before` is the number of messages that were waiting, or nil if this one was refused.
        if before == 0 { wakeup.signal() }
        return before != nil
    }

    /// Adds all of the messages in order, or returns false and adds none.
    /// - Parameter reserve: as with one message.
    @inlinable
    package func offer(contentsOf messages: [Message], leaving reserve: Int = 0) -> Bool {
        guard !messages.isEmpty else { return true }
        let before: Int? = contents.withLock { contents in
            let count = contents.messages.count
            guard !contents.isClosed, messages.count <= capacity - reserve - count else {
                return nil
            }
            contents.messages.append(contentsOf: messages)
            return count
        }
        if before == 0 { wakeup.signal() }
        return before != nil
    }

    /// Replaces the batch with the waiting messages, in order. The two arrays swap their storage,
    /// so nothing is allocated in steady state.
    @inlinable @discardableResult
    package func drain(into batch: inout [Message]) -> State {
        batch.removeAll(keepingCapacity: true)
        return contents.withLock { contents in
            swap(&contents.messages, &batch)
            return contents.isClosed ? .closed : .open
        }
    }

    /// Like `drain`, but blocks while there is nothing, at most for `timeout` (nil: for ever). For
    /// a worker thread that is the only receiver of this mailbox's `Wakeup`. Makes no system call
    /// when there are messages.
    package func wait(
        into batch: inout [Message], atMost timeout: Milliseconds? = nil
    ) -> WaitResult {
        batch.removeAll(keepingCapacity: true)
        let deadline = timeout.map { SystemClock.monotonicNow() + $0 }
        while true {
            let isClosed = contents.withLock { contents in
                swap(&contents.messages, &batch)
                return contents.isClosed
            }
            if !batch.isEmpty { return .messages }
            if isClosed { return .closed }
            guard let deadline else {
                wakeup.wait(atMost: nil)
                continue
            }
            let now = SystemClock.monotonicNow()
            if now >= deadline { return .timedOut }
            // One more than the whole milliseconds left, so as not to wake before the deadline.
            wakeup.wait(atMost: deadline.milliseconds(since: now) + Milliseconds(1))
        }
    }

    /// Refuses further messages and wakes the receiver, which can still take the waiting ones.
    package func close() {
        contents.withLock { $0.isClosed = true }
        wakeup.signal()
    }

    /// Whether `close` was called, which tells the receiver to end.
    package var isClosed: Bool { contents.withLock { $0.isClosed } }

    /// How many messages wait, for metrics.
    package var count: Int { contents.withLock { $0.messages.count } }
}
