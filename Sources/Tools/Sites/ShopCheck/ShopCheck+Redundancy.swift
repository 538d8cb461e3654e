import API
import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// The checks of `holdfast check-shop` that each machine has its edge, its backup and its webhook
/// program. One that is known to be lost fails the check. One that a site may never have had is
/// only a warning.
extension ShopCheck {
    /// A certificate that expires within ten days gets a warning. certbot renews one when a third
    /// of its life is left, which is 15 days for a certificate of 45 days.
    private static let renewalTime = Milliseconds.seconds(10 * 86_400)
    /// Longer than the time between two reports of a program that runs.
    private static let reportSecondsMax: Int64 = 15

    private var hosts: [String] { Set(memberURLs.compactMap { HTTPURL($0)?.host }).sorted() }

    // MARK: backups and webhooks

    /// - Returns: a line with a warning, or nothing.
    func checkCopies(of program: WatchedProgram) throws -> String {
        let service = "holdfast-\(program.rawValue)"
        // `holdfast-install` starts both programs on each member, and names each backup after it.
        guard reportAges(of: .backup).keys.contains(where: { $0.hasPrefix("node-") }) else {
            let ages = reportAges(of: program).values
            let expected = max(hosts.count, min(ages.count, memberURLs.count))
            // The caller checks one copy, and a lone sender makes no such reports.
            let count = max(ages.count { $0 < Self.reportSecondsMax }, 1)
            guard count < expected else { return "" }
            return "\nwarning \(program.rawValue): the nodes know of \(service) on only \(count) "
                + "of \(expected) machines. Run `holdfast-install \(directory)`."
        }
        // A program may have stopped a moment ago, so wait for reports that are newer than this
        // command. If a node is down, the command fails anyway, and the operator is in a hurry.
        let waits = outages.isEmpty
        try retrying(for: .seconds(waits ? max(Self.reportSecondsMax - elapsedSeconds, 0) : 0)) {
            let ageMax = waits ? min(elapsedSeconds, Self.reportSecondsMax) : Self.reportSecondsMax
            let running = reportAges(of: program).filter { $0.value < ageMax }.keys.sorted()
            guard running.count < memberURLs.count else { return }
            let names = running.isEmpty ? "" : " (\(running.joined(separator: ", ")))"
            throw CommandError(
                "\(service) runs on only \(running.count) of \(memberURLs.count) machines\(names). "
                    + "Start it on the others. \(Self.seeLog(of: service))")
        }
        return ""
    }

    private var elapsedSeconds: Int64 {
        SystemClock.monotonicNow().milliseconds(since: startedAt).rawValue / 1_000
    }

    /// The seconds since any node has heard from each copy of the program, by the copy's name.
    private func reportAges(of program: WatchedProgram) -> [String: Int64] {
        let prefix = "holdfast_program_report_age_seconds{program=\"\(program.rawValue)\",name=\""
        let ages = metrics(after: prefix).map { line in
            let seconds = line.split(separator: " ").last.flatMap { Int64($0) }
            return (String(line.prefix { $0 != "\"" }), seconds ?? .max)
        }
        return Dictionary(ages, uniquingKeysWith: min)
    }

    // MARK: edges

    /// Makes a handshake at each of the domain's addresses, because each edge has its own copy of
    /// the certificate. It also tries the members' machines, which a load balancer would hide.
    /// - Returns: the warnings.
    func checkEdges(at url: String) throws -> [String] {
        guard let edge = HTTPURL(url) else { return [] }
        func addresses(of host: String) -> [SocketAddress] {
            let name = host.contains(":") ? "[\(host)]" : host
            return (try? SocketAddress.resolve("\(name):\(edge.port)")) ?? []
        }
        let published = addresses(of: edge.host)
        let members = hosts.compactMap { addresses(of: $0).first }
        let timeout = Milliseconds.seconds(outages.isEmpty ? 5 : 2)
        let results = (published + members.filter { !published.contains($0) }).map {
            (address: $0, certificate: ServerCertificate(of: url, at: $0, timeout: timeout))
        }
        let working = results.filter { if case .valid = $0.certificate { true } else { false } }
            .map(\.address)
        let memberEdgeCount = members.count(where: working.contains)
        let renew = "Renew it, and install it on every edge."
        var failures: [String] = []
        var warnings: [String] = []
        // If no member has an edge, the edges are on other machines.
        for (address, certificate) in results
        where published.contains(address) || memberEdgeCount > 0 {
            switch certificate {
            case .valid(let end):
                guard end < SystemClock.wallNow() + Self.renewalTime else { continue }
                warnings.append("the certificate at \(address) expires at \(end.text). \(renew)")
            case .invalid(let reason):
                let text = "the certificate at \(address) is invalid: \(reason). \(renew)"
                if published.contains(address) { throw CommandError(text) }
                warnings.append(text)
            case .unknown(let reason):
                // This machine may have no route for IPv6, or none to its own public address. So
                // another address of that family must work, and the members must lack an edge.
                let family = published.filter {
                    "\($0)".hasPrefix("[") == "\(address)".hasPrefix("[")
                }
                let isLost =
                    published.contains(address) && family.contains(where: working.contains)
                    && (members.contains(address) || memberEdgeCount < family.count)
                let text = "no edge was found at \(address): \(reason). Check nginx there."
                if isLost { failures.append(text) } else { warnings.append(text) }
            }
        }
        guard failures.isEmpty else {
            throw CommandError((failures + warnings).joined(separator: " Also, "))
        }
        return warnings
    }
}
