import Foundation
import Testing

// Tests scripts/parts/prerequisites on machines that lack something. Each machine is a folder with
// the programs that it has, so the real machine is neither consulted nor changed.

@Suite struct PrerequisitesTests {
    @Test func prerequisitesAreSilentIfNothingIsMissing() throws {
        let result = try Machine(has: [.swift("6.3.1"), .header, .shell]).check()
        #expect(result == Machine.Result(exitCode: 0, errors: "", calls: []))
    }

    @Test func missingPrerequisitesAreInstalledAsRoot() throws {
        let machine = try Machine(has: [.swift("6.3.1"), .shell, .aptGet(.works), .root])
        let result = try machine.check()
        #expect(result.exitCode == 0)
        #expect(result.errors.contains("libsqlite3-dev is missing: installing it with apt-get"))
        #expect(
            result.calls == [
                "apt-get update -q",
                "apt-get install -y -q --no-install-recommends libsqlite3-dev",
            ])
    }

    @Test func prerequisitesAreInstalledThroughPasswordlessSudo() throws {
        let machine = try Machine(has: [.swift("6.3.1"), .shell, .aptGet(.works), .sudo])
        let result = try machine.check()
        #expect(result.exitCode == 0)
        #expect(result.calls.filter { $0.hasPrefix("sudo -n") }.count >= 2)
        #expect(result.calls.last?.hasSuffix("libsqlite3-dev") == true)
    }

    /// Nobody is there to type a password.
    @Test func installCommandIsPrintedIfTheUserIsNotRoot() throws {
        let result = try Machine(has: [.swift("6.3.1"), .aptGet(.works)]).check()
        #expect(result.exitCode == 1)
        #expect(
            result.errors == """
                error: SQLite's header sqlite3.h and its library are missing. Do this:
                    sudo apt-get update && sudo apt-get install -y libsqlite3-dev

                """)
        #expect(result.calls == [])
    }

    @Test func installCommandIsPrintedIfTheInstallationFails() throws {
        let machine = try Machine(has: [.swift("6.3.1"), .aptGet(.fails), .root])
        let result = try machine.check()
        #expect(result.exitCode == 1)
        #expect(result.errors.hasSuffix("apt-get update && apt-get install -y libsqlite3-dev\n"))
        #expect(!result.errors.contains("sudo"))
    }

    @Test func missingPrerequisiteIsNamedWithoutAptGet() throws {
        let result = try Machine(has: [.swift("6.3.1"), .root]).check()
        #expect(result.exitCode == 1)
        #expect(result.errors.contains("sqlite3.h"))
        #expect(result.errors.contains("with this system's package manager"))
        #expect(!result.errors.contains("apt-get"))
    }

    @Test func missingSwiftIsReported() throws {
        let result = try Machine(has: [.header, .shell]).check()
        #expect(result.exitCode == 1)
        #expect(result.errors.contains("swift is not on the PATH"))
        #expect(result.errors.contains("6.3 or later"))
    }

    @Test(arguments: [("5.10.1", "5.10.1"), ("6.2.4", "6.2.4"), ("", "an unknown version")])
    func outdatedSwiftIsReported(_ version: String, _ shown: String) throws {
        let result = try Machine(has: [.swift(version), .header, .shell]).check()
        #expect(result.exitCode == 1)
        #expect(result.errors.contains("this is Swift \(shown == version ? shown : "of " + shown)"))
    }

    @Test(arguments: ["6.3", "6.3.1", "6.10", "7.0"])
    func laterSwiftIsAccepted(_ version: String) throws {
        #expect(try Machine(has: [.swift(version), .header, .shell]).check().exitCode == 0)
    }

    /// The build doesn't need the shell, but some checks are skipped without it.
    @Test func missingSQLiteShellGivesOnlyANote() throws {
        let result = try Machine(has: [.swift("6.3.1"), .header]).check()
        #expect(result.exitCode == 0)
        #expect(result.errors.contains("note: the program sqlite3 is missing: no file is read."))
        #expect(result.errors.contains("with this system's package manager"))
    }

    @Test func sqliteShellIsInstalledIfPermitted() throws {
        let machine = try Machine(has: [.swift("6.3.1"), .header, .aptGet(.works), .root])
        let result = try machine.check()
        #expect(result.exitCode == 0)
        #expect(result.calls.last == "apt-get install -y -q --no-install-recommends sqlite3")
    }
}

private struct Machine {
    enum Part {
        /// The version that `swift --version` prints.
        case swift(String)
        case header
        case shell
        case aptGet(Outcome)
        case root
        /// Without a password.
        case sudo
    }

    enum Outcome { case works, fails }

    struct Result: Equatable {
        var exitCode: Int32
        /// Standard error. Standard output stays empty, because scripts use it for results.
        var errors: String
        /// The calls to apt-get and sudo.
        var calls: [String]
    }

    private let folder: TemporaryFolder

    init(has parts: [Part]) throws {
        folder = try TemporaryFolder()
        try folder.makeFolder("bin")
        for tool in ["bash", "sed", "sort", "env", "touch", "true"] {
            try FileManager.default.createSymbolicLink(
                atPath: folder.file("bin/\(tool)"), withDestinationPath: "/usr/bin/\(tool)")
        }
        try add("id", "echo 1000")
        try add("sudo", "exit 1")
        for part in parts { try add(part) }
    }

    private func add(_ part: Part) throws {
        switch part {
        case .swift(let version): try add("swift", "echo 'Swift version \(version) (swift)'")
        case .header: try folder.write("", to: "sqlite3.h")
        case .shell: try add("sqlite3", "exit 0")
        case .root: try add("id", "echo 0")
        case .sudo:
            try add("sudo", #"echo "sudo $*" >>'\#(folder.file("calls"))'; shift; exec "$@""#)
        case .aptGet(.fails): try add("apt-get", "exit 100")
        case .aptGet(.works):
            try add(
                "apt-get",
                """
                echo "apt-get $*" >>'\(folder.file("calls"))'
                case "$*" in
                install*libsqlite3-dev) touch '\(folder.file("sqlite3.h"))' ;;
                install*sqlite3) touch '\(folder.file("installed"))' ;;
                esac
                """)
        }
    }

    /// A separate process writes the file. Otherwise another test's child could inherit a
    /// descriptor that is open for writing, and the program couldn't be run (ETXTBSY).
    private func add(_ program: String, _ script: String) throws {
        let write = #"printf '#!/bin/bash\n%s\n' "$1" >"$2" && chmod 755 "$2""#
        let result = try Program.run(
            ["-c", write, "bash", script, folder.file("bin/\(program)")], of: "/bin/bash")
        #expect(result.exitCode == 0)
    }

    /// Calls the checks as scripts/test does, but looks for the header in the machine's folder.
    func check() throws -> Result {
        let file = ClusterFiles.repository.appending(path: "scripts/parts/prerequisites").path
        let script = """
            set -euo pipefail
            export PATH='\(folder.file("bin"))'
            . '\(file)'
            has_sqlite() { [ -e '\(folder.file("sqlite3.h"))' ]; }
            require_build_tools
            wish_for_sqlite_shell 'no file is read'
            """
        let result = try Program.run(["-c", script], of: "/bin/bash")
        #expect(result.output == "")
        let calls = (try? folder.text("calls")) ?? ""
        return Result(
            exitCode: result.exitCode, errors: result.errors,
            calls: calls.split(separator: "\n").map(String.init))
    }
}
