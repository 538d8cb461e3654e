import CommandSupport
import Glibc
import HTTPProtocol
import Primitives
import SystemIO

/// The folder `DIR.restoring`, in which a restore keeps what a repetition needs.
///
/// | | |
/// |---|---|
/// | `request` | the options. Once this file exists, the restore can only go on |
/// | `site`, `former` | the new cluster's folder until DIR has it, and the old cluster's |
/// | `data-N` | a node's data, until its machine has it |
/// | `changes.json`, `left-out.json` | changes that the source may lack, for the repair |
final class RestoreFolder {
    private let request: InstallRequest
    /// DIR's real path.
    private let site: String
    private var live: LiveChanges?
    private var disk = PosixDisk()

    private var path: String { "\(site).restoring" }
    private var trial: String { "\(path)/trial" }

    init(_ request: InstallRequest) {
        self.request = request
        let resolved = realpath(request.folder, nil)
        defer { free(resolved) }
        site = resolved.map { String(cString: $0) } ?? request.folder
    }

    private func text(_ name: String) -> String? {
        (try? readFile("\(path)/\(name)"))?.asText.split(separator: "\n").joined(separator: "\n")
    }

    func read() throws -> UnfinishedRestore? {
        guard let request = text("request") else { return nil }
        let draft = try Files(folder: "\(path)/site")
        let unsent = FileSystem.names(in: path).filter { $0.hasPrefix("data-") }
        return UnfinishedRestore(
            request: request, draft: draft.isEmpty ? nil : draft,
            formerFolder: try Files(folder: "\(path)/former"),
            seenDigests: Set((text("seen") ?? "").split(separator: "\n").map(String.init)),
            hasNewSecrets: text("renews") != nil,
            unsent: Set(unsent.compactMap { Int($0.dropFirst("data-".count)) }))
    }

    // MARK: before the cluster stops

    /// - Returns: the size of a node's data, in bytes.
    func tryOut(
        _ restore: UnfinishedRestore, on members: [SiteMember], showsResult: Bool
    ) throws -> Int {
        var source = request.restore?.source ?? ""
        writeToStandardOutput("Trying \(source).\n")
        FileSystem.removeAll(trial)
        FileSystem.makeNewFilesOwnerOnly()
        try disk.makeDirectory("\(trial)/source")
        do throws(DirectoryLockError) {
            _ = try DirectoryLock.shared(directory: source)
        } catch .held {
            // A running node locks its directory, and may delete a file during the copy.
            let names = FileSystem.names(in: source).filter { !$0.hasPrefix("holdfast.before-") }
            let copy = ["cp", "-a", "-t", "\(trial)/source"] + names.map { "\(source)/\($0)" }
            try PipedProcess(copy, includesErrors: true).finish()
            source = "\(trial)/source"
        } catch {
            // `holdfast restore` says what is wrong with the source.
        }
        let result = try restoreNode(members[0].id, of: restore, from: source, in: trial)
        live = try LiveChanges(
            at: members.map(\.url), keyFile: "\(request.folder)/admin-key",
            to: "\(trial)/changes.json", after: Self.moment(in: result))
        if showsResult {
            let lines = RestoreAdvice.summary(result, as: "The source has") + [live?.summary ?? ""]
            writeToStandardOutput(lines.map { "\($0)\n" }.joined())
        }
        let data = "\(trial)/data-\(members[0].id)"
        return try FileSystem.paths(below: data).map { "\(data)/\($0)" }.filter(FileSystem.isFile)
            .map { try disk.checksum(of: $0).bytes }.reduce(0, +)
    }

    /// The time of the last restored entry, which ends the line "restored node 1 in …".
    private static func moment(in result: [String]) -> WallTime {
        let found = result.lazy.compactMap { $0.firstMatch(of: /up to entry \d+, ([\dT:.-]+Z)/) }
        return found.first.flatMap { WallTime(rfc3339: Array($0.1.utf8)) } ?? .zero
    }

    func removeTrial() {
        FileSystem.removeAll(trial)
        FileSystem.removeEmptyFolder(path)
    }

    /// If the cluster has stopped, the changes that an earlier attempt has saved stay.
    func saveChanges() throws {
        guard let live, live.isComplete else { return }
        try live.catchUp()
        try disk.rename("\(trial)/changes.json", to: "\(path)/changes.json")
    }

    // MARK: the nodes' data

