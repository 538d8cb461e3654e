package import CommandSupport
import HTTPProtocol
package import Inventory
import Primitives
import SystemIO

/// `holdfast ballot check URL EVENT`: downloads the public record of a ballot, which is a lottery
/// that gives out seats among buyers' wishes. `DrawCheck` then verifies the order of the wishes,
/// and `BallotCheck` the seats that each one got.
package enum BallotCommand {
    private static let description = """
        The command reads the public data of the ballot, draws the lot again, gives out the seats
        again, and compares the result with the published one. The exit codes are as for `holdfast
        draw check`.
        """

    /// - Parameter readVenue: reads the answer of `GET /venues/{id}` by the nodes' rules.
    package static func command(readVenue: @escaping @Sendable ([UInt8]) -> Layout?) -> Subcommand {
        Subcommand(
            "ballot", "verify the seats that a ballot gave out",
            verbs: [
                Subcommand(
                    "check", "recompute a ballot's result from its public data",
                    description: description,
                    parameters: DrawCommand.evidence(from: "wishes") + [
                        .option(
                            "--wish WISH", "show this wish's number, and which seats it was due"),
                        .keyFile("a buyer's key, if reading the venue requires one").repeatable,
                    ],
                    examples: ["holdfast ballot check https://tickets.example.org evt_…"],
                    action: { try check($0, readVenue) })
            ])
    }

    private static func check(_ arguments: ParsedArguments, _ readVenue: ([UInt8]) -> Layout?)
        throws -> Int32
    {
        var evidence = try DrawEvidence(arguments)
        let wish = arguments.value("--wish")
        let client = try ClusterClient(keyFile: arguments.keyFile, of: "a buyer")
        let root = arguments.positionals[0].withoutTrailingSlashes
        let event = root + path("/events", arguments.positionals[1])
        func get(_ url: String, or returned: Set<Int> = []) throws -> ClusterClient.Answer {
            try client.answer(
                to: .init(method: .get, url: url, bodyBytesMax: 64 << 20, handledStatuses: returned)
            )
        }
        func list(_ name: String) throws -> [UInt8] {
            var text: [UInt8] = []
            try client.stream("\(event)/wishes/\(name)", silence: .seconds(30)) { _, piece in
                text += piece
                return .more
            }
            return text
        }
        let status = try get("\(event)/wishes").document
        let overview = EventOverview(try get(event).document)
        evidence.opensAt = overview.onSaleAt?.wallTime
        var draw = try DrawCheck(status?["draw"], ticket: wish, evidence: evidence)
        guard BallotStatus(status).isFinished else {
            throw CommandError("the ballot isn't finished; it runs only while the sale is open")
        }
        let (entries, results) = (try list("entries"), try list("results"))
        draw.take(entries)
        let venue = overview.venue ?? ""
        guard let layout = readVenue(try get(root + path("/venues", venue)).bytes) else {
            throw CommandError("the venue can't be read")
        }
        let hall = results.isEmpty ? nil : try get("\(event)/wishes/hall").document
        let check = BallotCheck(draw, entries: entries, results: results, hall: hall, layout)
        let answers = [status] + evidence.saved.map(\.answer)
        let findings =
            draw.findings + (hall == nil ? [] : [check.finding(ofHallIn: answers)]) + [
                check.finding
            ]
        guard let wish else { return findings.report() }
        let shown = try get("\(event)/wishes" + path("", wish), or: [404]).document
        return (findings + [check.finding(ofWish: shown)]).report()
    }
}
