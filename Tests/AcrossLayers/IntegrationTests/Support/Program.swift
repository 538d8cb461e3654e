import Foundation
import Primitives
import Testing

/// The programs that the tests run.
enum Program {
    /// The program under test.
    static let holdfast = built("holdfast")
    static let payments = built("holdfast-payments")
    static let standIn = built("holdfast-stand-in")

    /// Built beside the test bundle, from the same sources.
    private static func built(_ name: String) -> String {
        let bundle = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
        return bundle.deletingLastPathComponent().appending(path: name).path
    }

    /// An independent reader of the database files, or nil if it isn't installed.
    static let sqlite3 = installed("sqlite3")
    static let curl = installed("curl")
    static let python3 = installed("python3")
    static let unshare = installed("unshare")

    /// The exit code and output of a program that exited by itself.
    struct Result {
        var exitCode: Int32
        var output: String
        var errors: String
    }

    /// Runs a program to its end.
    static func run(
        _ arguments: [String], of program: String = holdfast
    ) throws -> Result {
        let folder = try TemporaryFolder()
        let process = try ChildProcess(
            program, arguments, output: folder.file("output"), errors: folder.file("errors"))
        let ending = try process.wait()
        let exitCode: Int32 =
            switch ending {
            case .exited(let code): code
            case .signalled(let signal): -signal
            }
        return Result(
            exitCode: exitCode, output: try folder.text("output"),
            errors: try folder.text("errors"))
    }

    /// Runs SQLite's shell on a database that a node may be writing to.
    static func query(
        _ file: String, _ statements: String, options: [String] = []
    ) throws -> Result {
        try run(options + ["-cmd", ".timeout 60000", file, statements], of: #require(sqlite3))
    }

    static func installed(_ name: String) -> String? {
        ["/usr/bin/\(name)", "/usr/local/bin/\(name)"]
            .first(where: FileManager.default.isExecutableFile)
    }
}

/// A test's own folder, which is deleted with this object.
final class TemporaryFolder {
    let path: String

    init() throws {
        path =
            FileManager.default.temporaryDirectory
            .appending(path: "holdfast-test-\(UUID().uuidString)").path
        try FileManager.default.createDirectory(
            atPath: path, withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700])
        ProcessGuard.shared.watch(folder: path)
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    func file(_ name: String) -> String { "\(path)/\(name)" }

    func makeFolder(_ name: String) throws {
        try FileManager.default.createDirectory(
            atPath: file(name), withIntermediateDirectories: true)
    }

    func remove(_ name: String) throws { try FileManager.default.removeItem(atPath: file(name)) }

    func text(_ name: String) throws -> String {
        try String(contentsOfFile: file(name), encoding: .utf8)
    }

    func write(_ text: String, to name: String, permissions: Int = 0o600) throws {
        try Data(text.utf8).write(to: URL(filePath: file(name)))
        try FileManager.default.setAttributes(
            [.posixPermissions: permissions], ofItemAtPath: file(name))
    }
}
