import Foundation
import Synchronization
import Testing

extension ClusterTests {
    /// The commands that newcomers type first, as documented except for the ports and the folder.
    @Suite struct ReadmeTests {
        /// Each test takes the next ten ports. They lie below those of the other tests.
        private static let lastPorts = Atomic(Int.random(in: 550..<590))

        /// Runs shell lines, with `scripts/cluster` pointed at the test's own cluster.
        private func type(_ lines: String) throws -> Program.Result {
            let folder = try TemporaryFolder()
            let data = folder.file("cluster")
            let ports = Self.lastPorts.add(1, ordering: .relaxed).newValue
            let typed = lines.replacing("scripts/cluster ", with: "cluster ")
                .replacing(".holdfast/", with: "\(data)/")
                .replacing("\"810", with: "\"\(ports)")
                .replacing("127.0.0.1:810", with: "127.0.0.1:\(ports)")
            return try Program.run(
                [
                    "-euc",
                    """
                    export HOLDFAST_BINARY='\(Program.holdfast)'
                    cluster() {
                        '\(ClusterFiles.repository.path)/scripts/cluster' "$@" --dir '\(data)' \
                            --base-port \(ports)0
                    }
                    trap 'cluster wipe >&2' EXIT
                    \(typed)
                    """,
                ], of: "/bin/bash")
        }

        private func blocks(_ language: String, of page: String) throws -> [String] {
            let file = ClusterFiles.repository.appending(path: page)
            return try String(contentsOf: file, encoding: .utf8)
                .components(separatedBy: "```\(language)\n").dropFirst()
                .map { $0.components(separatedBy: "```")[0] }
        }

        @Test(.enabled(if: Program.curl != nil, "curl is not installed"))
        func readmeCommandsSellASeatDespiteTheLeadersDeath() throws {
            let result = try type(try blocks("sh", of: "README.md").prefix(2).joined())
            #expect(result.exitCode == 0, "\(result.output)\(result.errors)")
            let answer = #"}],"status":"confirmed","amount":4500"#
            #expect(result.output.contains(answer), "\(result.output)\(result.errors)")
        }

        /// Each `print` line has its expected output in a trailing comment.
        @Test func guideProgramPrintsWhatItPromises() throws {
            let guide = "Sources/Documentation/Guides/FirstSale.md"
            let program = try blocks("python", of: guide).joined()
            let result = try type("cluster up\npython3 - <<'END'\n\(program)END\n")
            #expect(result.exitCode == 0, "\(result.output)\(result.errors)")
            let promised = program.split(separator: "\n").filter { $0.hasPrefix("print(") }
                .compactMap { $0.components(separatedBy: "      # ").last }
            #expect(promised.count == 6)
            #expect(result.output.hasSuffix(promised.joined(separator: "\n") + "\n"))
        }
    }
}
