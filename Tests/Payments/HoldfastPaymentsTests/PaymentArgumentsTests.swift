import CommandSupport
import PaymentPrograms
import PaymentGateway
import PaymentProviders
import SystemIO
import Telemetry
import TestSupport
import Testing

@testable import holdfast_payments

extension PaymentArguments {
    init(_ kind: Kind, _ commandLine: [String]) throws(UsageError) {
        try self.init(
            kind, ParsedArguments(commandLine, PaymentProgram.command(kind, .ofProcess).syntax))
    }
}

/// The arguments of `holdfast-payments`, and what its files must contain.
struct PaymentArgumentsTests {
    private let directory: TemporaryDirectory
    private let commandLine: [String]

    init() throws {
        directory = try TemporaryDirectory()
        commandLine = [
            "--listen", "127.0.0.1:9000", "--node-secret-file", try directory.write("node", "n\n"),
            "--node", "http://127.0.0.1:8101/", "--key-file",
            try directory.write("key", "sk_test_1\n"), "--webhook-secret-file",
            try directory.write("secrets", "whsec_1\n\n whsec_2 \n"),
        ]
    }

    private func failure(_ commandLine: [String], _ kind: PaymentArguments.Kind = .stripe)
        -> String?
    {
        do {
            _ = try PaymentArguments(kind, commandLine).configuration()
            return nil
        } catch {
            return "\(error)"
        }
    }

    @Test func everyExampleParsesWithoutTheClustersKey() throws {
        for command in PaymentProgram.tree().commands {
            let example = try #require(command.examples.first).split(separator: " ")
            var defaults = ClusterDefaults { _ in "of-the-cluster" }
            let commandLine = example.dropFirst(2).prefix { $0 != ">" }.map(String.init)
            #expect(try command.parse(commandLine, &defaults).keyFile != "of-the-cluster")
        }
        var defaults = ClusterDefaults { _ in "of-the-cluster" }
        #expect(try PaymentProgram.command(.stripe, .ofProcess).parse([], &defaults).keyFile == nil)
    }

    @Test func optionalArgumentsHaveDefaults() throws {
        let arguments = try PaymentArguments(.stripe, commandLine)
        #expect(arguments.providerURL == "https://api.stripe.com")
        #expect(arguments.returnURL == "http://127.0.0.1:8101/")
        #expect(failure(commandLine) == nil)
        let other = try PaymentArguments(
            .razorpay, commandLine + ["--provider-url", "http://127.0.0.1:1/"])
        #expect(other.providerURL == "http://127.0.0.1:1")
    }

    @Test func aMissingArgumentIsNamed() {
        for index in stride(from: 0, to: commandLine.count, by: 2) {
            var rest = commandLine
            rest.removeSubrange(index...index + 1)
            #expect(failure(rest) == "\(commandLine[index]): missing")
        }
    }

    @Test func anInvalidKeyFileIsNamedButNotShown() throws {
        #expect(
            failure(commandLine, .razorpay)?.hasSuffix("key must contain KEY_ID:KEY_SECRET") == true
        )
        var rest = commandLine
        rest[7] = try directory.write("two", "sk_test_1\nsk_test_2\n")
        #expect(failure(rest)?.contains("two must contain the API key") == true)
        #expect(failure(rest)?.contains("sk_test") == false)
        rest[7] = directory.file("nowhere")
        #expect(failure(rest)?.contains("nowhere: No such file") == true)
    }

    @Test func theCallRateCanBeSetToTheAccounts() throws {
        let more = try PaymentArguments(.razorpay, commandLine + ["--calls-per-second", "250"])
        #expect(more.callsPerSecond == 250)
        #expect(
            failure(commandLine + ["--calls-per-second", "4"])?.hasPrefix("--calls-per") == true)
    }

    @Test func stripeHasItsOwnOptions() throws {
        let arguments = try PaymentArguments(
            .stripe,
            commandLine + [
                "--payment-methods", "card", "--publishable-key", "pk_test_1",
                "--statement-suffix", "HAMLET", "--calls-at-once", "20",
            ])
        #expect(arguments.methods == .card)
        #expect(try arguments.configuration().limits.connectionsMax == 20)
        #expect(try PaymentArguments(.stripe, commandLine).methods == .automatic)
        let razorpay = failure(commandLine + ["--payment-methods", "card"], .razorpay)
        #expect(razorpay == "--payment-methods: unknown argument")
    }

    @Test(arguments: [
        ("--payment-methods", "sepa", "--payment-methods: must be automatic or card, not sepa"),
        ("--publishable-key", "sk_test_1", "--publishable-key: must begin with pk_"),
        (
            "--publishable-key", "pk_live_1",
            "--publishable-key: must be for the same mode as the key in "
        ),
        ("--statement-suffix", "2026", "--statement-suffix: must have"),
        ("--statement-suffix", "A*B", "--statement-suffix: must have"),
    ])
    func invalidStripeOptionsAreNamed(flag: String, value: String, reason: String) {
        let found = failure(commandLine + [flag, value])
        #expect(found?.hasPrefix(reason) == true)
        #expect(found?.contains("sk_test_1") == false)
    }

    @Test func anInvalidURLIsNamedInTheError() {
        #expect(
            failure(commandLine + ["--return-url", "shop"])?.hasPrefix("--return-url: shop") == true
        )
    }

    @Test(arguments: [([], 2), (["paypal"], 2), (["stripe"], 2), (["stripe", "--help"], 0)])
    func theExitCodeSaysWhetherTheArgumentsWereValid(commandLine: [String], code: Int) {
        #expect(PaymentProgram.run(commandLine) == Int32(code))
    }
}
