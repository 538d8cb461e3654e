import CommandSupport
import HTTPConnections
import HTTPProtocol
import SystemIO
import Testing

@testable import PaymentPrograms

extension ProviderArguments {
    /// The words after `holdfast provider`.
    init(_ commandLine: [String]) throws(UsageError) {
        try self.init(ParsedArguments(commandLine, ProviderCommand.command.syntax))
    }
}

struct ProviderArgumentsTests {
    private let minimal = [
        "--listen", "127.0.0.1:9000", "--dir", "d", "--webhook-secret-file", "s",
    ]

    private func failure(_ commandLine: [String]) -> String? {
        do throws(UsageError) {
            _ = try ProviderArguments(commandLine)
            return nil
        } catch {
            return "\(error)"
        }
    }

    @Test func threeFlagsAreRequired() throws {
        let arguments = try ProviderArguments(minimal)
        #expect(arguments.listen == [.ipv4(0x7F00_0001, port: 9_000)])
        #expect(arguments.directory == "d")
        #expect(arguments.webhookSecretFile == "s")
        #expect(arguments.webhookURLs.isEmpty)
        for flag in stride(from: 0, to: minimal.count, by: 2) {
            var commandLine = minimal
            commandLine.removeSubrange(flag...flag + 1)
            #expect(failure(commandLine) == "\(minimal[flag]): missing")
        }
    }

    @Test func webhookURLsMayBeRepeatedAndKeepTheirOrder() throws {
        let arguments = try ProviderArguments(
            ["--webhook-url", "http://127.0.0.1:1/a"] + minimal
                + ["--webhook-url", "http://127.0.0.1:2/b"])
        #expect(arguments.webhookURLs.map(\.host.text) == ["127.0.0.1:1", "127.0.0.1:2"])
    }

    @Test func anInvalidURLIsNamedInTheError() {
        let url = failure(minimal + ["--webhook-url", "ftp://x"])
        #expect(url?.hasPrefix("--webhook-url: ftp://x: ") == true)
    }

    @Test(arguments: ["127.0.0.1", "9000", "127.0.0.1:70000", ":9000", "::1:80"])
    func anAddressIsHostAndPort(text: String) {
        #expect(failure(["--listen", text] + minimal[2...])?.hasPrefix("--listen: ") == true)
    }

    @Test func thePaymentProgramDerivesWebhookURLsFromNodes() throws {
        let arguments = try ProviderArguments(
            ofPaymentProgram: ParsedArguments(
                [
                    "--listen", "127.0.0.1:9000", "--dir", "d", "--node-secret-file", "s",
                    "--node", "http://127.0.0.1:1/", "--node", "http://127.0.0.1:2",
                ], ProviderCommand.simulated(logger: .ofProcess).syntax))
        #expect(arguments.webhookURLs.map(\.host.text) == ["127.0.0.1:1", "127.0.0.1:2"])
        #expect(
            arguments.webhookURLs.map(\.target)
                == Array(repeating: RequestTarget("/payments/webhooks/simulated"), count: 2))
    }
}
