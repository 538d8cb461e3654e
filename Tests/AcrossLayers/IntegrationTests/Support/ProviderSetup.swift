import Foundation
import HTTPProtocol
import Primitives

/// A provider's stand-in, and the program between it and the nodes. Each can be killed and started
/// again.
final class ProviderSetup {
    enum Kind: String {
        case stripe
        case razorpay
    }

    enum Part: CaseIterable {
        case provider
        case gateway
    }

    private let kind: Kind
    private let cluster: TestCluster
    private let folder: TemporaryFolder
    private let providerPort: UInt16
    private var processes: [Part: ChildProcess] = [:]

    /// Configures a cluster's nodes to use this provider.
    static func prepare(_ kind: Kind) -> (ClusterFiles) throws -> Void {
        { files in
            for node in files.size.nodes {
                let name = "node-\(node)/config.json"
                let text = try files.folder.text(name)
                try files.folder.write(
                    text.replacing(#""kind": "simulated""#, with: #""kind": "\#(kind)""#),
                    to: name)
            }
        }
    }

    init(_ kind: Kind, for cluster: TestCluster) throws {
        self.kind = kind
        self.cluster = cluster
        folder = cluster.files.folder
        providerPort = try freePorts(1)[0]
        // Stripe's sandbox takes too few calls a second for a rush.
        let key = kind == .stripe ? "sk_live_of_the_tests" : "rzp_live_key:of_the_tests"
        try folder.write(key, to: "provider-key")
        try folder.write("whsec_of_the_tests", to: "provider-webhook-secret")
        for part in Part.allCases { try start(part) }
    }

    private func start(_ part: Part) throws {
        let keys = [
            "--key-file", folder.file("provider-key"),
            "--webhook-secret-file", folder.file("provider-webhook-secret"),
        ]
        let address = "127.0.0.1:\(cluster.files.providerPort)"
        let (program, port, rest) =
            switch part {
            case .provider:
                (
                    Program.standIn, providerPort,
                    [
                        "--dir", folder.file("provider-ledger"), "--webhook-url",
                        "http://\(address)/webhooks",
                    ]
                )
            case .gateway:
                (
                    Program.payments, cluster.files.providerPort,
                    [
                        "--provider-url", "http://127.0.0.1:\(providerPort)",
                        "--node-secret-file", folder.file("webhook-secret"),
                    ]
                        + cluster.nodes.flatMap {
                            ["--node", "http://127.0.0.1:\(cluster.files.httpPort(of: $0))"]
                        }
                )
            }
        let log = folder.file("\(part).log")
        processes[part] = try ChildProcess(
            program, [kind.rawValue, "--listen", "127.0.0.1:\(port)"] + keys + rest, output: log,
            errors: log)
        try cluster.client.awaitOK(part == .provider ? "/charges" : "/healthz", at: port)
    }

    /// Kills the process with SIGKILL, and starts it again.
    func restart(_ part: Part) throws {
        processes[part]?.signal(SIGKILL)
        try processes[part]?.wait()
        try start(part)
    }

    /// Completes the action that the bank asks of the buyer.
    func act(at url: String) throws {
        guard let path = URL(string: url)?.path else { throw ClusterFailure("no path: \(url)") }
        _ = try cluster.client.send(.get(path), to: providerPort)
    }

    /// Pays in Razorpay's window, and returns what the window gives to the shop's page.
    func pay(_ order: String) throws -> Answer {
        try cluster.client.send(
            .post("/checkout", #"{"order_id":"\#(order)","outcome":"success"}"#), to: providerPort)
    }

    /// The provider's charged and refunded amounts, by our payment id.
    func charges() throws -> [String: (amount: Int64, refunded: Int64)] {
        let answer = try cluster.client.send(.get("/charges"), to: providerPort)
        var charges: [String: (Int64, Int64)] = [:]
        for charge in try answer.list("data") {
            guard let payment = charge["attempt_id"]?.text,
                let amount = charge["amount"]?.integer,
                let refunded = charge["amount_refunded"]?.integer,
                charges.updateValue((amount, refunded), forKey: payment) == nil
            else { throw ClusterFailure("charged twice, or unreadable: \(charge)") }
        }
        return charges
    }
}
