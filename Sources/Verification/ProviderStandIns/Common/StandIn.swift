package import PaymentProviders
package import Primitives

/// A payment provider as a value: requests go in, answers and webhooks come out, and equal inputs
/// make equal states. So it can be driven by a test, or written to disk as its inputs.
package protocol StandIn: Sendable {
    /// Answers a request that arrives at `now`. A response that `isLost` is never sent.
    mutating func respond(to request: WebRequest, at now: WallTime) -> WebResponse
    /// Returns the signed webhooks that became due since the last call. Post each to the receiver's
    /// own target until it gets a 2xx.
    mutating func takeWebhooks(at now: WallTime) -> [WebRequest]
    /// Records a webhook's response status, or nil for no response. Without a 2xx, the webhook is
    /// signed again and reissued later, so the caller needn't retry it.
    mutating func noteWebhookResponse(_ status: Int?, to webhook: WebRequest, at now: WallTime)
}

extension WebResponse {
    /// No response. The connection breaks, so the client can't know the request's outcome.
    package static let lost = WebResponse(0)

    package var isLost: Bool { status == 0 }

    /// The response of a proxy that timed out. It isn't JSON.
    static let gatewayTimeout = WebResponse(
        504, headers: ["content-type": "text/html"], body: Array("<h1>504</h1>".utf8))

    /// A file for browsers.
    /// - Parameter type: such as `text/html`.
    static func page(_ type: String, _ content: [UInt8]) -> WebResponse {
        WebResponse(200, headers: ["content-type": "\(type); charset=utf-8"], body: content)
    }

    static func json(_ status: Int, _ body: [UInt8]) -> WebResponse {
        WebResponse(status, headers: ["content-type": "application/json"], body: body)
    }
}

extension WebRequest {
    /// The target up to its question mark.
    var path: Substring { target.prefix { $0 != "?" } }

    /// The query as sent; nil when there is none.
    var query: ArraySlice<UInt8>? {
        target.utf8.firstIndex(of: UInt8(ascii: "?")).map { mark in
            Array(target.utf8[mark...].dropFirst())[...]
        }
    }
}
