import Foundation
import HTTPProtocol
import Testing

/// The data that a release's program left behind, as one archive in `Releases`. It has the folder
/// of a single-node cluster (configuration, secrets, data directory and backups) and the node's
/// answers. `scripts/parts/keep-release` makes the next one.
struct KeptRelease: CustomTestStringConvertible {
    /// The release's commit, or the archive's path below `Releases`.
    let name: String
    var size = ClusterSize.one

    static let folder = ClusterFiles.repository.appending(
        path: "Tests/AcrossLayers/IntegrationTests/Releases")
    static let all = names(endingIn: ending).map { KeptRelease(name: $0) }
    /// The first three releases had no `backup --follow`.
    static let withBackupFolder = all.filter {
        !["bb6ec39", "c3733d7", "15d7e71"].contains($0.name)
    }

    /// The releases that have a file with this ending.
    static func names(endingIn ending: String) -> [String] {
        let files = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        return files.filter { $0.hasSuffix(ending) }.map { String($0.dropLast(ending.count)) }
            .sorted()
    }

    private static let ending = ".tar.gz"
    private static let backup = "backup.tar"
    private static let notes = "notes.json"
    var exists: Bool { FileManager.default.fileExists(atPath: archive) }
    private var archive: String { Self.folder.appending(path: name + Self.ending).path }
    var testDescription: String { name }

    /// A request whose answer never changes, and that answer.
    struct Exchange: Codable {
        var method: String
        var path: String
        var body: String
        /// The `Idempotency-Key`.
        var key: String?
        var status = 0
        var answer = ""

        var call: Call {
            let known = HTTPMethod.allCases.first { "\($0.name)" == method }
            let call = Call(method: known ?? .get, path: path, body: Array(body.utf8)).asAdmin
            return key.map { call.with("Idempotency-Key", $0) } ?? call
        }

        /// Sends the request, and returns it with its answer.
        func asked(_ cluster: TestCluster) throws -> Exchange {
            let answer = try cluster.persist(call)
            var exchange = self
            exchange.status = answer.status
            exchange.answer = answer.text
            return exchange
        }
    }

    struct Notes: Codable {
        /// The ports in its configuration, as `ClusterFiles.ports` has them.
        var ports: [UInt16]
        /// Before the backup, and after it.
        var exchanges: [Exchange]
        var laterExchanges: [Exchange]
        /// The last line of `holdfast verify`, without the directory.
        var verdict: String
    }

    // MARK: writing

    /// Packs what is in the cluster's folder.
    func write(_ notes: Notes, _ files: ClusterFiles) throws {
        try files.folder.write(
            String(decoding: try JSONEncoder().encode(notes), as: UTF8.self), to: Self.notes)
        try FileManager.default.createDirectory(
            at: URL(filePath: archive).deletingLastPathComponent(),
            withIntermediateDirectories: true)
        try tar([
            "-czf", archive, "--owner=0", "--group=0", "--exclude=node.log",
            "--exclude=variant.json", "--exclude=provider.log", "-C", files.folder.path, ".",
        ])
    }

    static func backup(in files: ClusterFiles) -> String { files.folder.file(backup) }
    static func backupFolder(in files: ClusterFiles) -> String { files.folder.file("backups") }

    // MARK: reading

    /// Unpacks the cluster's folder, and gives it new ports.
    func unpacked() throws -> (files: ClusterFiles, notes: Notes) {
        let files = try ClusterFiles(size)
        try tar(["-xzf", archive, "-C", files.folder.path])
        let notes = try JSONDecoder().decode(
            Notes.self, from: Data(try files.folder.text(Self.notes).utf8))
        let ports = Dictionary(uniqueKeysWithValues: zip(notes.ports, files.ports))
        for name in size.nodes.map({ "node-\($0)/config.json" }) {
            let configuration = try files.folder.text(name).replacing(/:(\d+)/) { match in
                UInt16(match.1).flatMap { ports[$0] }.map { ":\($0)" } ?? String(match.0)
            }
            try files.folder.write(configuration, to: name)
        }
        return (files, notes)
    }

    private func tar(_ arguments: [String]) throws {
        let result = try Program.run(arguments, of: "/bin/tar")
        try #require(result.exitCode == 0, "\(result.errors)")
    }
}

extension TestCluster {
    func record(reads paths: [String]) throws -> [KeptRelease.Exchange] {
        try paths.map { try KeptRelease.Exchange(method: "GET", path: $0, body: "").asked(self) }
    }

    /// Repeats the requests, and compares the recorded answers. New answers may have more fields.
    func expect(_ exchanges: [KeptRelease.Exchange]) throws {
        for exchange in exchanges {
            let answer = try persist(exchange.call)
            #expect(answer.status == exchange.status, "\(exchange.path): \(answer.text)")
            guard let old = try? JSONValue(parsing: Array(exchange.answer.utf8)) else {
                #expect(answer.text == exchange.answer, "\(exchange.path)")
                continue
            }
            let new = try #require(answer.json, "\(exchange.path): \(answer.text)")
            #expect(new.says(old), "\(exchange.path), once \(exchange.answer)")
        }
    }
}

extension JSONValue {
    /// Whether this has every member that `other` has, with the same value. Exceptions are values
    /// that are new for each request or change by themselves, and the human-readable sentences in a
    /// problem document: a release may reword them, but not leave them out.
    func says(_ other: JSONValue) -> Bool {
        switch (self, other) {
        case (.object, .object(let members)):
            members.allSatisfy { member in
                if ["request_id", "revision", "as_of"].contains(member.key) { return true }
                guard let own = self[member.key] else { return false }
                return own.says(member.value) || other.isSentence(member.key) && own.text != nil
            }
        case (.array(let own), .array(let others)):
            own.count == others.count && zip(own, others).allSatisfy { $0.says($1) }
        default: self == other
        }
    }

    /// Whether the member is the `detail` of a problem document, or the `message` of one of its
    /// `errors`.
    private func isSentence(_ key: String) -> Bool {
        key == "detail" && self["type"]?.text?.hasPrefix("urn:holdfast:problem:") == true
            || key == "message" && self["field"] != nil
    }
}
