import Foundation
import Primitives

/// Editors and shells put these characters around a secret in a file.
let aroundSecrets = CharacterSet.whitespacesAndNewlines.union(["\u{FEFF}"])

extension HoldfastClient {
    /// Returns a token for an anonymous buyer. The cluster must have `open_sales` set.
    public func beginSession() async throws -> BuyerSession {
        try await document(Call("POST", ["sessions"], [String: String]()))
    }

    /// Signs a token with which a buyer's browser can call the cluster as `user`.
    /// - Parameters:
    ///   - secret: the text of the file that the setting `buyer_tokens` names for `kid`.
    ///   - kid: the id of that secret.
    ///   - user: your id for the user.
    ///   - seconds: how long the token is valid.
    ///   - event: the id of the only event for which it is valid, or nil for all events.
    ///   - audience: the token's `aud` claim, if the cluster requires one.
    public static func signToken(
        secret: String, kid: String, user: String, seconds: Int = 3_600, event: String? = nil,
        audience: String? = nil
    ) throws -> String {
        struct Claims: Encodable {
            let sub: String
            let exp: TimeInterval
            let event, aud: String?
        }
        func encode(_ part: some Sequence<UInt8>) -> String {
            Base64.encode(Array(part)).replacing("+", with: "-").replacing("/", with: "_")
                .replacing("=", with: "")
        }
        let end = Date.now.timeIntervalSince1970.rounded(.down) + TimeInterval(seconds)
        let claims = Claims(sub: user, exp: end, event: event, aud: audience)
        let header = encode(try JSONEncoder().encode(["alg": "HS256", "kid": kid]))
        let content = "\(header).\(encode(try JSONEncoder().encode(claims)))"
        let key = Array(secret.trimmingCharacters(in: aroundSecrets).utf8)
        return "\(content).\(encode(HMACSHA256.authenticate(Array(content.utf8), key: key)))"
    }

    /// Lists a user's orders in all groups, sorted by the time of their first payment.
    public func userOrders(_ user: String) async throws -> [Order] {
        func start(_ order: Order) -> Date {
            order.payments?.first?.createdAt ?? order.confirmedAt ?? .distantPast
        }
        return try await readAll(["users", user, "orders"]).sorted { start($0) < start($1) }
    }

    /// Erases a user's personal data in all groups. Returns the groups that have done it.
    @discardableResult
    public func erase(_ user: String) async throws -> [Int] {
        try await inEachGroup { group in
            _ = try await answer(
                to: Call("DELETE", ["users", user, "personal-data"]).to(group: group))
            return group ?? 0
        }
    }
}
