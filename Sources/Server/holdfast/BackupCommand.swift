import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast backup URL --to FILE`.
enum BackupCommand {
    private static let help = """
        USAGE: holdfast backup URL --to FILE [OPTIONS]

        URL is the address of any node. Prefer one that isn't the leader, for example:
        `holdfast backup http://127.0.0.1:8102 --to monday.tar --key-file key`.
        The backup has everything sold before you ran the command, and nothing sold later. A node
        without a leader sends all that its log has, and the command reports how far that goes.

        OPTIONS
          --to FILE          the backup file. It appears once the backup is complete, checked and
                             on disk. Until then its name ends in .part. You can delete a .part
                             file that a killed command has left behind
          --replace          replace FILE if it exists, once the new backup is complete
          --key-file FILE    file with an operator's or administrator's key
          --rate BYTES       download at most this many bytes per second. The node also has its
                             own limit, `snapshot_bytes_per_second_max`

        FILE is a tar archive of SQLite files. `holdfast restore` makes a new cluster from it.
        It has all of the cluster's data, such as holds, orders, user ids and allotment codes, so
        keep it as safe as an administrator's key.

        """

    static var command: Subcommand {
        Subcommand(
            "backup", "back up a running cluster to one file", help: help,
            CommandSyntax(
                words: ["URL"], repeatable: ["--to", "--key-file", "--rate"], flags: ["--replace"])
        ) { arguments in
            let download = try BackupDownload(arguments)
            writeToStandardOutput(try download.run(ClusterClient(keyFile: arguments.keyFile)))
            return ExitCode.success
        }
    }
}
