package import CommandSupport
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// `holdfast draw check` and `holdfast draw beacon`.
///
/// A draw shuffles the buyers who were in a waiting room's lobby when the sale opened. A beacon is
/// a public source of randomness, whose value goes into the draw. `check` verifies a draw (see
/// `DrawCheck`), and `beacon` delivers the value (see `BeaconFetcher`).
package enum DrawCommand {
    private static let checkDescription = """
        It reads the public data of a draw, recomputes the order, and shows what it is based on. You
        need no key.

        It exits with 0 if the order follows from the secret, the list and the beacon's real value,
        and with 1 if something is wrong or the draw can't be read. It exits with 3 if nothing is
        wrong, but the value was not compared or the draw has none.
        """

    private static let beaconDescription = """
        It fetches the round that a waiting room or a ballot names from drand, and passes it in with
        an organizer's key. Start it at any time before the sale. With EVENT, it ends when that
        event's draws have their values. Without, it serves all events until you stop it.
        """

    package static var command: Subcommand {
        Subcommand(
            "draw", "verify a waiting room's draw, or pass in a beacon's value",
            verbs: [
                Subcommand(
                    "check", "recompute a draw's order from its public data",
                    description: checkDescription,
                    parameters: evidence(from: "queue") + [
                        .option("--ticket TICKET", "show this ticket's place, and why it has it"),
                        .keyFile("a buyer's key, if reading a ticket requires one").repeatable,
                    ],
                    examples: [
                        "holdfast draw check https://tickets.example.org evt_… --saved queue.json"
                    ], action: check),
                Subcommand(
                    "beacon", "fetch a draw's value from drand, and pass it in",
                    description: beaconDescription,
                    parameters: [
                        .positional("[EVENT]"),
                        .option(
                            "--drand URL",
                            "a relay to ask instead of drand's five public ones.",
                            "Several relays are tried in turn"
                        ).repeatable,
                        .urls,
                        .organizerKey,
                    ],
                    examples: ["holdfast draw beacon evt_… --key-file admin-key"],
                    action: passBeacon
                ).service,
            ])
    }

    /// The parameters that `draw check` and `ballot check` share.
    static func evidence(from route: String) -> [Parameter] {
        [
            .positionalURL("the address of the shop, or of any node"),
            .positional("EVENT"),
            .option(
                "--value HEX",
                "the randomness of the beacon's round, which you got from drand yourself"),
            .option(
                "--saved FILE",
                "an earlier answer of GET /events/EVENT/\(route), yours or someone else's. An",
                "answer from after the lobby or ballot closed, and before the round appeared,",
                "proves that the list wasn't chosen to suit the value"
            ).repeatable,
        ]
    }

    private static func passBeacon(_ arguments: ParsedArguments) throws -> Int32 {
        var fetcher = try BeaconFetcher(arguments)
        guard let event = arguments.positionals.first else { try fetcher.run() }
        return try fetcher.run(for: event)
    }

    private static func check(_ arguments: ParsedArguments) throws -> Int32 {
        let evidence = try DrawEvidence(arguments)
        let ticket = try arguments.value("--ticket").map { text in
            guard let ticket = TicketID(text) else {
                throw CommandError.misused("--ticket: \(text) is not a waiting room's ticket")
            }
            return ticket
        }
        let queue =
            arguments.positionals[0].withoutTrailingSlashes
            + path("/events", arguments.positionals[1], "/queue")
        let client = try ClusterClient(keyFile: arguments.keyFile, of: "a buyer")
        // The answer lists every price, and each row of a stadium may have its own.
        let answer = try client.answer(
            to: ClusterClient.Call(method: .get, url: queue, bodyBytesMax: 4 << 20))
        var check = try DrawCheck(
            answer.document?["draw"], ticket: ticket?.text, evidence: evidence)
        try client.stream("\(queue)/entries", silence: .seconds(30)) { _, piece in
            check.take(piece)
            return .more
        }
        guard let ticket else { return check.findings.report() }
        let shownTicket = try client.answer(
            to: ClusterClient.Call(
                method: .get, url: "\(queue)/\(ticket.text)", handledStatuses: [404]))
        let shown = shownTicket.document?["number"]?.integer
        return (check.findings + [finding(of: ticket, shown: shown, in: check)]).report()
    }

    /// Checks the number that the cluster shows for a ticket. A ticket's id ends with its position
    /// in the order of arrival. A ticket from the lobby must be on that line of the list, and gets
    /// its number from the draw. A later ticket must keep its position as its number.
    private static func finding(
        of ticket: TicketID, shown: Int64?, in check: DrawCheck
    ) -> DrawCheck.Finding {
        let arrival = Int64(UInt32(truncatingIfNeeded: ticket.bits)) + 1
        let entry = check.entryIndex.map { Int64($0) + 1 }
        guard entry == (arrival <= check.count ? arrival : nil) else {
            let found = entry.map { "has it as entry \($0)" } ?? "lacks it"
            return .init("ticket", "it was issued as entry \(arrival); the list \(found)", .wrong)
        }
        let number = check.number.map { Int64($0) } ?? arrival
        let reason =
            entry == nil
            ? "it joined or rejoined after the lobby closed, and follows the \(check.count) "
                + "entries in order of arrival"
            : "the draw gave that number to entry \(arrival) of \(check.count)"
        return .init(
            "ticket", "number \(number), because \(reason)", isSound: shown == number,
            fault: "its number is \(number), but the cluster "
                + (shown.map { "says \($0)" } ?? "shows none"))
    }
}
