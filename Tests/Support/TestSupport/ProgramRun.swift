import Foundation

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
