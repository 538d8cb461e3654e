import Primitives

/// Another machine's `now` or `removed`. Decides which of its files may go once that machine is
/// gone, because nobody else would ever delete them.
struct ForeignCopy {
    /// The paths in each folder, in the order of the log. `removed` has a folder for each history.
    private let folders: [[String]]
    /// When the `landmarks` were written.
    var times: [String: WallTime] = [:]

    /// A running machine copies a change within minutes, and a snapshot within a day of that.
    private static let silenceMax = Retention.day + Retention.day

    init(paths: some Sequence<String>) {
        let own = paths.filter { Originals.isSnapshot($0) || $0.hasSuffix(".log") }.filter { path in
            path.split(separator: "/").last?.prefix(20).utf8.allSatisfy { 0x30...0x39 ~= $0 }
                == true
        }
        folders = Dictionary(grouping: own) { $0.split(separator: "/").dropLast() }
            .values.map { $0.sorted() }.sorted { $0.lexicographicallyPrecedes($1) }
    }

    /// The snapshots, and each folder's last file. On S3, each time costs a request.
    var landmarks: [String] { folders.flatMap(Self.landmarks) }

    private static func landmarks(in paths: [String]) -> [String] {
        paths.filter { Originals.isSnapshot($0) || $0 == paths.last }
    }

    /// A file without a time was deleted just now, so somebody is at work there.
    private func areOlder(_ paths: [String], than limit: WallTime) -> Bool {
        paths.allSatisfy { path in times[path].map { $0 < limit } ?? false }
    }

    /// Whether the machine has stopped copying, and this machine's `snapshot` replaces its copy.
    /// Age alone says nothing, because all copies of a cluster without changes grow old.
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
            // The log after the snapshot may begin in this file.
            let spanning = earlier.last { !Originals.isSnapshot($0) }
            return earlier.filter { $0 != spanning }
        }
    }
}
