import Foundation
import TestSupport

/// `holdfast-stand-in`, run as people and scripts run it.
final class StandInProcess {
    private let process = Process()
    private let errors = Pipe()

    /// The program beside the test bundle, built from the same sources.
    private static let program = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
        .deletingLastPathComponent().appending(path: "holdfast-stand-in")

    init(_ arguments: [String]) throws {
        process.executableURL = Self.program
        process.arguments = arguments
        process.standardError = errors
        try process.run()
    }

    deinit { kill() }

    /// Waits for the program to print its address.
    func address() throws -> String {
        let line = String(decoding: errors.fileHandleForReading.availableData, as: UTF8.self)
        guard let start = line.range(of: #""address":""#) else { throw NeverHappened() }
        return String(line[start.upperBound...].prefix { $0 != "\"" })
    }

    /// Sends SIGKILL.
    func kill() {
        guard process.isRunning else { return }
        Foundation.kill(process.processIdentifier, SIGKILL)
        process.waitUntilExit()
    }

    /// Runs the program until it exits, with this on standard input.
    static func run(
        _ arguments: [String], input: String = ""
    ) throws -> (exitCode: Int32, output: String) {
        let process = Process()
        let (output, source) = (Pipe(), Pipe())
        process.executableURL = program
        process.arguments = arguments
        process.standardInput = source
        process.standardOutput = output
        process.standardError = FileHandle.nullDevice
        try process.run()
        try source.fileHandleForWriting.write(contentsOf: Data(input.utf8))
        try source.fileHandleForWriting.close()
        let text = output.fileHandleForReading.readDataToEndOfFile()
        process.waitUntilExit()
        return (process.terminationStatus, String(decoding: text, as: UTF8.self))
    }
}
