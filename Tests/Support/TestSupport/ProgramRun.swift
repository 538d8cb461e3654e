import Foundation

// Helpers for tests that run programs and need scratch files.

/// The folder with `Package.swift`.
package let repository = #filePath.split(separator: "/Tests/").dropLast()
    .joined(separator: "/Tests/")

/// Runs a program to its end, in the repository's folder and without input.
package struct ProgramRun {
    package let exitCode: Int32
    package let output: String
    package let errors: String

    /// - Parameter environment: variables in addition to those of the tests.
    package init(
        _ program: String, _ arguments: [String], environment: [String: String] = [:]
    ) throws {
        let process = Process()
        process.executableURL = URL(filePath: program)
        process.arguments = arguments
        process.currentDirectoryURL = URL(filePath: repository)
        process.environment = ProcessInfo.processInfo.environment.merging(environment) { $1 }
        process.standardInput = FileHandle.nullDevice
        let pipes = (output: Pipe(), errors: Pipe())
        (process.standardOutput, process.standardError) = (pipes.output, pipes.errors)
        try process.run()
        func text(_ pipe: Pipe) -> String {
            String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        }
        output = text(pipes.output)
        errors = text(pipes.errors)
        process.waitUntilExit()
        exitCode = process.terminationStatus
    }

    /// Runs a script for bash, which ends at its first error.
    package init(script: String, _ arguments: String...) throws {
        try self.init("/bin/bash", ["-euc", script, "bash"] + arguments)
    }
}

/// A directory for one test, which is removed with the value.
package final class TemporaryDirectory {
    /// The directory's path.
    package let path: String

    /// - Parameter inMemory: prefers a folder in memory, because syncing is free there.
    package init(inMemory: Bool = false) throws {
        let memory = "/dev/shm"
        let parent =
            inMemory && FileManager.default.isWritableFile(atPath: memory)
            ? memory : FileManager.default.temporaryDirectory.path
        path = "\(parent)/holdfast-\(UUID().uuidString)"
        try FileManager.default.createDirectory(
            atPath: path, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    /// The path of a file in it.
    package func file(_ name: String) -> String { "\(path)/\(name)" }

    /// Writes a file, and returns its path.
    package func write(_ name: String, _ text: String) throws -> String {
        try Data(text.utf8).write(to: URL(fileURLWithPath: file(name)))
        return file(name)
    }

    /// Creates a symbolic link, and its parent directory.
    package func link(_ name: String, to target: String) throws {
        let link = URL(fileURLWithPath: file(name))
        try FileManager.default.createDirectory(
            at: link.deletingLastPathComponent(), withIntermediateDirectories: true)
        try FileManager.default.createSymbolicLink(
            atPath: link.path, withDestinationPath: target)
    }
}
