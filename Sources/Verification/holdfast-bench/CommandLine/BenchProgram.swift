import SystemIO

/// The entry point of `holdfast-bench COMMAND …`, which loads a cluster and verifies the results.
@main
enum BenchProgram {
    private static let help = """
        holdfast-bench: load a Holdfast cluster, and verify the results

        USAGE: holdfast-bench COMMAND [OPTIONS]

        COMMANDS
        \(WorkloadKind.allCases.map(line).joined(separator: "\n"))
          peak        hold, pay and browse at fixed rates, as browsers do
          follow      follow the seats of an event on many connections
          crowd       fill a waiting room, then sell a stadium to the people it admits
          sale        sell out a stadium, then verify every acknowledged result
          help        print this help; for a command, use `holdfast-bench COMMAND --help`

        EXIT CODES
          0  success    1  failure, or wrong results; see the output for details
          2  invalid command line

        """

    private static func line(of kind: WorkloadKind) -> String {
        "  \(kind.rawValue.padded(to: 12))\(kind.summary), and measure"
    }

    static func main() {
        do throws(BenchError) {
            let isClean = try run(CommandLine.arguments.dropFirst())
            exitAtOnce(isClean ? ExitCode.success : ExitCode.failure)
        } catch {
            writeToStandardError("holdfast-bench: \(error)\n")
            guard case .usage = error else { exitAtOnce(ExitCode.failure) }
            writeToStandardError("See `holdfast-bench --help`.\n")
            exitAtOnce(ExitCode.usage)
        }
    }

    private static func command(named name: String) -> (any BenchCommand)? {
        switch name {
        case "peak": PeakSetup()
        case "follow": FollowCommand()
        case "crowd": CrowdOptions()
        case "sale": SaleOptions()
        default: WorkloadKind(rawValue: name).map { LoadOptions(kind: $0) }
        }
    }

    /// - Returns: whether the run found nothing wrong.
    private static func run(_ arguments: ArraySlice<String>) throws(BenchError) -> Bool {
        guard let name = arguments.first else { throw .usage("missing command") }
        let defaults = command(named: name)
        if name == "help" || asksForHelp(arguments) {
            writeToStandardOutput(defaults?.help ?? help)
            return true
        }
        guard let defaults else { throw .usage("unknown command '\(name)'") }
        let (command, form) = try defaults.parse(arguments.dropFirst())
        let loop: EventLoop
        do { loop = try EventLoop(wakeup: Wakeup()) } catch { throw BenchError(error) }
        var isClean = true
        try command.run(on: loop, at: ClusterNodes(command.nodes)) { report in
            if form == .json { writeToStandardError(report.text) }
            writeToStandardOutput(form == .json ? report.json : report.text)
            isClean = isClean && report.isClean
        }
        return isClean
    }
}
