import HTTPConnections
import PaymentPrograms
import Primitives
import ProviderStandIns
import SystemIO

// The options of `holdfast-stand-in`, which runs a test double of a payment provider.

extension ParsedArguments {
    /// Parses the arguments after `holdfast-stand-in stripe`, `razorpay` or `sign stripe`.
    init(ofStandIn arguments: some Sequence<String>) throws(UsageError) {
        try self.init(
            arguments,
            CommandSyntax(options: [
                "--listen", "--dir", "--key-file", "--webhook-secret-file", "--webhook-url",
                "--misbehave", "--calls-per-second", "--time",
            ]))
    }

    func webhookURL() throws(UsageError) -> ServerURL? {
        guard let text = value("--webhook-url") else { return nil }
        guard let url = ServerURL(text) else {
            throw UsageError(
                "--webhook-url: \(text): not an http(s) URL whose host can be resolved")
        }
        return url
    }

    /// The lines of a secrets file, without the bytes that editors add.
    func secrets(_ flag: String) throws(UsageError) -> [[UInt8]] {
        let path = try required(flag)
        let bytes: [UInt8]
        do throws(SystemError) {
            bytes = try readFile(path)
        } catch {
            throw UsageError("\(flag): \(error)")
        }
        let secrets = bytes.split(separator: UInt8(ascii: "\n"))
            .map { SavedSecret(file: Array($0)).text }.filter { !$0.isEmpty }
        guard (1...2).contains(secrets.count) else {
            throw UsageError(
                "\(flag): \(path) must contain one secret, or two on separate lines")
        }
        return secrets
    }

    /// The current secret and, during a rotation, the former one.
    func webhookSecrets() throws(UsageError) -> WebhookSecrets {
        let secrets = try secrets("--webhook-secret-file")
        return WebhookSecrets(secrets[0], former: secrets.count > 1 ? secrets[1] : nil)
    }

    func key() throws(UsageError) -> String {
        String(decoding: try secrets("--key-file")[0], as: UTF8.self)
    }
}
