import SystemIO

/// The simulator's command line, `holdfast-sim COMMAND …`. It chooses the command, and prints help
/// and usage errors.
enum SimulationProgram {
    private static let help = """
        holdfast-sim: simulate whole clusters in one thread and in virtual time

        The nodes use the server's core, log and frames. Clocks, disks, files, the network and the
        payment provider are models that fail according to a plan. After every step, checkers
        compare the results with what was promised. The same seed, plan and program always give
        the same run.

        USAGE: holdfast-sim COMMAND [OPTIONS]

        COMMANDS
          run     run seeds; report broken promises and how to replay them
          shrink  reduce a failing seed's plan to a minimum
          plan    print a seed's faults, one per line, in the format of --plan
          mutants search for a seed that catches each planted bug, and print a table
          speed   measure how much virtual time passes per second
          check   check whether a recorded history is linearizable
          help    print this help; for a command, use `holdfast-sim COMMAND --help`

        EXIT CODES
          0  no promise was broken    1  a promise was broken; see the output
          2  invalid command line    `check` has its own codes

        """

    /// Runs the command that the arguments name, and returns the exit code.
    /// - Parameter arguments: including the program's own name.
    static func run(_ arguments: [String]) -> Int32 {
        let program = arguments.first ?? "holdfast-sim"
        let rest = Array(arguments.dropFirst(2))
        let wantsHelp = asksForHelp(rest)
        do throws(UsageError) {
            switch arguments.dropFirst().first {
            case "run" where wantsHelp: return answer(RunCommand.help)
            case "shrink" where wantsHelp: return answer(ShrinkCommand.help)
            case "plan" where wantsHelp: return answer(PlanCommand.help)
            case "mutants" where wantsHelp: return answer(MutantsCommand.help)
            case "speed" where wantsHelp: return answer(SpeedCommand.help)
            case "check" where wantsHelp: return answer(CheckCommand.help)
            case "run": return RunCommand(program, try RunOptions(rest)).run()
            case "shrink": return try ShrinkCommand(program, rest).run()
            case "plan": return try PlanCommand.run(rest)
            case "mutants": return try MutantsCommand(rest).run()
            case "speed": return try SpeedCommand.run(program, rest)
            case "check": return CheckCommand.run(rest)
            case "help", "--help", "-h": return answer(help)
            case nil: throw UsageError("missing command")
            case let unknown?: throw UsageError("unknown command '\(unknown)'")
            }
        } catch {
            complain("holdfast-sim: \(error)\nSee `holdfast-sim --help`.\n")
            return ExitCode.usage
        }
    }

    static func answer(_ text: String) -> Int32 {
        writeToStandardOutput(text)
        return ExitCode.success
    }

    static func complain(_ text: String) { writeToStandardError(text) }
}

@main
struct HoldfastSim {
    static func main() {
        exitAtOnce(SimulationProgram.run(CommandLine.arguments))
    }
}
