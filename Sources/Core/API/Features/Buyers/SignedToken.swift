import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// A JSON Web Token with which a shop vouches for one of its buyers. `TokenVerifier` has checked
/// the signature, and this type reads and checks the claims.
final class SignedToken {
    let text: [UInt8]
    private let validFrom: WallTime
    private let validUntil: WallTime
    private let buyer: Buyer
    /// The restriction to an organization or an event, which the core enforces. Nil for an
    /// unrestricted token, because a hold is cheaper without that check.
    @Rare private var requester: Requester?

    /// How long before its `nbf` a token is accepted, because a shop's clock may be ahead.
    private static let leeway = Milliseconds.seconds(60)

    init(
        _ text: ArraySlice<UInt8>, claims: ArraySlice<UInt8>, signedWith secret: TokenSecret
    ) throws(Problem) {
        guard let claims = try? Claims(Base64.decodeURL(claims) ?? []),
            let end = Self.time(claims.expiry)
        else { throw .invalidToken("has no exp") }
        guard let user = claims.subject?.text ?? claims.subject?.integer.map({ "\($0)" }),
            user.isPrintable(bytesMax: FieldRule.idBytesMax),
            !Session.isUserID(ArraySlice(user.utf8))
        else { throw .invalidToken("has no sub that can be a user_id") }
        let event = claims.event?.text.flatMap { EventID($0) }
        guard event != nil || claims.event == nil else {
            throw .invalidToken("has an event that is not an event's id")
        }
        if let audience = secret.audience, !claims.hasAudience(audience) {
            throw .invalidToken("has no aud that names this service")
        }
        let isValidAtOnce = claims.notBefore == nil || claims.notBefore == .null
        guard let start = isValidAtOnce ? .zero : Self.time(claims.notBefore)
        else { throw .invalidToken("has an nbf that is not a time") }
        self.text = Array(text)
        validFrom = start
        validUntil = end
        buyer = Buyer(user: user, isSigned: true)
        guard secret.organization != nil || event != nil else { return }
        requester = Requester(
            name: secret.id, organization: secret.organization, event: event, maySell: false,
            mayOrganize: false)
    }

    func credential(at now: WallTime) throws(Problem) -> Credential {
        guard now < validUntil else { throw .invalidToken("has expired") }
        guard validFrom <= now + Self.leeway else { throw .invalidToken("is not valid yet") }
        return Credential(role: .buyer, issued: requester, buyer: buyer)
    }

    /// Reads a claim's time. RFC 7519 asks for seconds, but JavaScript's and Java's clocks give
    /// milliseconds. A number from 10¹² on is taken as milliseconds, because as seconds it would be
    /// 30,000 years ahead.
    private static func time(_ claim: JSONValue?) -> WallTime? {
        var number = claim?.integer
        if case .number(let text)? = claim { number = wholePart(of: text) }
        return number.map { WallTime($0 < 1_000_000_000_000 ? max($0, 0) * 1_000 : $0) }
    }

    /// The integer part of a JSON number, which Java may write as `1.9E9`. Nil if it doesn't fit.
    private static func wholePart(of text: String) -> Int64? {
        // Join the digits, pad them with zeros, and cut where the exponent moves the point: `1.9E9`
        // becomes the first 1 + 9 digits of `19000…`.
        let halves = text.lowercased().split(separator: "e")
        let parts = halves[0].split(separator: ".")
        guard let exponent = halves.count > 1 ? Int8(halves[1]) : 0 else { return nil }
        let digits = parts.joined() + String(repeating: "0", count: Int(Int8.max))
        let count = parts[0].count + Int(exponent)
        return count > 0 ? Int64(digits.prefix(count)) : 0
    }
}

private struct Claims {
    var subject, expiry, notBefore, event, audience: JSONValue?

    /// Whether `aud`, which is a string or a list, has this audience.
    func hasAudience(_ wanted: String) -> Bool {
        guard case .array(let all)? = audience else { return audience?.text == wanted }
        return all.contains { $0.text == wanted }
    }

    init(_ bytes: [UInt8]) throws(JSONError) {
        var reader = JSONReader(bytes)
        try reader.beginObject()
        while let key = try reader.nextKey() {
            switch key {
            case "sub": try reader.read(into: &subject)
            case "exp": try reader.read(into: &expiry)
            case "nbf": try reader.read(into: &notBefore)
            case "event": try reader.read(into: &event)
            case "aud": try reader.read(into: &audience)
            default: try reader.skipValue()
            }
        }
        try reader.finish()
    }
}

extension Problem {
    static func invalidToken(_ reason: String) -> Problem {
        Problem(.unauthenticated, "The token \(reason).").with(.authenticate)
    }
}
