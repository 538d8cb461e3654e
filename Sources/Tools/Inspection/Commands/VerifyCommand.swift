package import CommandSupport
import HTTPProtocol
import NodeDirectory
import Primitives
import SystemIO

/// `holdfast verify DIR|FILE`: checks a stopped node's directory, a backup folder or a backup file,
/// and prints the result.
package enum VerifyCommand {
    private static let description = """
        Prints a line for each check: the directory's node; every shard's file, with SQLite's own
        check, its digest and seal, its seats against its holds, orders and booked_seats, and its
        money; the log; and whether all shards reach the same state. The last line has that state's
        digest. It equals `state_digest` in GET /cluster/status of every node that has applied the
        same entries.

        For a backup FILE, or a folder of `holdfast backup --follow`, it compares every byte with
        its checksum. For a folder, it prints the span of time that can be restored, and the age of
        the newest entry. If that program has only just started, the command waits for its first
        snapshot.

        Exits with 0 if a node can start with this data, and with 1 if something is wrong.
        """

    package static var command: Subcommand {
        Subcommand(
            "verify", "check the data directory of a stopped node, or a backup",
            forms: ["DIR|FILE [--json]"], description: description,
            parameters: [.stoppedNode.file, .json],
            examples: ["holdfast verify /var/lib/holdfast"]
        ) { arguments in
            let directory = arguments.positionals[0]
            if FileSystem.isFile(directory) {
                return try verify(backup: directory, arguments.form)
            }
            FirstSnapshot(folder: directory, isQuiet: arguments.has("--json")).wait()
            if BackupFolder.exists(directory) {
                return try verify(try BackupFolder(directory), arguments.form)
            }
            let verification = try Verification(of: try StoppedNode(directory: directory))
            switch arguments.form {
            case .json:
                writeJSON {
                    $0.field("directory", directory)
                    verification.writeVerification(to: &$0)
                }
            case .text:
                writeToStandardOutput("\(verification.text)\n\(verdict(verification, directory))\n")
            }
            return verification.isSound ? ExitCode.success : ExitCode.failure
        }
    }

    private static func verify(backup file: String, _ form: ParsedArguments.Form) throws -> Int32 {
        let backup = try BackupFile(file)
        try backup.check()
        let manifest = backup.manifest
        switch form {
        case .json:
            writeJSON { object in
                object.field("file", file)
                object.field("sound", true)
                object.field("newest_entry_age_seconds", age(of: manifest.clock))
                object.object("state_digest") { manifest.writeDigest(to: &$0) }
            }
        case .text:
            writeToStandardOutput(
                "\(file) is sound: \(manifest.summary)\n\(ageLine(manifest.clock))")
        }
        return ExitCode.success
    }

    private static func verify(_ folder: BackupFolder, _ form: ParsedArguments.Form) throws -> Int32
    {
        let spans = try folder.check()
        let newest = spans.last?.last.time ?? .zero
        switch form {
        case .json:
            writeJSON { object in
                object.field("directory", folder.path)
                object.field("sound", true)
                object.field("newest_entry_age_seconds", age(of: newest))
                object.array("spans") { list in
                    for (first, last) in spans {
                        list.object { span in
                            span.field("first_index", first.index.rawValue)
                            span.field("from", first.time.text)
                            span.field("last_index", last.index.rawValue)
                            span.field("until", last.time.text)
                        }
                    }
                }
            }
        case .text:
            writeToStandardOutput(
                "\(folder.path) is sound. It can restore\n"
                    + spans.map { "  from \($0.first), to \($0.last)\n" }
                    .joined(separator: "  and, after a gap,\n") + ageLine(newest))
        }
        return ExitCode.success
    }

    /// In seconds. Nil if the log has no command yet.
    private static func age(of time: WallTime) -> Int64? {
        time > .zero ? (SystemClock.wallNow() - time).rawValue / 1_000 : nil
    }

    /// Says how old the backup's newest entry is. No backup can show whether something happened
    /// after its end, but its owner can judge that from the age.
    private static func ageLine(_ time: WallTime) -> String {
        guard let seconds = age(of: time) else { return "It has no event and no sale.\n" }
        guard seconds >= 0 else { return "Its newest entry is ahead of this machine's clock.\n" }
        let units: [(Int64, String)] = [(86_400, "days"), (3_600, "hours"), (60, "minutes")]
        let (size, unit) = units.first { seconds >= 2 * $0.0 } ?? (1, "s")
        return
            "Its newest entry is \(seconds / size) \(unit) old. Anything later is not in it.\n"
    }

    private static func verdict(_ verification: Verification, _ directory: String) -> String {
        guard verification.isSound, let digest = verification.digest else {
            return "\(directory) is FLAWED. If you start this node, it sets a damaged log or shard "
                + "aside and gets the other members' state; with a damaged identity it can't "
                + "start. See Sources/Documentation/Operations/Runbook/Inspection.md"
        }
        return "\(directory) is sound: state_digest \(Hex.encode(digest.value)) at entry "
            + "\(digest.index.rawValue)"
    }
}

/// Writes one JSON object on one line.
func writeJSON(_ write: (inout JSONObjectWriter) -> Void) {
    var bytes: [UInt8] = []
    bytes.appendJSONObject(write)
    writeToStandardOutput(json: bytes)
}

extension Parameter {
    static let stoppedNode = positional(
        "DIR",
        "the `data_dir` of the node's configuration. Stop the node first. It can't start while",
        "this command runs. The command changes nothing in DIR")
}
