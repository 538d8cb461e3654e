import CommandSupport
import Primitives
import SystemIO

/// The one SSH connection to a machine, at whose other end `install-machine` runs. That script
/// describes the lines that both sides send.
final class MachineSession {
    private let member: SiteMember
    private let process: PipedProcess

    /// The script gives up its lock after a minute without a line.
    private static let heartbeat = Milliseconds.seconds(10)
    private static let chunkBytesMax = 1 << 20

    /// - Parameter script: it travels along, because the machine may have another version.
    init(to member: SiteMember, as user: String, script: [UInt8]) throws {
        self.member = member
        let shell =
            "\(user == "root" ? "" : "sudo -n ")bash -c 'eval \"$(head -c \(script.count))\"'"
        let options = ["-T", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=10"]
        process = try PipedProcess(
            ["ssh"] + options + ["--", "\(user)@\(member.host)", shell], includesErrors: true)
        _ = process.send(script)
        _ = try Thread.start(name: "holdfast-ssh") { [process] in
            repeat {
                SystemClock.sleep(until: SystemClock.monotonicNow() + Self.heartbeat)
            } while process.send([UInt8(ascii: "\n")])
        }
    }

    func close() { process.finish() }

    /// Runs one of the script's functions, and prints what it says.
    /// - Returns: what it has reported.
    @discardableResult
    func call(_ words: [String], input: [UInt8] = []) throws(CommandError) -> Files {
        let quoted = words.map { "$'\($0.utf8.map { "\\x" + Hex.encode([$0]) }.joined())'" }
        _ = process.send("\(quoted.joined(separator: " "))\n".utf8 + input)
        var reports = Files()
        while let line = process.readLine() {
            let parts = line.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
            if line == "@done" { return reports }
            if parts.count == 3, parts[0] == "@", let bytes = Base64.decode(parts[1].utf8) {
                reports[String(parts[2])] = bytes
            } else if !line.isEmpty {
                writeToStandardError("\(member.host): \(line.filter { $0 != "\r" })\n")
            }
        }
        throw CommandError("the installation has stopped at node \(member.id), on \(member.host)")
    }

    /// Writes files below a folder of the machine.
    func put(_ files: Files, in folder: String) throws {
        for (path, bytes) in files.sorted(by: { $0.key < $1.key }) {
            try put(at: "\(folder)/\(path)") { Array(bytes.dropFirst($0).prefix($1)) }
        }
    }

    /// - Parameter read: returns the file's bytes from an offset on, up to a count.
    func put(at path: String, read: (Int, Int) throws -> [UInt8]) throws {
        for offset in stride(from: 0, to: .max, by: Self.chunkBytesMax) {
            let chunk = try read(offset, Self.chunkBytesMax)
            try call(["put", path, "\(offset)", "\(chunk.count)"], input: chunk)
            if chunk.count < Self.chunkBytesMax { return }
        }
    }
}
