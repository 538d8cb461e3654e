package import HTTPProtocol
package import NodeCore
import Primitives

// The header by which clients and edges make several attempts of one call safe. See
// `NodeCore+Attempts.swift`.

extension Incoming {
    /// The call that this request is an attempt of. Nil for reads and holds, and for requests
    /// without `Holdfast-Call`.
    ///
    /// The digest covers the request and its key. So a caller who reuses an id by mistake, or
    /// learns somebody else's, doesn't get the answer to another request.
    package func callID(body: [UInt8]) -> CallID? {
        guard endpoint != .hold, endpoint.method != .get,
            let id = head.fields.first("holdfast-call"), !id.isEmpty
        else { return nil }
        // A request that is decoded again must not get the answer that the leader remembers.
        var hash = StableHash(seed: UInt64(endpoint.rawValue) | UInt64(notes.round) << 32)
        id.withUnsafeBytes { hash.combine($0) }
        let high = hash.value
        head.pathAndQuery.withUnsafeBytes { hash.combine($0) }
        // Keys are shorter than this, and a token ends with its signature.
        head.fields.first("authorization")?.suffix(64).withUnsafeBytes { hash.combine($0) }
        // An edge makes up a key for each request that changes a hold and has none.
        if endpoint != .amendHold {
            head.fields.first("idempotency-key")?.withUnsafeBytes { hash.combine($0) }
        }
        head.fields.first("if-match")?.withUnsafeBytes { hash.combine($0) }
        hash.combine(body)
        return CallID(high: high, low: hash.value)
    }

    /// The answer to an attempt whose caller has closed the connection.
    package var withdrawn: HTTPResponse {
        problemResponse(
            Problem(
                .requestTimeout,
                "Nothing was done. With Holdfast-Call, closing the connection withdraws a request.")
        )
    }
}
