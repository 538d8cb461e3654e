import CommandSupport
import NodeDirectory
import Primitives
import SystemIO
import Telemetry

/// `holdfast-install DIR` for a site. That script has the help, refuses options that don't belong
/// together, and passes the others to `holdfast install-site`.
package enum InstallCommand {
    private static let choices = ["--until", "--before", "--cluster"]
    private static let syntax = CommandSyntax(
        positionals: ["DIR"],
        repeatable: Set(
            choices + [
                "--scripts", "--certificate", "--certificate-key", "--restore", "--replace",
                "--new-node", "--without", "--user",
            ]),
        flags: ["--open", "--new-secrets", "--dry-run", "--restart", "--yes"])

    package static func run(_ words: ArraySlice<String>) -> Int32 {
        do {
            let arguments = try ParsedArguments(words, syntax)
            let request = try request(arguments)
            let site = try SSHSite(request, arguments)
            defer { site.close() }
            guard let view = try SiteInstaller(request: request, access: site).run() else {
                return ExitCode.success
            }
            try site.restoreFolder.finish(view)
            return ExitCode.success
        } catch {
            writeToStandardError("error: \(error)\n")
            return ExitCode.failure
        }
    }

    private static func request(_ arguments: ParsedArguments) throws -> InstallRequest {
        var request = InstallRequest(
            folder: arguments.positionals[0],
            version: "holdfast \(ProgramBuild.version)\n\(FormatVersions.summary)\n",
            time: String(SystemClock.wallNow().text.prefix("2027-01-16T13:59:30".count)),
            random: { SecureRandom.bytes(count: $0) })
        if let chain = arguments.value("--certificate") {
            request.certificate = Certificate(
                chain: try readFile(chain),
                key: try readFile(arguments.required("--certificate-key"))
            )
        }
        request.restore = arguments.value("--restore").map { restore(from: $0, arguments) }
        request.newNode = try arguments.integer("--new-node")
        let leftOut = arguments.values("--without").map { $0.filter { !"[]".contains($0) } }
        if request.restore == nil { request.leftOut = leftOut }
        request.restore?.leftOut = leftOut
        request.restartsOldVersions = arguments.has("--restart")
        request.isDryRun = arguments.has("--dry-run")
        return request
    }

    private static func restore(
        from source: String, _ arguments: ParsedArguments
    ) -> InstallRequest.Restore {
        let given = choices.flatMap { option in arguments.value(option).map { [option, $0] } ?? [] }
        let replacements = arguments.values("--replace").map { pair in
            let hosts = pair.split(separator: "=")
            return (old: String(hosts.first ?? ""), new: String(hosts.last ?? ""))
        }
        return InstallRequest.Restore(
            source: source, choices: given + (arguments.has("--open") ? ["--open"] : []),
            replacements: replacements, asksForNewSecrets: arguments.has("--new-secrets"))
    }
}
