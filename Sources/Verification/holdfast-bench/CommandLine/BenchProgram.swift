import SystemIO

/// `holdfast-bench COMMAND …`.
enum BenchProgram {
    private static let help = """
        holdfast-bench: load a Holdfast cluster, and verify the results

        USAGE: holdfast-bench COMMAND [OPTIONS]

        COMMANDS
        \(WorkloadKind.allCases.map { $0.line }.joined(separator: "\n"))
          peak        hold, pay and browse at fixed rates, as browsers do
          follow      follow the seats of an event on many connections
          crowd       fill a waiting room, then sell a stadium to the people it admits
          sale        sell out a stadium, then verify every acknowledged result
          help        print this help; for a command, use `holdfast-bench COMMAND --help`

        EXIT CODES
          0  success    1  failure, or wrong results; see the output for details
          2  invalid command line

        """

    /// Runs the command in the arguments, which exclude the program's name. Returns the exit code.
    static func run(_ arguments: [String]) -> Int32 {
        let rest = arguments.dropFirst()
        if asksForHelp(rest) {
            if let kind = arguments.first.flatMap(WorkloadKind.init) {
                return answer(LoadCommand.help(kind))
            }
            switch arguments.first {
            case "peak": return answer(PeakCommand.help)
            case "follow": return answer(FollowCommand.help)
            case "crowd": return answer(CrowdCommand.help)
            case "sale": return answer(SaleCommand.help)
            default: return answer(help)
            }
        }
        do throws(BenchError) {
            if let kind = arguments.first.flatMap(WorkloadKind.init) {
                return exitCode(try LoadCommand.run(kind, rest))
            }
            switch arguments.first {
            case "peak": return exitCode(try PeakCommand.run(rest))
            case "follow": return exitCode(try FollowCommand.run(rest))
            case "crowd": return exitCode(try CrowdCommand.run(rest))
            case "sale": return exitCode(try SaleCommand.run(rest))
            case "help", "--help", "-h": return answer(help)
            case nil: throw .usage("missing command")
            case let unknown?: throw .usage("unknown command '\(unknown)'")
            }
        } catch {
            complain("holdfast-bench: \(error)\n")
            guard case .usage = error else { return ExitCode.failure }
            complain("See `holdfast-bench --help`.\n")
            return ExitCode.usage
        }
    }

    private static func exitCode(_ isClean: Bool) -> Int32 {
        isClean ? ExitCode.success : ExitCode.failure
    }

    private static func answer(_ text: String) -> Int32 {
        writeToStandardOutput(text)
        return ExitCode.success
    }

    static func print(_ form: ReportForm, text: String, json: String) {
        switch form {
        case .text:
            writeToStandardOutput(text)
        case .json:
            complain(text)
            writeToStandardOutput(json)
        }
    }

    private static func complain(_ text: String) { writeToStandardError(text) }

    /// Creates an event loop on this thread.
    static func loop() throws(BenchError) -> EventLoop {
        do throws(SystemError) {
            return try EventLoop(wakeup: try Wakeup())
        } catch {
            throw BenchError(error)
        }
    }

    /// A random name that makes this run's keys unique.
    static func drawRunName() -> String {
        var random = SecureRandom()
        return String(random.nextUInt64() >> 32, radix: 36)
    }
}

extension WorkloadKind {
    /// Its line in the list of commands.
    fileprivate var line: String {
        "  \(rawValue)\(String(repeating: " ", count: 12 - rawValue.count))\(summary), and measure"
    }
}