    /// Runs `holdfast restore` in a process of its own, because an entry of the log may trap.
    /// - Returns: what it has printed. The node's data is in `FOLDER/data-ID`.
    private func restoreNode(
        _ id: Int, of restore: UnfinishedRestore, from source: String, in folder: String
    ) throws -> [String] {
        let draft = SiteFiles(name: request.folder, files: restore.draft ?? [:])
        let settings = "\(folder)/config"
        var files = draft.movableFiles(of: id, dataFolder: "../data-\(id)")
        files["repair-key"] = draft["repair-key"]
        try files.write(to: settings)
        defer { FileSystem.removeAll(settings) }
        let command =
            ["/proc/self/exe", "restore", source, "--config", "\(settings)/node.json"]
            + (request.restore?.choices ?? [])
            + (draft["repair-key"] == nil ? [] : ["--repair", "\(settings)/repair-key"])
        guard let result = try PipedProcess(command, includesErrors: false).finish() else {
            throw CommandError("\(source) can't be restored, for the reason above")
        }
        return result
    }

    func makeData(for restore: UnfinishedRestore) throws {
        for name in FileSystem.names(in: path) where name != "changes.json" {
            FileSystem.removeAll("\(path)/\(name)")
        }
        var result: [String] = []
        for id in restore.unsent.sorted() {
            result = try restoreNode(id, of: restore, from: request.restore?.source ?? "", in: path)
            let leftOut = "\(path)/data-\(id)/left-out.json"
            if FileSystem.exists(leftOut) { try disk.rename(leftOut, to: "\(path)/left-out.json") }
        }
        try restore.draft?.write(to: "\(path)/site")
        try restore.formerFolder.write(to: "\(path)/former")
        let time = request.time.replacing("T", with: "-").replacing(":", with: "")
        var notes = [
            "restore.txt": result, "seen": restore.seenDigests.sorted(),
            "stamp": ["\(time)-\(getpid())"],
        ]
        if restore.hasNewSecrets { notes["renews"] = [] }
        try notes.mapValues { Array($0.map { "\($0)\n" }.joined().utf8) }.write(to: path)
        try ["request": Array("\(restore.request)\n".utf8)].write(to: path)
    }

    func sendData(of id: Int, to session: MachineSession) throws {
        let data = "\(path)/data-\(id)"
        try session.call(["set_data_aside", text("stamp") ?? ""])
        for name in FileSystem.paths(below: data) {
            let target = "\(Machine.dataFolder)/\(name)"
            guard FileSystem.isFile("\(data)/\(name)") else {
                try session.call(["mkdir", "-p", target])
                continue
            }
            let file = try disk.open("\(data)/\(name)", mode: .existing)
            defer { disk.close(file) }
            try session.put(at: target) { try disk.read(file, at: $0, count: $1) }
        }
        try session.call(["finish_data"])
        try drop("data-\(id)")
    }

    /// Removes a folder in one step.
    func drop(_ name: String) throws {
        FileSystem.removeAll("\(path)/dropped")
        try disk.rename("\(path)/\(name)", to: "\(path)/dropped")
        try disk.sync(directory: path)
        FileSystem.removeAll("\(path)/dropped")
    }

    // MARK: the end

    /// Prints the next steps, and keeps the former folder and the changes for the repair. After an
    /// ordinary installation the old cluster goes on, so a restore that moved no data is given up.
    func finish(_ view: SiteView) throws {
        guard let restore = view.restore else { return FileSystem.removeAll(path) }
        let stamp = text("stamp") ?? ""
        let record = "\(site).restored-\(stamp)"
        let changes = ["left-out.json", "changes.json"].filter { text($0)?.isEmpty == false }
        let advice = RestoreAdvice(request: request, view: view)
        let result = (text("restore.txt") ?? "").split(separator: "\n").map(String.init)
        let lines =
            RestoreAdvice.summary(result, as: "Restored from") + [
                "Each machine's old data is in \(Machine.dataFolder).before-\(stamp).",
                "The cluster is restored. Keep a new copy of \(request.folder) in a safe place.",
            ] + (restore.hasNewSecrets ? advice.newSecrets(issued: try issuedKeys(of: view)) : [])
            + advice.repair(changes: changes.map { "\(record)/\($0)" })
        let output = lines.map { "\($0)\n" }.joined()
        try ["result.txt": Array(output.utf8)].write(to: path)
        try disk.rename(path, to: record)
        writeToStandardOutput(output)
    }

    private func issuedKeys(of view: SiteView) throws -> [JSONValue] {
        let client = try ClusterClient(keyFile: "\(request.folder)/admin-key")
        client.nodes = view.members.map(\.url)
        let call = ClusterClient.Call(method: .get, url: "/keys", bodyBytesMax: 64 << 20)
        do {
            return try client.answerOfAnyNode(to: call).document?.list("data") ?? []
        } catch {
            throw CommandError("the cluster doesn't list its keys: \(error). Run this again")
        }
    }
}
