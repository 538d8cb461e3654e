import HTTPProtocol
import Primitives

// Verifies the tokens that a shop signs for its buyers, so that their browsers can call the API
// without an API key.

/// A secret with which a shop signs tokens for its buyers.
package struct TokenSecret: Hashable, Sendable {
    /// The `kid` in the tokens' headers.
    package var id: String
    package var secret: [UInt8]
    package var organization: String?
    /// If set, a token's `aud` must name it.
    package var audience: String?
    package init(id: String, secret: [UInt8], organization: String? = nil, audience: String? = nil)
    {
        self.id = id
        self.secret = secret
        self.organization = organization
        self.audience = audience
    }

    /// Whether the text can be a `kid` or an organization.
    package static func isName(_ text: String) -> Bool {
        text.isPrintable(bytesMax: FieldRule.idBytesMax)
    }
}

/// Checks the signatures of buyers' JSON Web Tokens (RFC 7519), as RFC 8725 advises. The token
/// never chooses the algorithm, and its claims aren't read before its signature is verified.
///
/// It remembers recent tokens, so each thread needs its own.
package final class TokenVerifier {
    private typealias Signer = (secret: TokenSecret, key: HMACSHA256)

    private let signers: [Signer]
    /// The last header that was parsed, with its secrets. All of a shop's tokens have the same one.
    private var lastHeader: (text: [UInt8], signers: [Signer])?
    /// A cache of verified tokens. Each token has one possible slot, and replaces the token there.
    private var verified: [SignedToken?]

    private static let slotCount = 8_192
    /// Longer tokens are checked every time, so that the slots never take more than 12 MiB.
    private static let rememberedBytesMax = 1_024

    package init(_ secrets: [TokenSecret]) {
        signers = secrets.map { ($0, HMACSHA256(key: $0.secret)) }
        verified = Array(repeating: nil, count: Self.slotCount)
    }

    /// The token with exactly this text, if it was verified recently.
    func remembered(_ text: ArraySlice<UInt8>) -> SignedToken? {
        verified[Self.slot(of: text)].flatMap { Self.areEqual($0.text, text) ? $0 : nil }
    }

    /// Nil if the text doesn't have the three parts of a token.
    func verify(_ text: ArraySlice<UInt8>) throws(Problem) -> SignedToken? {
        let dot = UInt8(ascii: ".")
        guard let first = text.firstIndex(of: dot), let last = text.lastIndex(of: dot),
            first < last, !text[first + 1..<last].contains(dot)
        else { return nil }
        let signature = Base64.decodeURL(text[(last + 1)...]) ?? []
        for (secret, key) in try signers(namedIn: text[..<first]) {
            let code = text[..<last].withUnsafeBytes { key.code(of: $0) }
            guard constantTimeEqual(code.bytes, signature) else { continue }
            let token = try SignedToken(text, claims: text[first + 1..<last], signedWith: secret)
            if text.count <= Self.rememberedBytesMax { verified[Self.slot(of: text)] = token }
            return token
        }
        throw .invalidToken("has a wrong signature")
    }

    private func signers(namedIn text: ArraySlice<UInt8>) throws(Problem) -> [Signer] {
        if let lastHeader, Self.areEqual(lastHeader.text, text) { return lastHeader.signers }
        // `crit` names extensions that must be understood (RFC 7515 §4.1.11).
        guard let header = try? JSONValue(parsing: Base64.decodeURL(text) ?? []),
            header["alg"]?.text == "HS256", header["crit"] == nil
        else { throw .invalidToken("must be signed with HS256") }
        let named = signers.filter { $0.secret.id == header["kid"]?.text }
        guard !named.isEmpty else { throw .invalidToken("has no kid that is in buyer_tokens") }
        lastHeader = (Array(text), named)
        return named
    }

    /// Hashes only the token's end, because that is its signature, which is as good as random.
    private static func slot(of text: ArraySlice<UInt8>) -> Int {
        var hash = StableHash()
        text.suffix(16).withUnsafeBytes { hash.combine($0) }
        return Int(hash.value % UInt64(slotCount))
    }

    /// Compares so that the duration doesn't reveal where a guess differs from somebody's token.
    private static func areEqual(_ known: [UInt8], _ text: ArraySlice<UInt8>) -> Bool {
        known.withUnsafeBufferPointer { known in
            text.withUnsafeBufferPointer { $0.hasSameBytes(as: known) }
        }
    }
}
