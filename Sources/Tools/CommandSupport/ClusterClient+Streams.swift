import HTTPConnections
package import HTTPProtocol
package import Primitives
import SystemIO

/// Receives bodies that are too large for memory, such as backups, and hands them to the caller
/// piece by piece.
extension ClusterClient {
    /// Whether the receiver wants more of the body.
    package enum Demand {
        case more
        case enough
    }

    /// Streams the body of a 200 response to `take`, until `take` has had enough.
    /// - Parameter silence: the longest time to wait for the next bytes.
    package func stream(
        _ url: String, silence: Milliseconds, accept: String? = nil,
        _ take: @escaping (ResponseHead, [UInt8]) -> Demand
    ) throws(CommandError) {
        let headers = accept.map { [(name: "Accept" as StaticString, value: $0)] } ?? []
        let call = Call(method: .get, url: url, headers: headers, bodyBytesMax: 1 << 50)
        while true {
            let outcome = try askEachAddress(call, at: url) {
                call, destination throws(CommandError) in
                try receiveStream(call, from: destination, silence: silence, take)
            }
            switch outcome {
            case .silence(let failure, _): throw failure
            case .answer(let answer):
                if answer.status == 200 { return }
                guard answer.status == 429 else { throw refusal(answer, of: call) }
                waitForQuota(answer)
            }
        }
    }

    /// Throws if the body breaks off, because another machine's body would begin again.
    private func receiveStream(
        _ call: Call, from destination: Destination, silence: Milliseconds,
        _ take: @escaping (ResponseHead, [UInt8]) -> Demand
    ) throws(CommandError) -> Outcome {
        let (client, request) = try prepare(call, at: destination)
        var demand = Demand.more
        var fields: HTTPFields?
        let stream = BodyStream(silenceMax: silence) { head, piece in
            fields = head.fields
            if demand == .more { demand = take(head, piece) }
        }
        var result: Result<ClientResponse, HTTPClientError>?
        client.send(request, timeout: silence, into: stream) { result = $0 }
        while true {
            if demand == .enough, let fields {
                // Drop the connection, because the unread rest of the body would block it.
                kept = nil
                return .answer(Answer(status: 200, bytes: [], fields: fields))
            }
            if let result {
                let ending = outcome(result, of: destination.url, from: client)
                if case .silence(let failure, _) = ending, fields != nil { throw failure }
                return ending
            }
            // Once the body has begun, no other address can take over, so a pause is waited out.
            if fields != nil, !mayGiveUp(call, at: destination.url) { client.silenceWatch = nil }
            loop.iterate(waitingAtMost: Milliseconds(20))
        }
    }
}
