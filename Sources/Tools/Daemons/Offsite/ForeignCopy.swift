import Primitives

/// The off-site copy of another machine's backup folder: either its current files (`now`) or the
/// files that it has set aside (`removed`). Decides which of these files may be deleted once that
/// machine has stopped copying, because nobody else would ever delete them.
struct ForeignCopy {
    /// The paths in each folder, in the order of the log. `removed` has a folder for each history.
    private let folders: [[String]]
    /// When the `landmarks` were written.
    var times: [String: WallTime] = [:]

    /// How long a machine may copy nothing before it counts as gone. A running machine copies a
    /// change within minutes, and a snapshot within a day of that.
    private static let silenceMax = Retention.day + Retention.day

    init(paths: some Sequence<String>) {
        // Holdfast's own files are snapshots and logs whose names begin with a 20-digit log index.
        let own = paths.filter { Originals.isSnapshot($0) || $0.hasSuffix(".log") }.filter { path in
            path.split(separator: "/").last?.prefix(20).utf8.allSatisfy { 0x30...0x39 ~= $0 }
                == true
        }
        folders = Dictionary(grouping: own) { $0.split(separator: "/").dropLast() }
            .values.map { $0.sorted() }.sorted { $0.lexicographicallyPrecedes($1) }
    }

    /// The files whose times are needed: the snapshots, and each folder's last file. Other times
    /// aren't fetched, because each one costs a request on S3.
    var landmarks: [String] { folders.flatMap(Self.landmarks) }

    private static func landmarks(in paths: [String]) -> [String] {
        paths.filter { Originals.isSnapshot($0) || $0 == paths.last }
    }

    /// Whether all these files are older than the limit. A file without a time counts as new,
    /// because it was deleted just now, so its machine is still running.
    private func areOlder(_ paths: [String], than limit: WallTime) -> Bool {
        paths.allSatisfy { path in times[path].map { $0 < limit } ?? false }
    }

    /// Whether the machine has stopped copying, and this machine's `snapshot` replaces its copy.
    /// Age alone says nothing, because all copies of a cluster without changes grow old. So the
    /// other machine must also lack `snapshot`, and have only files that are older than it.
    func isRetired(beside snapshot: Originals.File, at now: WallTime) -> Bool {
        times[snapshot.name] == nil
            && areOlder(landmarks, than: min(snapshot.time, now + (.zero - Self.silenceMax)))
    }

    /// The files that no restore to `horizon` or later needs: those before the last snapshot that
    /// precedes it, or all files of a folder that ends before it.
    func expired(before horizon: WallTime) -> [String] {
        folders.flatMap { paths -> [String] in
            if areOlder(Self.landmarks(in: paths), than: horizon) { return paths }
            guard
                let base = paths.last(where: {
                    Originals.isSnapshot($0) && areOlder([$0], than: horizon)
                })
            else { return [] }
            let earlier = paths.filter { $0 < base }
            // Keep the last log file before the snapshot, because it may continue past the
            // snapshot.
            let spanning = earlier.last { !Originals.isSnapshot($0) }
            return earlier.filter { $0 != spanning }
        }
    }
}
