import CommandSupport
import Primitives
import SystemIO

/// Copies a backup folder to remote storage, for `holdfast offsite`. It carries out the steps of
/// `OffsitePlanner`, and saves what it knows about the remote after each one. A step can be
/// repeated, so the program may be killed at any moment.
///
/// The remote's folder `now` mirrors the backup folder, whose files are the *originals*. Files that
/// leave the backup folder before they expire are *set aside* in the remote's folder `removed`.
final class OffsiteCopier {
    private let folder: OriginalFolder
    private let stateFolder: String
    private let machine: String?
    private let rclone: Rclone
    /// The folder that all machines share, and this machine's own folder.
    private let site: Remote
    private let remote: Remote
    private var memory: OffsiteMemory
    private var retention: Retention
    /// The files that this run couldn't read back.
    private var missed: Set<String> = []

    private static let memoryName = "sent"

    init(from path: String, to name: String, machine: String?, stateFolder: String, keepDays: Int)
        throws
    {
        folder = OriginalFolder(path: path)
        self.stateFolder = stateFolder
        self.machine = machine
        rclone = try Rclone(stateFolder: stateFolder)
        site = Remote(name, through: rclone)
        remote = machine.map(site.folder(of:)) ?? site
        let name = machine == nil ? name : remote.root
        let stored = (try? readFile("\(stateFolder)/\(Self.memoryName)")) ?? []
        memory = OffsiteMemory(stored, of: name) ?? OffsiteMemory(remote: name)
        retention = Retention(days: keepDays)
    }

    /// Brings the copy up to date.
    /// - Parameter progress: is called regularly with the time up to which the copy is complete.
    func run(progress: @escaping (WallTime) -> Void) throws {
        var planner = OffsitePlanner()
        missed = []
        try rclone.makeTokensWritable()
        while true {
            let originals = try folder.scan()
            let now = Instant(monotonic: SystemClock.monotonicNow(), wall: SystemClock.wallNow())
            let snapshots = originals.files.filter { Originals.isSnapshot($0.name) }.map(\.time)
            let horizon = retention.horizon(snapshots: snapshots.sorted(), at: now)
            let step = planner.nextStep(from: originals, &memory, horizon: horizon, at: now.wall)
            rclone.whileWaiting = { [time = memory.completeAt] in progress(time) }
            rclone.whileWaiting()
            if let step { try perform(step, originals) }
            try save()
            if step == nil { return }
        }
    }

    private func save() throws {
        var disk = PosixDisk()
        try disk.makeDirectory(stateFolder)
        try disk.writeFile(Self.memoryName, in: stateFolder, memory.encoded)
    }

    private func perform(_ step: OffsitePlanner.Step, _ originals: Originals) throws {
        switch step {
        case .list:
            let sizes = try remote.sizes(in: .now)
            let known = memory.removed
            memory.removed = Dictionary(
                uniqueKeysWithValues: try remote.sizes(in: .removed).keys.map {
                    ($0, known[$0, default: nil])
                })
            memory.learn(sizes, beside: originals)
            memory.listedAt = SystemClock.wallNow()
        case .probe(let names):
            let sizes = try remote.sizes(of: names, in: .now)
            for name in names where sizes[name] != memory.current[name]?.bytes {
                reportBadCopy(name)
            }
        case .send(let files, let isOrdered):
            let checksums = try files.map { try folder.checksum(of: $0.name) }
            try remote.send(files.map(\.name), from: folder.path, isOrdered: isOrdered)
            // rclone silently skips a file that has just disappeared, so only files that are
            // unchanged count as sent.
            for (file, checksum) in zip(files, checksums) where folder.file(file.name) == file {
                memory.current[file.name] = originals.copy(of: file, checksum: checksum)
            }
        case .compare(let files): try compare(files, originals, trustsChecksums: true)
        case .check(let files): try compare(files, originals, trustsChecksums: false)
        case .date(let names, let remoteFolder):
            let times = try remote.times(of: names, in: remoteFolder)
            for name in names {
                switch (remoteFolder, times[name]) {
                case (.now, nil): memory.current[name] = nil
                case (.now, let time?): memory.current[name]?.time = time
                // Without a time, the file is gone, and so its entry is removed.
                case (.removed, let time): memory.removed[name] = time.map { .some($0) }
                }
            }
        case .setAside(let names): try setAside(names)
        case .delete(let names, let remoteFolder):
            report("deleting \(names.count) old files from \(remoteFolder.rawValue)")
            // Mark an erasure of hidden versions as due first, so that a crash can't skip it.
            memory.erasedAt = .zero
            try save()
            try remote.delete(names, in: remoteFolder)
            for name in names {
                if remoteFolder == .now {
                    memory.current[name] = nil
                } else {
                    memory.removed[name] = nil
                }
            }
        case .erase(let horizon):
            // A horizon of zero means that nothing may expire yet.
            if let machine, horizon > .zero {
                let others = try site.machines().filter { $0 != machine }.map(site.folder(of:))
                // A machine may have copied to the site's own `now` before it had a name.
                for other in others + [site] { try expire(other, before: horizon, originals) }
            }
            do {
                try site.eraseHiddenVersions(includingMachines: machine != nil)
            } catch {
                throw CommandError("the remote may keep deleted files as old versions: \(error)")
            }
            memory.erasedAt = SystemClock.wallNow()
        }
    }

