import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// What `holdfast new-cluster --webhooks` adds: the files of the service `holdfast-webhooks`.
struct NewWebhooks {
    typealias File = NewCluster.File

    let receiver: String
    /// `--at-once`. Nil by default, because a receiver must be ready for concurrent deliveries.
    private let deliveriesAtOnce: Int?
    /// The webhook program's own API key, so that its reads don't use up the quota of the shop's
    /// key.
    let key = NewCluster.random(24)
    let secret = "whsec_" + Base64.encode(SecureRandom.bytes(count: 32))

    /// Nil without `--webhooks`.
    init?(_ arguments: ParsedArguments) throws(CommandError) {
        guard let receiver = arguments.value("--webhooks") else {
            guard !arguments.hasAny(["--at-once"]) else {
                throw .misused("--at-once needs --webhooks")
            }
            return nil
        }
        do {
            deliveriesAtOnce = try arguments.integer("--at-once", in: 1...1_000)
        } catch {
            throw .misused("\(error)")
        }
        // The URL is written between quotes, and systemd splits it at blanks and other quotes.
        guard HTTPURL(receiver) != nil, NewShop.isSafeInQuotes(receiver),
            !receiver.contains(where: " '".contains)
        else { throw .misused("--webhooks must be an http or https URL without quotes or $") }
        self.receiver = receiver
    }

    /// The files for `/etc` on each machine that may send the webhooks.
    func files(for cluster: NewCluster) -> [File] {
        let written = "webhooks/holdfast-webhooks"
        let suffix = cluster.serviceSuffix
        let folder = cluster.isLocal ? written : "/etc/holdfast-webhooks"
        let state = cluster.isLocal ? written : "/var/lib/holdfast-webhooks\(suffix)"
        let options =
            (cluster.hasStandbys ? " --standby" : "")
            + (deliveriesAtOnce.map { " --at-once \($0)" } ?? "")
        let settings = """
            # Arguments of `holdfast webhooks`; see `holdfast webhooks --help`.
            ARGUMENTS="--to \(receiver)\(cluster.nodes.map { " --url \($0.url)" }.joined()) \
            --key-file \(folder)/key --secret-file \(folder)/secret --cursor-file \(state)/cursor\
            \(options)"

            """
        let secrets = [
            File(path: "\(written)/key", text: key + "\n"),
            File(path: "\(written)/secret", text: secret + "\n"),
        ]
        return [File(path: "\(written)/settings\(suffix)", text: settings)]
            + (cluster.templateGroup == nil ? secrets : [])
    }
}
