import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// A buyer's token whose signature is right, and its claims.
final class SignedToken {
    let text: [UInt8]
    private let validFrom: WallTime
    private let validUntil: WallTime
    private let buyer: Buyer
    /// Nil for most tokens, because holds without a requester are cheaper.
    @Rare private var requester: Requester?

    /// A shop's clock may be ahead of this node's.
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
        self.text = Array(text)
        validFrom = claims.notBefore.map { Self.time($0) ?? WallTime(.max) } ?? .zero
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

    /// Seconds, which may have a fraction.
    private static func time(_ claim: JSONValue?) -> WallTime? {
        var seconds = claim?.integer
        if case .number(let text)? = claim, let whole = text.split(separator: ".").first,
            !text.lowercased().contains("e")
        {
            seconds = Int64(whole)
        }
        return seconds.map { WallTime(min(max($0, 0), 1 << 40) * 1_000) }
    }
}

private struct Claims {
    var subject, expiry, notBefore, event: JSONValue?

    init(_ bytes: [UInt8]) throws(JSONError) {
        var reader = JSONReader(bytes)
        try reader.beginObject()
        while let key = try reader.nextKey() {
            switch key {
            case "sub": try reader.read(into: &subject)
            case "exp": try reader.read(into: &expiry)
            case "nbf": try reader.read(into: &notBefore)
            case "event": try reader.read(into: &event)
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
