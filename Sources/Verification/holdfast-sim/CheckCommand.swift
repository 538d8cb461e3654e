import SaleChecks
import SystemIO

/// `holdfast-sim check`: reads a recorded history of requests and answers, and prints whether it is
/// linearizable.
enum CheckCommand {
    private enum ExitCode {
        static let linearizable: Int32 = 0
        static let contradictory: Int32 = 1
        static let undecided: Int32 = 2
        /// EX_USAGE of sysexits.h: the command line or the file is invalid.
        static let unreadable: Int32 = 64
    }

    static let help = """
        holdfast-sim check [--steps N] FILE

        Checks whether a history of holds, commits, releases, expiries and linearizable reads is
        linearizable. It is if every answer fits one order of the operations, each of which takes
        effect between its call and its return. Operations without an answer may take effect at
        any time after their call, or never. FILE has a JSON object on each line, as described at
        `HistoryReader` in Sources/Verification/SaleChecks/Histories.

          --steps N   give up on a part of the history after N steps; 5000000 by default

        EXIT CODES
          0  linearizable
          1  not linearizable; the output has the contradictory lines
          2  undecided; the command gave up
          64 invalid command line or file

        """

    /// Returns the exit code.
    static func run(_ arguments: [String]) -> Int32 {
        var limits = LinearizabilityCheck.Limits()
        do throws(UsageError) {
            let parsed = try ParsedArguments(
                arguments, CommandSyntax(positionals: ["FILE"], repeatable: ["--steps"]))
            if let steps = try parsed.integer("--steps", in: 1...Int.max) {
                limits.stepsMax = steps
            }
            return checkFile(parsed.positionals[0], limits)
        } catch {
            return refuse("\(error)")
        }
    }

    private static func checkFile(_ path: String, _ limits: LinearizabilityCheck.Limits) -> Int32 {
        let file: [UInt8]
        do {
            file = try readFile(path == "-" ? "/dev/stdin" : path)
        } catch {
            return refuse("\(error)")
        }
        let history: History
        do {
            history = try HistoryReader.history(file)
        } catch {
            return refuse("\(path): \(error)")
        }
        return report(LinearizabilityCheck.verdict(of: history, limits: limits), file)
    }

    private static func refuse(_ message: String) -> Int32 {
        SimulationProgram.complain("holdfast-sim: \(message)\n")
        return ExitCode.unreadable
    }

    // MARK: the report

    private static func report(_ verdict: Verdict, _ file: [UInt8]) -> Int32 {
        let counts = verdict.counts
        let size =
            "\(counts.ok) done, \(counts.refused) refused, \(counts.unknown) unknown, "
            + "\(counts.localReads) local reads left out; \(counts.components) parts, "
            + "\(counts.steps) steps\n"
        switch verdict.judgement {
        case .linearizable:
            writeToStandardOutput("linearizable: " + size)
            return ExitCode.linearizable
        case .contradictory(let contradictions):
            let lines = file.split(separator: UInt8(ascii: "\n"))
            writeToStandardOutput("NOT linearizable: " + size)
            for contradiction in contradictions.prefix(contradictionsMax) {
                writeToStandardOutput(describe(contradiction, lines))
            }
            if contradictions.count > contradictionsMax {
                writeToStandardOutput(
                    "and \(contradictions.count - contradictionsMax) more contradictions\n")
            }
            return ExitCode.contradictory
        case .undecided(let doubts):
            writeToStandardOutput("undecided: " + size)
            for doubt in doubts { writeToStandardOutput("  \(doubt)\n") }
            return ExitCode.undecided
        }
    }

    private static let contradictionsMax = 10

    private static func describe(
        _ contradiction: Contradiction, _ lines: [ArraySlice<UInt8>]
    ) -> String {
        let numbers = contradiction.operations.map { History.line(of: $0) }
        return "  \(contradiction.reason)\n"
            + numbers.map { number in
                "    line \(number): \(String(decoding: lines[number - 1], as: UTF8.self))\n"
            }.joined()
    }
}