    /// Deletes another machine's expired files, if that machine has stopped copying.
    private func expire(_ other: Remote, before horizon: WallTime, _ originals: Originals) throws {
        func read(_ remoteFolder: Remote.Folder) throws -> ForeignCopy {
            var copy = ForeignCopy(paths: try other.sizes(in: remoteFolder).keys)
            if !copy.landmarks.isEmpty {
                copy.times = try other.times(of: copy.landmarks, in: remoteFolder)
            }
            return copy
        }
        let current = try read(.now)
        guard current.isRetired(beside: originals.snapshot, at: SystemClock.wallNow()) else {
            return
        }
        for (remoteFolder, copy) in [(Remote.Folder.now, current), (.removed, try read(.removed))] {
            let paths = copy.expired(before: horizon)
            // Delete snapshots first. A restore ignores a log without its snapshot, but a snapshot
            // without its log would have a gap.
            for batch in [
                paths.filter(Originals.isSnapshot), paths.filter { !Originals.isSnapshot($0) },
            ]
            where !batch.isEmpty {
                report(
                    "deleting \(batch.count) old files from \(other.root)\(remoteFolder.rawValue)")
                try other.delete(batch, in: remoteFolder)
            }
        }
    }

    /// Reports a missing or wrong copy. The remote may have lost other files too, so it is listed
    /// again.
    private func reportBadCopy(_ name: String) {
        report("the remote's \(name) is missing, or differs from the folder's", as: .warning)
        memory.listedAt = .zero
    }

    /// Compares copies with their originals. Wrong copies are set aside, so that the planner sends
    /// the originals again.
    /// - Parameter trustsChecksums: whether to skip the download of a copy that was sent with the
    ///   checksum that its original has now.
    private func compare(_ files: [Originals.File], _ originals: Originals, trustsChecksums: Bool)
        throws
    {
        let pairs = try files.map { (file: $0, checksum: try folder.checksum(of: $0.name)) }
        let unsure = pairs.filter {
            !trustsChecksums || memory.current[$0.file.name]?.checksum != $0.checksum
        }.map(\.file.name)
        let verdicts = unsure.isEmpty ? [:] : try remote.compare(unsure, with: folder.path)
        var wrong: [String] = []
        for (file, checksum) in pairs {
            guard var copy = memory.current[file.name] else { continue }
            switch verdicts[file.name] ?? .same {
            case .same: memory.current[file.name] = originals.copy(of: file, checksum: checksum)
            case .missing:
                guard missed.insert(file.name).inserted else {
                    throw CommandError("the remote lists \(file.name), but doesn't return it")
                }
                reportBadCopy(file.name)
            case .different:
                // Replace the copy, unless the original is the damaged one.
                let mayBeBetter = copy.mayBeBetter(than: file, checksum, of: originals.history)
                if !mayBeBetter || folder.isWhole(file.name) {
                    if !trustsChecksums { reportBadCopy(file.name) }
                    wrong.append(file.name)
                    continue
                }
                report("\(file.name) is damaged in the folder, so its copy stays", as: .warning)
                copy.time = file.time
                copy.originalBytes = file.bytes
                copy.history = originals.history
                memory.current[file.name] = copy
            }
        }
        try setAside(wrong)
    }

    private func setAside(_ names: [String]) throws {
        let histories = Dictionary(grouping: names) {
            memory.current[$0]?.history ?? OffsiteMemory.Copy.unknownHistory
        }
        for (history, names) in histories.sorted(by: { $0.key < $1.key }) {
            report("moving \(names.count) files to removed/\(history)")
            try remote.setAside(names, under: history)
            for name in names {
                let time = memory.current.removeValue(forKey: name)?.time
                memory.removed["\(history)/\(name)"] = .some(time)
            }
        }
    }
}
