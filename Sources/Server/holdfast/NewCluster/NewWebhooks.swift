import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// What `holdfast new-cluster --webhooks` adds: the files of the service `holdfast-webhooks`.
struct NewWebhooks {
    typealias File = NewCluster.File

    let receiver: String
    /// Its own key, so that its reads don't use up the quota of the shop's.
    let key = NewCluster.random(24)
    let secret = "whsec_" + Base64.encode(SecureRandom.bytes(count: 32))

    /// Nil without `--webhooks`.
    init?(_ arguments: ParsedArguments) throws(CommandFailure) {
        guard let receiver = arguments.value("--webhooks") else { return nil }
        // The URL is written between quotes, and systemd splits it at blanks and other quotes.
        guard HTTPURL(receiver) != nil, NewShop.isPlain(receiver),
            !receiver.contains(where: " '".contains)
        else { throw .misused("--webhooks must be an http or https URL without quotes or $") }
        self.receiver = receiver
    }

    /// The files for `/etc` on the machine that sends the webhooks.
    func files(for cluster: NewCluster) -> [File] {
        let (written, suffix) = ("webhooks/holdfast-webhooks", cluster.serviceSuffix)
        let folder = cluster.isLocal ? written : "/etc/holdfast-webhooks"
        let state = cluster.isLocal ? written : "/var/lib/holdfast-webhooks\(suffix)"
        let settings = """
            # Arguments of `holdfast webhooks`; see `holdfast webhooks --help`.
            ARGUMENTS="--to \(receiver)\(cluster.nodes.map { " --url \($0.url)" }.joined()) \
            --key-file \(folder)/key --secret-file \(folder)/secret --cursor-file \(state)/cursor"

            """
        let secrets = [
            File(path: "\(written)/key", text: key + "\n"),
            File(path: "\(written)/secret", text: secret + "\n"),
        ]
        return [File(path: "\(written)/settings\(suffix)", text: settings)]
            + (cluster.model == nil ? secrets : [])
    }
}
