import CommandSupport
import Daemons
import Inspection
import NodeDirectory
import NodeRuntime
import Organizer
import PaymentPrograms
import SystemIO
import Telemetry

/// `holdfast COMMAND …`.
enum CommandLineProgram {
    static var commands: [Subcommand] {
        [
            NewClusterCommand.command, NewNodeCommand.command, NewKeyCommand.command,
            InitCommand.command, CheckCommand.command,
            CheckShopCommand.command, ServeCommand.command, BackupCommand.command,
            OffsiteCommand.command,
            RestoreCommand.command,
            ClusterCommand.command, VenueCommand.command, EventCommand.command,
            OrderCommand.command,
            DrawCommand.command,
            BallotCommand.command,
            CertificateCommand.command,
            WebhookCommand.command, MailCommand.command { PageFiles.all },
            provider, VerifyCommand.command, HistoryCommand.command, LogCommand.command,
            StateCommand.command,
        ]
    }

    private static var provider: Subcommand {
        Subcommand(
            "provider", "run the simulated payment provider", help: ProviderCommand.help,
            ProviderCommand.syntax
        ) { ProviderCommand.serve(try ProviderArguments($0), logger: .ofProcess) }
    }

    private static var help: String {
        let list = commands.map { command in
            let gap = String(repeating: " ", count: 13 - command.name.count)
            return "  \(command.name)\(gap)\(command.summary)"
        }.joined(separator: "\n")
        return """
            holdfast \(ProgramBuild.version): a cluster that sells seats and never sells one twice

            USAGE: holdfast COMMAND [OPTIONS]

            COMMANDS
            \(list)
              version      print the version and the formats that matter for upgrades
              help         print this help; for a command, use `holdfast COMMAND --help`

            EXIT CODES
              0    success
              1    failure; see standard error for the reason
              2    invalid command line
              130  stopped immediately by a second SIGINT
              132  (133 on ARM) broken invariant: the program stopped because it reached an
                   impossible state. Standard error has "Fatal error: " with the invariant's number,
                   which the manual explains, and a backtrace. To omit the backtrace, set
                   SWIFT_BACKTRACE=enable=no

            """
    }

    static func run(_ arguments: [String]) -> Int32 {
        StopSignal.endProcess()
        FileSystem.restrictNewFiles()
        let rest = Array(arguments.dropFirst())
        // Checked first, because with an old library these commands would later report damaged
        // files.
        if ["init", "check", "serve", "restore", "verify", "history", "state"].contains(
            arguments.first),
            let fault = FormatVersions.libraryFault
        {
            writeToStandardError("holdfast: \(fault)\n")
            return ExitCode.failure
        }
        if let command = commands.first(where: { $0.name == arguments.first }) {
            return command.run(rest)
        }
        switch arguments.first {
        case "version", "--version", "-V":
            writeToStandardOutput(
                "holdfast \(ProgramBuild.version)\n\(FormatVersions.summary)\n"
                    + "commit \(ProgramBuild.commit)\n")
            return ExitCode.success
        case "help", "--help", "-h":
            writeToStandardOutput(help)
            return ExitCode.success
        case nil:
            writeToStandardError(help)
            return ExitCode.usage
        case let unknown?:
            writeToStandardError(
                "holdfast: unknown command \(unknown); see `holdfast --help`\n")
            return ExitCode.usage
        }
    }
}
