import CommandSupport
import Primitives
import SystemIO

/// The remote storage of `holdfast offsite`, reached through rclone. Its folder `now` mirrors the
/// backup folder, and `removed` has the files that have left the backup folder early.
///
/// Only `sizes(in:)`, `machines` and `eraseHiddenVersions` list the storage. The other calls name
/// their files, and cost a few requests for each.
struct Remote {
    enum Folder: String, CaseIterable {
        case now, removed
    }

    enum Verdict {
        case same, different, missing
    }

    /// Ends with a colon or a slash.
    let root: String
    private let rclone: Rclone

    /// The folder that has a subfolder for each machine. Two machines can't share a folder, because
    /// each would remove the other's files.
    private static let machinesFolder = "machines"
    /// rclone's exit code for a folder that doesn't exist.
    private static let noFolderExitCode: Int32 = 3
    /// How a `crypt` remote says that a file is damaged. Damage in its last block shows as an EOF.
    private static let signsOfDamage = [
        "decrypted block", "not an encrypted file", "too short to be encrypted", "truncated block",
        "unexpected EOF", "corrupted on transfer",
    ]

    init(_ name: String, through rclone: Rclone) {
        root = name.hasSuffix(":") || name.hasSuffix("/") ? name : name + "/"
        self.rclone = rclone
    }

    func folder(of machine: String) -> Remote {
        Remote("\(root)\(Self.machinesFolder)/\(machine)", through: rclone)
    }

    /// The names of the machines that have a folder.
    func machines() throws -> [String] {
        try rclone.require(["lsf", root + Self.machinesFolder, "--dirs-only", "--dir-slash=false"])
            .lines
    }

    private func path(_ folder: Folder) -> String { root + folder.rawValue }

    /// The sizes of all files, or of those among `names` that exist.
    func sizes(of names: [String]? = nil, in folder: Folder) throws -> [String: Int] {
        try list("s", of: names, in: folder).compactMapValues { Int($0) }
    }

    /// When the files were written. On S3, that costs a request for each file.
    func times(of names: [String], in folder: Folder) throws -> [String: WallTime] {
        try list("t", of: names, in: folder).mapValues {
            WallTime(rfc3339: "\($0.prefix(10))T\($0.dropFirst(11).prefix(8))Z".utf8) ?? .zero
        }
    }

    /// Uploads the files. It skips a file that is there with its full size, because a run that was
    /// killed has sent it.
    func send(_ names: [String], from source: String, isOrdered: Bool) throws {
        let order = isOrdered ? ["--transfers=1", "--check-first", "--order-by=name"] : []
        let arguments =
            ["copy", source, path(.now), "--size-only", "--multi-thread-streams=0"] + order
        let outcome = try rclone.run(arguments, names)
        if outcome.code == 0 { return }
        guard outcome.mentions("NoSuchBucket") else { throw outcome.failure }
        // The bucket doesn't exist, so create it and send the files again.
        guard try rclone.run(["mkdir", path(.now)]).code == 0 else { throw outcome.failure }
        try rclone.require(arguments, names)
    }

    /// Downloads the files, because a `crypt` remote has no checksums.
    func compare(_ names: [String], with source: String) throws -> [String: Verdict] {
        let outcome = try rclone.run(
            ["check", source, path(.now), "--download", "--combined=-"], names)
        var verdicts: [String: Verdict] = [:]
        for line in outcome.lines {
            let name = String(line.dropFirst(2))
            let isDamaged = outcome.log.contains { entry in
                entry.contains(name) && Self.signsOfDamage.contains { entry.contains($0) }
            }
            // In rclone's `--combined` report, a line's first character is the result.
            if line.hasPrefix("=") { verdicts[name] = .same }
            if line.hasPrefix("+") { verdicts[name] = .missing }
            if line.hasPrefix("*") || isDamaged { verdicts[name] = .different }
        }
        guard names.allSatisfy({ verdicts[$0] != nil }) else { throw outcome.failure }
        return verdicts
    }

