import API
import CommandSupport
import Daemons
import Inspection
import Inventory
import NodeDirectory
import NodeRuntime
import Organizer
import PaymentPrograms
import SeatingPlans
import Sites
import SystemIO
import Telemetry

/// The commands of the program `holdfast`, grouped as its help shows them.
enum CommandLineProgram {
    static var tree: CommandTree {
        CommandTree(
            "holdfast",
            title:
                "holdfast \(ProgramBuild.version): "
                + "a cluster that sells seats and never sells one twice",
            version: (
                "print the version and the formats that matter for upgrades",
                "holdfast \(ProgramBuild.version)\n\(FormatVersions.summary)\n"
                    + "commit \(ProgramBuild.commit)\n"
            ), groups: groups,
            topics: [
                .init(
                    "environment", "variables for a cluster's URL and key",
                    text: ClusterDefaults.help),
                .init("exit-codes", "what the exit codes mean", list: exitCodes),
            ])
    }

    private static var groups: [CommandTree.Group] {
        let shop = [
            DevCommand.command, VenueCommand.command(drawingError: PlanFile.drawingError),
            EventCommand.command, OrderCommand.command(readVenue: Layout.init(venue:)),
        ]
        let cluster = [
            NewClusterCommand.command, ServeCommand.command, ClusterCommand.command,
            BackupCommand.command.service, RestoreCommand.command,
        ]
        let setup = [
            InitCommand.command, CheckCommand.command, CheckShopCommand.command,
            NewNodeCommand.command, NewKeyCommand.command,
        ]
        let services = [
            WebhookCommand.command, MailCommand.command { PageFiles.all }, OffsiteCommand.command,
            ProviderCommand.command,
        ].map(\.service)
        let audit = [
            ReconcileCommand.command, DrawCommand.command,
            BallotCommand.command(readVenue: Layout.init(venue:)),
            CertificateCommand.command,
        ]
        let inspection = [
            VerifyCommand.command, HistoryCommand.command, LogCommand.command, StateCommand.command,
        ]
        return [
            .init("shop", isFeatured: true, shop), .init("cluster", isFeatured: true, cluster),
            .init("setup", setup), .init("service", services),
            .init("audit", audit), .init("inspection", inspection),
        ]
    }

    private static let exitCodes = [
        ("0", "success"), ("1", "failure; see standard error for the reason"),
        ("2", "invalid command line"),
        ("3", "see the help of `draw check`, `ballot check`, `order compare` and `reconcile`"),
        ("77", "`mail --check`: the password is refused"),
        ("130", "stopped immediately by a second SIGINT"),
        (
            "132",
            "(133 on ARM) broken invariant: the program stopped because it reached an impossible "
                + "state. Standard error has \"Fatal error: \" with the invariant's number, which "
                + "the manual explains, and a backtrace. To omit the backtrace, set "
                + "SWIFT_BACKTRACE=enable=no"
        ),
    ]

    static func run(_ arguments: [String]) -> Int32 {
        StopSignal.endProcess()
        FileSystem.makeNewFilesGroupReadable()
        // Checked first, because with an old library these commands would later report damaged
        // files.
        if ["dev", "init", "check", "serve", "restore", "verify", "history", "state"].contains(
            arguments.first),
            let problem = FormatVersions.sqliteProblem
        {
            writeToStandardError("holdfast: \(problem)\n")
            return ExitCode.failure
        }
        // Only the script `holdfast-install` calls this, so the help doesn't list it.
        if arguments.first == "install-site" { return InstallCommand.run(arguments.dropFirst()) }
        if arguments.first == "serve" || arguments.first == "dev" { LocalTime.prepareForThreads() }
        return tree.run(arguments)
    }
}

/// The program's entry point. It contains no closures, because they would belong to the main actor
/// and crash on other threads.
@main
struct Holdfast {
    static func main() {
        exitAtOnce(CommandLineProgram.run(Array(CommandLine.arguments.dropFirst())))
    }
}
