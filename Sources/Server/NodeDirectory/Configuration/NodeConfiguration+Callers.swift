import API
import HTTPProtocol
import Primitives

// Settings about callers: rate limits, trusted proxies, allowed origins and buyers' tokens.

extension NodeConfiguration {
    mutating func readCallers(
        _ root: inout ConfigurationObject
    ) throws(ConfigurationError) {
        for var object in try root.objects("limits") {
            let limit = CallLimit(
                try object.requiredChoice("calls"), by: try object.requiredChoice("by"),
                quota: try object.requiredNumber("quota", 1...1_000_000),
                windowSeconds: try object.requiredNumber("window_seconds", 1...86_400))
            switch (limit.calls, limit.caller) {
            case (.commits, .user), (.reads, .user), (.backOffice, .user), (.door, .user),
                (.orders, .user):
                throw object.error(
                    "by",
                    .inconsistent("these calls name no user, so limit them by address or key"))
            case (.unpaidSeats, .key):
                throw object.error("by", .inconsistent("seats are limited by address or by user"))
            case (.backOffice, .address), (.door, .address), (.orders, .address):
                throw object.error(
                    "by", .inconsistent("these calls need a key, so limit them by key"))
            case (.holds, _), (.commits, _), (.reads, _), (.queue, _), (.backOffice, .key),
                (.joins, _), (.wishes, _), (.payments, _), (.door, .key), (.unpaidSeats, _),
                (.orders, .key), (.resends, _):
                callRules.limits.append(limit)
            }
            try object.finish()
        }
        for (index, text) in try root.texts("trusted_proxies").enumerated() {
            guard let network = IPNetwork(text) else {
                throw root.error(
                    "trusted_proxies[\(index)]",
                    .badForm(expected: "an address, or a network such as 10.0.0.0/8 or fd00::/8"))
            }
            callRules.trustedProxies.append(network)
        }
        for (index, text) in try root.texts("cors_origins").enumerated() {
            guard let origin = WebOrigin(text) else {
                throw root.error(
                    "cors_origins[\(index)]",
                    .badForm(
                        expected: "an origin as browsers send it, such as https://shop.example"))
            }
            api.corsOrigins.append(origin)
        }
        for var object in try root.objects("buyer_tokens") {
            let id = try object.text("kid")
            let organization = try object.optionalText("organization")
            for (key, name) in [("kid", id), ("organization", organization ?? id)]
            where !TokenSecret.isName(name) {
                throw object.error(key, .badForm(expected: "1 to 128 bytes of printable text"))
            }
            let audience = try object.optionalText("audience")
            // If the file has invisible characters, `readings` has the secret with and without
            // them. Both are accepted, because the tokens' signer may have read it either way.
            api.tokenSecrets += try object.secretFile("secret_file").saved.readings.map {
                TokenSecret(id: id, secret: $0, organization: organization, audience: audience)
            }
            try object.finish()
        }
    }
}
