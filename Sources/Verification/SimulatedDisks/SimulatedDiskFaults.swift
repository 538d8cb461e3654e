package import Primitives

// The faults of a simulated disk: failing operations, a full disk, power loss and corruption.

/// The Linux `errno(3)` values that a simulated disk returns.
enum Errno {
    static let noEntry: Int32 = 2
    static let inputOutput: Int32 = 5
    static let exists: Int32 = 17
    static let noSpace: Int32 = 28
}

/// The planned faults of a simulated disk. Operations that change or sync something are counted
/// from 1.
package struct SimulatedFaults: Sendable {
    /// Makes one operation fail with an error number, without any effect.
    package struct Failure: Sendable {
        package var operation: Int
        package var errno: Int32
        package init(operation: Int, errno: Int32) {
            self.operation = operation
            self.errno = errno
        }
    }

    /// The limit on the total size of all files. A write beyond it is cut short with ENOSPC.
    package var capacityBytes: Int?
    package var failures: [Failure] = []
    /// The next sync of a file fails with this error number. Its data stays readable, but is never
    /// written.
    package var nextSyncFails: Int32?
    /// The power fails during this operation, which may take full, partial or no effect. All later
    /// operations fail.
    package var losesPowerAt: Int?
    /// Any read of this byte of a file fails.
    package var unreadable: (path: String, offset: Int)?
    package private(set) var operations = 0

    package init() {}

    /// Whether the power has failed. For the operation during which it fails, see `losesPowerNow`.
    package var isPowerLost: Bool { losesPowerAt.map { operations > $0 } ?? false }
    package var losesPowerNow: Bool { operations == losesPowerAt }

    /// Counts an operation, and fails it if the plan says so.
    mutating func step(_ operation: String, _ path: String) throws(DiskError) {
        operations += 1
        if isPowerLost {
            throw DiskError(operation: operation, path: path, errno: Errno.inputOutput)
        }
        for failure in failures where failure.operation == operations {
            throw DiskError(operation: operation, path: path, errno: failure.errno)
        }
    }

    /// Fails one sync of a file, if the plan says so.
    mutating func stepSync(_ path: String) throws(DiskError) {
        try step("sync", path)
        if let errno = nextSyncFails.take() {
            throw DiskError(operation: "sync", path: path, errno: errno)
        }
    }

    /// Ends an operation during which the power may have failed.
    func finish(_ operation: String, _ path: String) throws(DiskError) {
        if losesPowerNow {
            throw DiskError(operation: operation, path: path, errno: Errno.inputOutput)
        }
    }

    /// How many of `growth` bytes fit on the disk.
    func space(for growth: Int, used: Int) -> Int {
        guard let capacityBytes else { return growth }
        return max(0, min(growth, capacityBytes - used))
    }
}

/// The effect of a power loss on unsynced sectors.
package enum SectorLoss: Sendable {
    /// Each sector has either its old or its new contents.
    case oldOrNew
    /// A sector may also be torn, with noise in place of the bytes that were being written.
    case oldNewOrNoise
}

/// Decides which unsynced sectors and names survive one crash.
struct SimulatedCrash {
    enum SectorOutcome {
        case kept
        case lost
        case noise
    }

    private var random: PRNG
    private let keptEighths: UInt64
    private let loss: SectorLoss

    /// Draws the share of changes that survive, in eighths, so that some crashes lose everything
    /// and some nothing.
    init(random: inout PRNG, loss: SectorLoss) {
        let shares: [UInt64] = [0, 1, 4, 7, 8]
        keptEighths = shares[random.next(in: 0...shares.count - 1)]
        self.loss = loss
        self.random = PRNG(seed: random.next())
    }

    mutating func keeps() -> Bool { random.next(below: 8) < keptEighths }

    mutating func outcome() -> SectorOutcome {
        if keeps() { return .kept }
        return loss == .oldNewOrNoise && random.next(below: 4) == 0 ? .noise : .lost
    }

    mutating func noise() -> UInt8 { UInt8(truncatingIfNeeded: random.next()) }
}

extension SimulatedDisk {
    /// Simulates a power cycle. A random part of the unsynced data survives, in any order. Clears
    /// the planned faults.
    package mutating func crash(random: inout PRNG, loss: SectorLoss = .oldOrNew) {
        var crash = SimulatedCrash(random: &random, loss: loss)
        for number in files.indices { files[number]?.crash(&crash) }
        names.crash(&crash)
        let named = names.files.values.sorted()
        for number in files.indices where !named.contains(number) { files[number] = nil }
        faults = SimulatedFaults()
    }

    /// Simulates bit rot by flipping one bit, both on the medium and in what reads return.
    package mutating func flip(bit: Int, of path: String) {
        guard let number = names.files[path] else { invariantFailure("no file \(path)") }
        files[number]?.flip(bit: bit)
    }

    /// Simulates a file that has lost its end.
    package mutating func truncate(_ path: String, to count: Int) {
        guard let number = names.files[path] else { invariantFailure("no file \(path)") }
        files[number]?.truncate(to: count)
    }

    /// Simulates a misdirected write, which changes both the medium and what reads return.
    package mutating func misdirect(_ bytes: [UInt8], to path: String, at offset: Int) {
        guard let number = names.files[path] else { invariantFailure("no file \(path)") }
        files[number]?.misdirect(bytes, at: offset)
    }

    /// Bytes in all files that have a name.
    package var usedBytes: Int {
        names.files.values.reduce(0) { $0 + (files[$1]?.content.count ?? 0) }
    }

    /// Bytes that may still be written.
    package var freeBytes: Int { faults.capacityBytes.map { max(0, $0 - usedBytes) } ?? .max }

    /// A file's bytes, or nil if it doesn't exist.
    package func contents(of path: String) -> [UInt8]? {
        names.files[path].flatMap { files[$0]?.content }
    }
}
