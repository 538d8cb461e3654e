import HTTPConnections
import HTTPProtocol
import NodeCore
import NodeDirectory
import SystemIO

/// Work for the payment client. It is a value, because the client runs on the first HTTP thread if
/// there is one.
enum PaymentTask: Sendable {
    case useAddresses([SocketAddress])
    case call(ProviderCall)
    case askForForm(provider: String)
}

extension PaymentClient {
    /// Nil if there is no payment program.
    convenience init?(
        _ settings: PaymentSettings, on loop: EventLoop, _ allowance: ConnectionAllowance
    ) {
        guard let url = settings.url.flatMap({ HTTPURL($0) }) else { return nil }
        self.init(
            loop: loop, addresses: [], host: url.authority, connectionsMax: settings.callsMax,
            allowance: allowance)
    }

    /// - Parameter report: gets the task's result, if it has one, on the client's thread.
    func take(_ task: PaymentTask, report: @escaping (NodeMessage) -> Void) {
        switch task {
        case .useAddresses(let addresses): call(at: addresses)
        case .call(let call): perform(call) { report(.providerAnswered($0, $1)) }
        case .askForForm(let provider):
            askForForm(of: provider) { report(.paymentForm($0, incident: $1)) }
        }
    }
}
