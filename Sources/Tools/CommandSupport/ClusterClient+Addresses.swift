import HTTPConnections
import HTTPProtocol
import SystemIO

/// Handles a host name that resolves to several addresses, each of which leads to another machine.
/// The client tries them in turn, and moves an address that fails to the end of the order.
extension ClusterClient {
    /// The machine that gets one request.
    struct Destination {
        let url: String
        /// Nil if the URL's host has only one address.
        var address: SocketAddress?
        /// Whether the request ends early if the machine is silent, so that another can be asked.
        var hasSpare = false
    }

    /// The result of a request.
    enum Outcome {
        case answer(Answer)
        /// If `wasSent` is true, the request may have taken effect.
        case silence(CommandError, wasSent: Bool)
    }

    /// Sends the request to one address after another, until a machine is able to answer. A request
    /// that isn't idempotent goes on only if it certainly had no effect.
    func askEachAddress(
        _ call: Call, at text: String,
        by ask: (Call, Destination) throws(CommandError) -> Outcome
    ) throws(CommandError) -> Outcome {
        guard let url = HTTPURL(text), case let addresses = AddressOrder.addresses(of: url),
            addresses.count > 1
        else { return try ask(call, Destination(url: text)) }
        var call = call
        if call.method != .get, call.attempts == nil { call.attempts = Attempts() }
        var destinations = addresses.map { Destination(url: text, address: $0, hasSpare: true) }[
            ...]
        var refusal: Answer?
        var reasons: [String] = []
        var wasAnySent = false
        var firstSilent: SocketAddress?
        while let destination = destinations.popFirst(), let address = destination.address {
            let silentBefore = silentCount
            switch try ask(call, destination) {
            case .answer(var answer):
                answer.isAfterLostAttempt = call.attempts?.isAnyLost == true
                guard (502...504).contains(answer.status) else { return .answer(answer) }
                AddressOrder.demote(address, of: url)
                guard call.isIdempotent || answer.promisesNoEffect else { return .answer(answer) }
                if !answer.promisesNoEffect { call.attempts?.recordLoss() }
                refusal = answer
            case .silence(let failure, let wasSent):
                AddressOrder.demote(address, of: url)
                guard call.isIdempotent || !wasSent else { return .silence(failure, wasSent: true) }
                if wasSent { call.attempts?.recordLoss() }
                wasAnySent = wasAnySent || wasSent
                if !reasons.contains(failure.reason) { reasons.append(failure.reason) }
                // Remember the first machine whose request was cut short because it was silent.
                if silentCount > silentBefore { firstSilent = firstSilent ?? address }
            }
            // If no machine answers in time, the network may only be slow. So the first silent
            // machine is asked again, with the full timeout.
            if destinations.isEmpty, destination.hasSpare, refusal == nil,
                !mayGiveUp(call, at: text), let firstSilent
            {
                destinations.append(Destination(url: text, address: firstSilent))
            }
        }
        guard var refusal else {
            return .silence(.nodeUnavailable(reasons.joined(separator: "; ")), wasSent: wasAnySent)
        }
        silences[url.origin] = nil
        refusal.isAfterLostAttempt = call.attempts?.isAnyLost == true
        return .answer(refusal)
    }
}

extension ClusterClient.Answer {
    /// Whether a node has answered that it did nothing. A proxy's own 503 promises nothing, and is
    /// recognized by its missing `code`.
    fileprivate var promisesNoEffect: Bool {
        status == 503 && problem?.hasCode == true && fields.text("holdfast-lost-attempt") == nil
    }
}