    func setAside(_ names: [String], under history: String) throws {
        try rclone.require(
            ["move", path(.now), "\(path(.removed))/\(history)", "--ignore-times"], names)
    }

    func delete(_ names: [String], in folder: Folder) throws {
        try rclone.require(["delete", path(folder)], names)
    }

    /// B2, and S3 with versioning, only hide what is deleted, moved or overwritten. Both also keep
    /// the parts of unfinished uploads (rclone.org/b2, rclone.org/s3). `--b2-hard-delete` isn't
    /// enough, because it deletes only the newest version. Other storage is left alone, because
    /// `cleanup` may empty the trash of a whole account there.
    func eraseHiddenVersions(includingMachines: Bool) throws {
        let folders =
            Folder.allCases.map(\.rawValue) + (includingMachines ? [Self.machinesFolder] : [])
        var refusals: Set<String> = []
        for folder in folders {
            let storage = try storage(of: root + folder)
            let features = try rclone.require(["backend", "features", storage]).lines
            func isKind(_ kind: String) -> Bool {
                features.contains { $0.contains("\"String\": \"\(kind) bucket ") }
            }
            /// Keys for a bucket's objects, such as R2's, may not ask about the bucket itself.
            func ask(_ arguments: [String], needing permission: String) throws -> [String]? {
                let outcome = try rclone.run(arguments + [storage])
                if outcome.code == 0 { return outcome.lines }
                if outcome.mentions("NotImplemented") { return nil }
                guard outcome.mentions("AccessDenied") else { throw outcome.failure }
                refusals.insert(permission)
                return nil
            }
            if isKind("B2") { try rclone.require(["cleanup", storage]) }
            guard isKind("S3") else { continue }
            if let answer = try ask(["backend", "versioning"], needing: "s3:GetBucketVersioning"),
                !answer.contains(where: { $0.contains("Unversioned") })
            {
                try rclone.require(["backend", "cleanup-hidden", storage])
            }
            _ = try ask(["cleanup"], needing: "s3:ListBucketMultipartUploads")
        }
        guard !refusals.isEmpty else { return }
        let lacking = refusals.sorted().joined(separator: " and ")
        report(
            "the key lacks \(lacking), so old versions or unfinished uploads may stay in the "
                + "bucket. Give the bucket a lifecycle rule for them", as: .warning)
    }

    /// The folder's path on the storage itself, because `crypt` doesn't pass on backend commands.
    /// Only rclone's log names it, whether a file, the environment or the name defines the remote.
    private func storage(of path: String) throws -> String {
        let marker = "Creating backend with remote \""
        // At this level, rclone prints secrets from the environment before it opens its log.
        let outcome = try rclone.run(["lsf", path, "--log-level=DEBUG"], ["-"], keeping: .errors)
        guard [0, Self.noFolderExitCode].contains(outcome.code) else { throw outcome.failure }
        guard let line = outcome.log.last(where: { $0.contains(marker) }),
            let start = line.firstRange(of: marker)?.upperBound
        else { throw CommandError("rclone doesn't say which storage is behind \(root)") }
        return String(line[start...].dropLast()).replacing("\\\"", with: "\"")
    }

    /// One field of each file, by the file's path.
    /// - Parameter field: a letter of `rclone lsf --format`: `s` for the size, `t` for the time.
    private func list(_ field: String, of names: [String]?, in folder: Folder) throws
        -> [String: String]
    {
        let depth = folder == .removed ? ["--recursive"] : []
        let outcome = try rclone.run(
            ["lsf", path(folder), "--files-only", "--format=\(field)p"] + depth, names)
        guard [0, Self.noFolderExitCode].contains(outcome.code) else { throw outcome.failure }
        let rows = outcome.lines.map { $0.split(separator: ";", maxSplits: 1).map(String.init) }
        return Dictionary(rows.filter { $0.count == 2 }.map { ($0[1], $0[0]) }) { $1 }
    }
}
