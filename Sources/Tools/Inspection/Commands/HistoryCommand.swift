package import CommandSupport
import HTTPProtocol
import NodeDirectory
import SystemIO

/// `holdfast history DIR EVENT_ID SEAT_ID`.
package enum HistoryCommand {
    private static let description = """
        Prints everything that a node still knows about one seat, oldest first: holds, releases,
        expiries, payments, bookings and cancellations, with their log entries as far as the log
        goes back. Then it prints the seat's current state. Most requests for a taken seat are
        rejected immediately and aren't logged. To explain such a rejection, compare its time with
        the times here.
        """

    package static var command: Subcommand {
        Subcommand(
            "history", "show who had a seat, and when", description: description,
            parameters: [.stoppedNode, .word("EVENT_ID"), .word("SEAT_ID"), .json],
            examples: ["holdfast history /var/lib/holdfast evt_… Stalls-A-1"]
        ) { arguments in
            let (event, seat) = (arguments.words[1], arguments.words[2])
            let history = try SeatHistory(
                ofSeat: seat, event: event, in: try StoppedNode(directory: arguments.words[0]))
            switch arguments.form {
            case .text: writeToStandardOutput(history.text)
            case .json:
                writeJSON {
                    $0.field("event_id", event)
                    $0.field("seat_id", seat)
                    history.writeHistory(to: &$0)
                }
            }
            return ExitCode.success
        }
    }
}
