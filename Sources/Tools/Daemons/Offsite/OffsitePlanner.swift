import Primitives

// Decides how `holdfast offsite` brings the remote copy of a backup folder up to date, without any
// I/O. The remote's folder `now` mirrors the backup folder. Files that leave the backup folder
// before they expire go to the remote's folder `removed`. A *history* identifies a cluster from its
// founding or a restore until the next restore.
//
// For example, a first run lists the remote, and sends the newest snapshot and then the log after
// it. It goes on with older log files and older snapshots, and finally reads a few files back.

/// The closed files of a backup folder that has a snapshot.
struct Originals {
    struct File: Equatable {
        let name: String
        let bytes: Int
        let time: WallTime
    }

    /// Sorted by name. That is the order of the log, because each name begins with a log index.
    let files: [File]
    /// The newest snapshot that can be opened.
    let snapshot: File
    let history: String

    static func isSnapshot(_ name: String) -> Bool { name.hasSuffix(".tar") }

    /// The log that a restore needs after `snapshot`. Its first file may begin before that.
    var tail: [File] {
        let logs = files.filter { !Self.isSnapshot($0.name) }
        return Array(logs[(logs.lastIndex { $0.name < snapshot.name } ?? 0)...])
    }

    /// What to remember about a file that the remote has.
    func copy(of file: File, checksum: String?) -> OffsiteMemory.Copy {
        .init(
            bytes: file.bytes, time: file.time, originalBytes: file.bytes, history: history,
            checksum: checksum)
    }
}

/// Decides the steps of one run. After each step, and in the middle of one, the remote restores at
/// least what it did before. Steps are small, so that new files needn't wait for old ones.
struct OffsitePlanner {
    enum Step {
        /// Lists the whole remote.
        case list
        /// Asks whether the remote still has these files, to notice if somebody has changed it.
        case probe([String])
        case send([Originals.File], isOrdered: Bool)
        /// Finds out whether the remote's files of the same names are copies of these.
        case compare([Originals.File])
        /// Reads copies back.
        case check([Originals.File])
        /// Asks for the times of files that this program hasn't sent.
        case date([String], in: Remote.Folder)
        /// Moves files from `now` to `removed`.
        case setAside([String])
        case delete([String], in: Remote.Folder)
        /// Deletes expired files of machines that have stopped copying, and then the old versions
        /// that storage such as B2 keeps of deleted files. With a horizon of zero, no file expires.
        case erase(horizon: WallTime)
    }

    private(set) var hasListed = false
    private var hasProbed = false
    private var hasChecked = false

    /// How long a backup folder counts as new, which is the time left for restoring a lost cluster.
    private static let newFolderAgeMax = Milliseconds.seconds(7 * 86_400)
    private static let stepFilesMax = 500
    private static let checkedFilesMax = 2
    /// Downloads cost money. Of larger files, only the newest snapshot is read back, once a day.
    private static let checkedBytesMax = 4 << 20

    /// Nil at the end of the run.
    /// - Parameter horizon: files from before this time needn't be kept.
    mutating func nextStep(
        from folder: Originals, _ memory: inout OffsiteMemory, horizon: WallTime, at now: WallTime
    ) -> Step? {
        // Listing and erasing are due once a day. A time in the future is from a wrong clock.
        func isDue(_ last: WallTime) -> Bool { last > now || now - last >= Retention.day }
        if memory.history != folder.history || memory.listedAt == .zero
            || !hasListed && isDue(memory.listedAt)
        {
            (hasListed, hasProbed) = (true, true)
            return .list
        }
        let unsent = folder.files.filter { !memory.has($0, of: folder.history) }
        if !hasProbed {
            hasProbed = true
            let newest = [folder.snapshot.name, memory.current.keys.max()].compactMap(\.self)
            let names = Set(newest).filter { memory.current[$0] != nil }.sorted()
            if !names.isEmpty { return .probe(names) }
        }
        memory.completeAt = min(now, unsent.map(\.time).min() ?? now)
        if !unsent.isEmpty { return Self.sending(unsent, from: folder, memory) }
        let isErasing = isDue(memory.erasedAt)
        // With an expiry of zero, nothing is deleted.
        let keepsAll = Self.mayHoldLostCluster(memory, beside: folder, horizon, at: now)
        let expiry = keepsAll ? .zero : horizon
        if let step = Self.removal(from: folder, memory, before: expiry, isErasing: isErasing) {
            return step
        }
        if !hasChecked {
            hasChecked = true
            // Read a few small files back, continuing where the last run stopped.
            let small = folder.files.filter { $0.bytes <= Self.checkedBytesMax }
            let next = small.firstIndex { $0.name > memory.lastChecked } ?? 0
            var files = Array((small[next...] + small[..<next]).prefix(Self.checkedFilesMax))
            memory.lastChecked = files.last?.name ?? memory.lastChecked
            if hasListed, !files.contains(folder.snapshot) { files.append(folder.snapshot) }
            if !files.isEmpty { return .check(files) }
        }
        guard isErasing else { return nil }
        return .erase(horizon: Self.isNew(folder, horizon, at: now) ? .zero : horizon)
    }

