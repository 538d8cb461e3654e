import CLinux
import Glibc
import Primitives
import Synchronization

/// A thread of the operating system. Start threads from a nonisolated function, because a closure
/// written in `main.swift` is inferred `@MainActor` and dies on another thread.
package final class Thread: Sendable {
    /// How the scheduler should treat a thread.
    package enum Priority: Int32, Sendable {
        case normal = 0
        /// Work that may wait (nice 10), such as writing behind.
        case low = 10
    }

    /// The new thread's arguments, passed through pthread_create(3) as a pointer.
    private final class Start: Sendable {
        let name: String
        let priority: Priority
        let body: @Sendable () -> Void
        init(name: String, priority: Priority, body: @escaping @Sendable () -> Void) {
            self.name = name
            self.priority = priority
            self.body = body
        }
    }

    private let id: pthread_t
    private let isJoined = Mutex(false)

    private init(id: pthread_t) { self.id = id }

    /// Starts a thread that runs `body` and ends. `name` has at most 15 bytes (the kernel's limit)
    /// and is what `top -H` shows. Throws when the system has no space for another thread.
    package static func start(
        name: String, priority: Priority = .normal, stackBytes: Int = 4 << 20,
        _ body: @escaping @Sendable () -> Void
    ) throws(SystemError) -> Thread {
        invariant(name.utf8.count <= 15, "thread name \(name) is longer than 15 bytes")
        var attributes = pthread_attr_t()
        pthread_attr_init(&attributes)
        defer { pthread_attr_destroy(&attributes) }
        let sized = pthread_attr_setstacksize(&attributes, stackBytes)
        invariant(sized == 0, "thread \(name): a stack of \(stackBytes) bytes is refused")
        let start = Unmanaged.passRetained(Start(name: name, priority: priority, body: body))
        var id = pthread_t()
        let code = pthread_create(&id, &attributes, enter, start.toOpaque())
        guard code == 0 else {
            start.release()
            throw systemError("pthread_create \(name)", code)
        }
        return Thread(id: id)
    }

    /// Names the calling thread, as `start` does. The main thread has the program's name, but after
    /// `restartProcess` that is `exe`.
    package static func nameCurrent(_ name: String) {
        pthread_setname_np(pthread_self(), name)
    }

    /// Waits for the thread to end. Call it once, from another thread.
    package func join() {
        isJoined.withLock { isJoined in
            invariant(!isJoined, "a thread is joined once")
            isJoined = true
        }
        let code = pthread_join(id, nil)
        invariant(code == 0, "pthread_join failed: errno \(code)")
    }

    deinit {
        // The thread will never be joined, so its stack is freed when it ends.
        if !isJoined.withLock({ $0 }) { pthread_detach(id) }
    }

    private static let enter:
        @convention(c) (UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? = {
            argument in
            guard let argument else { invariantFailure("a thread started without its body") }
            let start = Unmanaged<Start>.fromOpaque(argument).takeRetainedValue()
            Thread.nameCurrent(start.name)
            if start.priority != .normal {
                // On Linux a priority belongs to a thread, by its kernel id (setpriority(2), "C
                // library/kernel differences"). 0 is PRIO_PROCESS. The system may refuse it.
                _ = setpriority(0, id_t(gettid()), start.priority.rawValue)
            }
            start.body()
            return nil
        }
}

/// Moves a non-`Sendable` value from the thread that created it to the one that will own it.
///
/// Proof: the value is put in before the receiving thread can see this object, and
/// is taken out only once, by the caller that wins the mutex. Nothing else can reach it.
package final class HandOver<Value>: @unchecked Sendable {
    private let hasValue: Mutex<Bool> = Mutex(true)
    private var value: Value?

    package init(_ value: sending Value) { self.value = value }

    /// Returns the value the first time, and nil afterwards.
    package func take() -> sending Value? {
        let isFirst = hasValue.withLock { isFull in
            defer { isFull = false }
            return isFull
        }
        guard isFirst else { return nil }
        let taken = value
        value = nil
        return taken
    }
}
