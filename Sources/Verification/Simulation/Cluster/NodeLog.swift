import NodeCore
import Primitives
package import Raft
package import SimulatedDisks
import WriteAheadLog

/// A node's log: the real `WriteAheadLog` on a simulated disk, plus a model of everything that was
/// reported as synced. Each reopened log is compared with the model.
package struct NodeLog {
    /// How a process ends.
    package enum Ending: Hashable, Sendable {
        /// `kill -9`. Written data survives in the page cache.
        case killed
        /// Each unsynced sector is lost, kept or garbled.
        case powerLost
    }

    typealias Place = (path: String, offset: Int)

    /// Everything that a sync has reported, and that must therefore be on the disk.
    package private(set) var durable = RaftDisk()
    /// The disk, which outlives the process.
    package let disk = SharedDisk()
    private let identity: NodeIdentity
    private let options: WALOptions
    /// Nil while the process is down.
    private var log: WriteAheadLog<SharedDisk>?
    /// The writes that a full disk has refused: how many of `pending` the log had taken, and its
    /// size before them.
    private(set) var refused: (count: Int, bytesBefore: Int)?
    /// The log's size before its last batch of writes. Each batch proves that the earlier ones were
    /// synced, so the log reports damage in this prefix as an error. Damage in the last batch looks
    /// like an unfinished write, and is silently cut off.
    private var knownSyncedBytes = 0
    /// Whether the end of the log was damaged, so that a start may find less than was synced.
    private(set) var isTorn = false
    private static let directory = "wal"

    /// Makes the log's directory and an empty log in it.
    init(_ node: NodeID, _ options: WALOptions, _ incarnation: Incarnation = .zero) {
        identity = NodeIdentity(
            cluster: NodeFrames.cluster, group: .first, node: node,
            // The node's number is in the low 32 bits, and its incarnation in the high ones.
            incarnation: Incarnation(UInt64(node.rawValue) + (incarnation.rawValue << 32)))
        self.options = options
        var disk = disk
        do {
            try WriteAheadLog.create(
                disk: &disk, directory: Self.directory, identity: identity)
        } catch {
            invariantFailure("no log on a sound disk: \(error)")
        }
    }

    /// Writes that were requested but not yet synced, in order.
    package var pending: [LogWrite] { durable.pending }

    mutating func enqueue(_ write: LogWrite) { durable.enqueue(write) }

    /// Writes the oldest `count` writes and syncs them.
    /// - Returns: nil if nothing is pending, or the disk is full.
    mutating func sync(_ count: Int) throws(WALError) -> DurabilityReport? {
        // After a full disk, the log still has the refused writes. They are synced again, but not
        // appended again.
        let before = refused?.bytesBefore ?? log?.bytes ?? 0
        let taken = pending.prefix(max(count, refused?.count ?? 0))
        guard !taken.isEmpty else { return nil }
        for write in taken.dropFirst(refused?.count ?? 0) { log?.append(write) }
        let report: DurabilityReport?
        do throws(WALError) {
            report = try log?.sync()
        } catch {
            if case .refused = error {
                refused = (taken.count, before)
                return nil
            }
            // A failed log accepts no more calls.
            log = nil
            throw error
        }
        refused = nil
        let modelled = durable.sync(taken.count)
        invariant(report == modelled, "synced \(report as Any), expected \(modelled as Any)")
        knownSyncedBytes = before
        return report
    }

    /// Does the log's background work: it appends a mark which proves that the last batch was
    /// synced, and prepares its next segment file.
    mutating func useIdleTime() throws(WALError) {
        guard pending.isEmpty, let before = log?.bytes else { return }
        do throws(WALError) {
            try log?.appendIdleMark()
        } catch {
            guard case .refused = error else { throw error }
            return
        }
        // A refusal doesn't harm the log, unless the whole machine has lost power.
        if case .refused(let error)? = try log?.prepareSpare(), isPowerLost { throw .disk(error) }
        if let after = log?.bytes, after > before { knownSyncedBytes = before }
    }

    /// Reads entries from the disk.
    mutating func read(_ fetch: LogFetch) throws(WALError) -> [Entry] {
        try log?.read(from: fetch.from, bytesMax: fetch.bytesMax) ?? []
    }

    mutating func read(from index: LogIndex) throws(WALError) -> [Entry] {
        try log?.read(from: index, bytesMax: .max) ?? []
    }

    /// Compacts the log, which removes unneeded entries from its front.
    /// - Returns: the log's new base, if it changed.
    mutating func compact(_ cut: LogCompaction, bytesMax: Int) throws(WALError) -> LogPosition? {
        guard let (base, bytes) = log.map({ ($0.base, $0.bytes) }) else { return nil }
        try log?.compact(targetIndex: cut.targetIndex, safeIndex: cut.safeIndex, bytesMax: bytesMax)
        guard let log, log.base != base else { return nil }
        knownSyncedBytes = max(0, knownSyncedBytes - (bytes - log.bytes))
        return log.base
    }

    /// Where the log continues if a snapshot replaces its entries. Nil if the log already has
    /// everything in the snapshot.
    mutating func beginning(
        after snapshot: LogPosition, committed: LogIndex
    ) throws(WALError) -> LogBeginning? {
        _ = try open(committed: committed)
        defer { log = nil }
        return log?.beginning(after: snapshot)
    }

    /// Replaces this log with an empty one. `history` has the entries up to its base.
    mutating func replace(by beginning: LogBeginning, _ history: [Entry]) throws(WALError) {
        var medium = disk
        try WriteAheadLog.replace(
            disk: &medium, directory: Self.directory, identity: identity, by: beginning)
        durable.replaceEntries(by: history)
    }

    // MARK: ends and starts

    /// Whether the power failed during one of its operations.
    var isPowerLost: Bool {
        let faults = disk.medium.disk.faults
        return faults.isPowerLost || faults.losesPowerNow
    }

    /// Ends the process, with the log's thread at any point in its work.
    mutating func end(_ ending: Ending, _ random: inout PRNG) {
        // Usually begins to sync some pending writes, and cuts that short within four disk
        // operations.
        if !pending.isEmpty, random.next(below: 4) > 0 {
            let taken = pending.prefix(random.next(in: 1...pending.count))
            for write in taken.dropFirst(refused?.count ?? 0) { log?.append(write) }
            disk.medium.disk.faults.losesPowerAt =
                disk.medium.disk.operations + random.next(in: 1...4)
            _ = try? log?.sync()
        }
        log = nil
        refused = nil
        knownSyncedBytes = 0
        let capacityBytes = disk.medium.disk.faults.capacityBytes
        switch ending {
        case .killed: disk.medium.disk.faults = SimulatedFaults()
        case .powerLost: disk.medium.disk.crash(random: &random, loss: .oldNewOrNoise)
        }
        disk.medium.disk.faults.capacityBytes = capacityBytes
    }

    /// Opens the log as a start does, and compares its contents with what was promised.
    mutating func open(
        committed: LogIndex
    ) throws(WALError) -> (restored: RestoredLog, promise: Promise) {
        var medium = disk
        let (log, restored) = try WriteAheadLog.open(
            disk: &medium, directory: Self.directory, identity: identity, options: options,
            committed: committed)
        self.log = log
        if isTorn { durable.forget(beyond: restored) }
        isTorn = false
        return (restored, durable.adopt(restored) ? .kept : .broken)
    }

    /// Whether a reopened log holds all that was synced, and nothing that was never written.
    enum Promise {
        case kept
        case broken
    }

    // MARK: corruption

    /// Flips a bit in the prefix that is known to be synced.
    /// - Returns: whether there was any such byte.
    mutating func rot(_ random: inout PRNG) -> Bool {
        guard let position = randomSyncedByte(&random) else { return false }
        disk.medium.disk.flip(bit: position.offset * 8 + random.next(in: 0...7), of: position.path)
        return true
    }

    /// Simulates a misdirected write: copies a random sector of a file over one in the prefix that
    /// is known to be synced. Returns false if that changes nothing.
    mutating func misdirect(_ random: inout PRNG) -> Bool {
        guard let position = randomSyncedByte(&random),
            let bytes = disk.medium.disk.contents(of: position.path)
        else { return false }
        let sectorBytes = SimulatedDisk.sectorBytes
        let target = position.offset / sectorBytes * sectorBytes
        let source = random.next(in: 0...(bytes.count - 1)) / sectorBytes * sectorBytes
        let written = bytes[source..<min(source + sectorBytes, bytes.count)]
        let end = min(position.syncedEnd, target + written.count)
        let landed = Array(written.prefix(end - target))
        guard Array(bytes[target..<target + landed.count]) != landed else { return false }
        disk.medium.disk.misdirect(landed, to: position.path, at: target)
        return true
    }

    /// Damages a closed log's file from `depth` bytes before its end: a suffix, a block or a bit.
    /// Zeros begin inside a record, because a start can't notice them otherwise. One copy of the
    /// term and vote may be hit, too.
    mutating func damage(from depth: Int, before end: Place, _ random: inout PRNG) {
        guard let bytes = disk.medium.disk.contents(of: end.path) else { return }
        let start = max(SimulatedDisk.sectorBytes, min(end.offset, bytes.count) - depth) / 8 * 8
        guard start < bytes.count else { return }
        func overwrite(_ path: String, at offset: Int, count: Int) {
            let noise = (0..<count).map { _ in UInt8(random.next(in: 1...255)) }
            disk.medium.disk.misdirect(noise, to: path, at: offset)
        }
        switch random.next(below: 12) {
        case 0: overwrite(end.path, at: start / 4_096 * 4_096, count: 4_096)
        case 1: disk.medium.disk.flip(bit: start * 8 + random.next(in: 0...7), of: end.path)
        case 2...4: overwrite(end.path, at: start, count: end.offset - start)
        case 5...9: disk.medium.disk.truncate(end.path, to: start)
        default:
            let word = stride(from: start, to: bytes.count, by: 8).first { bytes[$0] != 0 }
            zero(end.path, from: (word ?? bytes.count) + 1)
        }
        let copies = sideFiles.filter { !$0.hasSuffix("spare") }
        if copies.count == 2, random.next(below: 3) == 0 {
            overwrite(copies.pick(&random), at: 0, count: 64)
        }
        isTorn = true
    }

    /// Replaces the rest of a closed log's file with zeros.
    private func zero(_ path: String, from offset: Int) {
        let count = (disk.medium.disk.contents(of: path)?.count ?? 0) - offset
        guard count > 0 else { return }
        disk.medium.disk.misdirect(Array(repeating: 0, count: count), to: path, at: offset)
    }

    /// Replaces whole records with zeros, and makes the model forget them too. A start can't notice
    /// that, so nothing may be expected of it.
    mutating func zeroUnnoticeably(from end: Place, _ earlier: RaftDisk) {
        zero(end.path, from: end.offset)
        durable = earlier
    }

    /// Leaves only the files that an earlier version writes.
    func removeSideFiles() {
        for path in sideFiles { try? disk.medium.disk.remove(path) }
    }

    /// The files beside the segments that have any contents.
    private var sideFiles: [String] {
        ((try? disk.medium.disk.list(directory: Self.directory)) ?? [])
            .map { "\(Self.directory)/\($0)" }
            .filter { !$0.hasSuffix(".wal") && disk.medium.disk.contents(of: $0)?.isEmpty == false }
    }

    /// Undoes all damage to a closed log, by writing it again from the model.
    mutating func mend() {
        durable.crash(surviving: 0)
        disk.medium.disk = SimulatedDisk()
        var medium = disk
        do {
            try WriteAheadLog.create(disk: &medium, directory: Self.directory, identity: identity)
            var (log, _) = try WriteAheadLog.open(
                disk: &medium, directory: Self.directory, identity: identity, options: options,
                committed: .zero)
            log.append(
                LogWrite(
                    id: .zero.next, hardState: durable.hardState, truncateFrom: nil,
                    entries: durable.entries))
            _ = try log.sync()
        } catch {
            invariantFailure("no log on a sound disk: \(error)")
        }
    }

    /// The place where the next write begins. Nil while the process is down.
    var nextWrite: Place? {
        log?.segmentBytes.last.map { ("\(Self.directory)/\($0.0.fileName)", $0.1) }
    }

    /// Leaves the remains of an unfinished write in a closed log, where `nextWrite` was.
    mutating func tearWrite(at end: Place) {
        guard let size = disk.medium.disk.contents(of: end.path)?.count, end.offset < size else {
            return
        }
        disk.medium.disk.flip(bit: end.offset * 8, of: end.path)
    }

    private struct FilePosition {
        var path: String
        var offset: Int
        /// Where the known synced prefix ends in this file.
        var syncedEnd: Int
    }

    /// Picks a random byte in the prefix that is known to be synced.
    private func randomSyncedByte(_ random: inout PRNG) -> FilePosition? {
        guard let log, knownSyncedBytes > 0 else { return nil }
        var offset = random.next(in: 0...(knownSyncedBytes - 1))
        var synced = knownSyncedBytes
        for (number, bytes) in log.segmentBytes {
            if offset < bytes {
                return FilePosition(
                    path: "\(Self.directory)/\(number.fileName)", offset: offset,
                    syncedEnd: min(synced, bytes))
            }
            offset -= bytes
            synced -= bytes
        }
        return nil
    }
}