    /// Chooses the next files to send. The newest snapshot goes first, and then its log in order,
    /// so that the copy has no gap at its end. Older snapshots go last, when their log is there.
    private static func sending(
        _ unsent: [Originals.File], from folder: Originals, _ memory: OffsiteMemory
    ) -> Step {
        let groups = [
            unsent.filter { $0 == folder.snapshot },
            folder.tail.filter { !memory.has($0, of: folder.history) },
            unsent.filter { !Originals.isSnapshot($0.name) }, Array(unsent.suffix(1)),
        ]
        let groupIndex = groups.firstIndex { !$0.isEmpty } ?? 0
        let files = Array(groups[groupIndex].prefix(stepFilesMax))
        // If the remote already has files with these names, compare them before sending any.
        let taken = files.filter { memory.current[$0.name] != nil }
        let isNewestSnapshotOrItsLog = groupIndex < 2
        return taken.isEmpty ? .send(files, isOrdered: isNewestSnapshotOrItsLog) : .compare(taken)
    }

    /// Whether the remote has a snapshot from before the folder began, and the folder is new. That
    /// may be the only copy of a lost cluster, which nobody has restored yet.
    private static func mayHoldLostCluster(
        _ memory: OffsiteMemory, beside folder: Originals, _ horizon: WallTime, at now: WallTime
    ) -> Bool {
        let own = folder.files.filter { Originals.isSnapshot($0.name) }
        return isNew(folder, horizon, at: now)
            && (Array(memory.current.keys) + memory.removed.keys).contains { name in
                Originals.isSnapshot(name) && !own.contains { $0.name == name }
            }
    }

    /// Whether all snapshots in the folder are recent, as they are on a newly installed machine.
    private static func isNew(_ folder: Originals, _ horizon: WallTime, at now: WallTime) -> Bool {
        folder.files.filter { Originals.isSnapshot($0.name) }
            .allSatisfy { $0.time > horizon && now - $0.time < newFolderAgeMax }
    }

    /// Chooses the next files to set aside or delete. A file that has left the backup folder stays
    /// in `now` until a later snapshot, or another history, replaces it. So if the backup folder
    /// loses its newest files, the copy keeps them.
    private static func removal(
        from folder: Originals, _ memory: OffsiteMemory, before horizon: WallTime, isErasing: Bool
    ) -> Step? {
        func batch(_ names: some Sequence<String>) -> [String]? {
            // Snapshots go first. A restore ignores a log without its snapshot, but a snapshot
            // without its log would have a gap.
            let sorted = names.sorted()
            let snapshots = sorted.filter(Originals.isSnapshot)
            let first = (snapshots.isEmpty ? sorted : snapshots).prefix(stepFilesMax)
            return first.isEmpty ? nil : Array(first)
        }
        let present = Set(folder.files.map(\.name))
        let gone = memory.current.filter { !present.contains($0.key) }
        if let names = batch(gone.filter { $0.value.time == nil }.keys) {
            return .date(names, in: .now)
        }
        let replaced = gone.filter { _, copy in
            let predatesSnapshot = (copy.time ?? .zero) <= folder.snapshot.time
            let isOfOtherHistory =
                copy.history != folder.history && copy.history != OffsiteMemory.Copy.unknownHistory
            return predatesSnapshot || isOfOtherHistory
        }
        if let names = batch(replaced.keys) {
            let old = names.filter { replaced[$0]?.time ?? .zero < horizon }
            return old.isEmpty ? .setAside(names) : .delete(old, in: .now)
        }
        if let paths = batch(memory.removed.filter { $0.value == nil }.keys) {
            return .date(paths, in: .removed)
        }
        // Expired files in `removed` are deleted only with the daily erasure. One may expire every
        // minute, and each deletion needs an erasure, which lists the remote.
        guard isErasing else { return nil }
        return batch(memory.removed.filter { $0.value ?? .zero < horizon }.keys)
            .map { .delete($0, in: .removed) }
    }
}

extension OffsiteMemory {
    fileprivate func has(_ file: Originals.File, of history: String) -> Bool {
        guard let copy = current[file.name] else { return false }
        return copy.history == history && copy.time == file.time && copy.originalBytes == file.bytes
    }

    /// Updates the memory from a listing of `now`. A file with the name and size of an original
    /// counts as its copy, unless it may be from another history. Only a snapshot's name shows its
    /// history.
    mutating func learn(_ sizes: [String: Int], beside folder: Originals) {
        let originals = Dictionary(uniqueKeysWithValues: folder.files.map { ($0.name, $0) })
        let snapshots = sizes.keys.filter(Originals.isSnapshot)
        let sharedCount = snapshots.count { originals[$0] != nil }
        // If no snapshot is shared, any file may be from another history. If the remote has further
        // snapshots, only the newest log may be.
        let doubted: [Originals.File] =
            if sharedCount == 0 {
                folder.files
            } else if sharedCount < snapshots.count {
                folder.tail
            } else {
                []
            }
        let doubtedNames = Set(doubted.map(\.name))
        let known = current
        current = [:]
        // Holdfast's own files have names that begin with a 20-digit log index.
        for (name, bytes) in sizes where name.prefix(20).utf8.allSatisfy({ 0x30...0x39 ~= $0 }) {
            if let copy = known[name] {
                current[name] = copy.bytes == bytes ? copy : Copy(bytes: bytes)
            } else if let file = originals[name], file.bytes == bytes, !doubtedNames.contains(name)
            {
                current[name] = folder.copy(of: file, checksum: nil)
            } else {
                current[name] = Copy(bytes: bytes)
            }
        }
        history = folder.history
    }
}

extension OffsiteMemory.Copy {
    /// For a copy that differs from its original: whether the original may be the damaged one.
    /// That is so if the copy is at least as long, and the original isn't known to have the
    /// checksum that was sent. A copy from another history is simply another file.
    func mayBeBetter(than file: Originals.File, _ checksum: String, of history: String) -> Bool {
        self.history == history
            ? self.checksum != checksum && bytes >= file.bytes
            : self.history == Self.unknownHistory && bytes >= file.bytes
    }
}
