package import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast certificate EVENT` and `holdfast certificate check FILE`.
///
/// A certificate is the cluster's public record of a finished sale, with one anonymous line for
/// each order. It lets anybody check that the seat limits and the waiting room's order were kept.
/// The first command issues and prints it. The second checks a saved file: it recomputes the totals
/// (see `SaleCertificate`), and compares the file with the cluster's copy.
package enum CertificateCommand {
    private static let description = """
        Without a command, it issues a certificate of a finished sale and prints it. The certificate
        shows the seats at the opening and has a line for each order, but names nobody. Anybody who
        gets the file can read these figures. It exits with 1 if it finds something wrong.
        """

    package static var command: Subcommand {
        let checking = Subcommand(
            "check", "check a certificate's file",
            description: "It recomputes the file's totals, limits and turns from its orders, "
                + "and compares the file with the cluster's public answer. It exits "
                + "with 1 if it finds something wrong.",
            parameters: [
                .positional("FILE"),
                .option("--order ORDER", "find this order in the file. Its id is sent nowhere"),
                .option("--offline", "don't ask the cluster"),
                .url,
                .keyFile("a key, which this command doesn't need").repeatable,
            ],
            examples: ["holdfast certificate check sale.txt --order ord_…"], action: check)
        return Subcommand(
            "certificate", "write or check the certificate of a finished sale",
            description: description, parameters: [.positional("EVENT"), .url, .organizerKey],
            examples: ["holdfast certificate evt_… > sale.txt"], verbs: [checking], action: write)
    }

    private static func write(_ arguments: ParsedArguments) throws -> Int32 {
        let event = arguments.positionals[0]
        let answer = try OrganizerClient(arguments)
            .sendWrite(.post, path("/events", event, "/certificates"))
        let id = answer.document?["certificate_id"]?.text ?? ""
        let certificate = try fetch(id, of: event, arguments)
        writeToStandardOutput(certificate.file)
        if let wrong = certificate.findings.first(where: { !$0.isSound }) {
            throw CommandError("\(wrong.name): \(wrong.text)")
        }
        return ExitCode.success
    }

    private static func check(_ arguments: ParsedArguments) throws -> Int32 {
        // Mail programs and editors may have changed the line endings.
        let bytes = try readFile(arguments.positionals[0]).filter { $0 != UInt8(ascii: "\r") }
        let file = String(decoding: bytes, as: UTF8.self)
        let certificate = try SaleCertificate(file: file)
        var findings = certificate.findings
        findings.append(
            .init(
                "totals", "match the list, whose digest is \(certificate.digest)",
                isSound: certificate.file == file,
                fault: "the totals or the digest don't match the rest of the file"))
        if let id = arguments.value("--order") { findings.append(find(id, in: certificate)) }
        let sale = "\(certificate["event_id"]), \(certificate["sale"])"
        let facts = [("sale", "\(sale), as of \(certificate["issued_at"])")]
        func print(_ last: [(String, String)]) {
            writeToStandardOutput(factList(facts + findings.map { ($0.name, $0.text) } + last))
        }
        if arguments.has("--offline") {
            print([("cluster", "not asked; compare the digest with one that you trust")])
        } else {
            defer { print([]) }
            findings.append(try compare(certificate, arguments))
        }
        guard findings.allSatisfy(\.isSound) else { throw CommandError("the check has failed") }
        return ExitCode.success
    }

    private static func find(_ id: String, in certificate: SaleCertificate) -> DrawCheck.Finding {
        let hash = SaleCertificate.hash(id)
        let order = certificate.orders.first { $0.hash == hash }
        let text = order.map { order in
            let count = certificate.orders.count { $0.buyer == order.buyer }
            let basis = order.turn.map { "turn \($0.number) while serving \($0.serving)" }
            return
                "seats: \(order.seats), by \(basis ?? order.basis.rawValue); your orders: \(count)"
        }
        return .init(
            "your order", text ?? "", isSound: order != nil,
            fault: "not listed; that is an error if the order was booked before the time above")
    }

    private static func compare(
        _ certificate: SaleCertificate, _ arguments: ParsedArguments
    ) throws -> DrawCheck.Finding {
        let answer = try fetch(
            certificate["certificate_id"], of: certificate["event_id"], arguments)
        let (own, other) = (certificate.lines, answer.lines)
        return .init(
            "cluster", "\(arguments.url) has the same certificate",
            isSound: answer.text == certificate.text,
            fault: "its certificate differs; lines only in the file: "
                + "\(own.subtracting(other).count), only in the answer: "
                + "\(other.subtracting(own).count)")
    }

    /// Downloads a certificate. The read is linearizable, because a follower may not know a new
    /// certificate yet.
    private static func fetch(
        _ id: String, of event: String, _ arguments: ParsedArguments
    ) throws -> SaleCertificate {
        let url = arguments.url + path("/events", event, "/certificates") + path("", id)
        var bytes: [UInt8] = []
        try ClusterClient(keyFile: arguments.keyFile, of: "an organizer")
            .stream("\(url)?consistency=linearizable", silence: .seconds(30)) { _, piece in
                bytes += piece
                return .more
            }
        return try SaleCertificate(text: String(decoding: bytes, as: UTF8.self))
    }
}
