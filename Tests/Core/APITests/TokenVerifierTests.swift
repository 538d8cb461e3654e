import Primitives
import Testing

@testable import API

@Suite struct TokenVerifierTests {
    private let verifier = TokenVerifier([
        TokenSecret(id: "a", secret: [1]), TokenSecret(id: "b", secret: [2]),
    ])

    private func token(_ claims: String, kid: String = "a", secret: UInt8 = 1) -> ArraySlice<UInt8>
    {
        let parts = [#"{"alg":"HS256","kid":"\#(kid)"}"#, claims].map {
            Base64.encode(Array($0.utf8))
        }
        let signed = Array(parts.joined(separator: ".").utf8)
        let signature = Base64.encode(HMACSHA256.authenticate(signed, key: [secret]))
        return ArraySlice(signed + Array(".\(signature)".utf8))
    }

    @Test func rememberedTokenIsValidOnlyInItsTime() throws {
        let text = token(#"{"sub":"ann","nbf":100,"exp":200}"#)
        _ = try verifier.verify(text)
        let known = try #require(verifier.remembered(text))
        let users = [39_999, 40_000, 199_999, 200_000].map {
            try? known.credential(at: WallTime($0)).buyer?.user
        }
        #expect(users == [nil, "ann", "ann", nil])
    }

    @Test func tokenWithOneOtherByteIsNotTakenForARememberedOne() throws {
        let text = token(#"{"sub":"ann","exp":200}"#)
        _ = try #require(try verifier.verify(text))
        for index in text.indices {
            var other = text
            other[index] ^= 1
            #expect(verifier.remembered(other) == nil)
        }
    }

    @Test func tokenIsNotCheckedWithTheSecretOfThePreviousOne() throws {
        let claims = #"{"sub":"ann","exp":200}"#
        _ = try #require(try verifier.verify(token(claims)))
        let forged = token(claims, kid: "b")
        #expect(throws: Problem.self) { try verifier.verify(forged) }
        #expect(verifier.remembered(forged) == nil)
        #expect(try verifier.verify(token(claims, kid: "b", secret: 2)) != nil)
    }

    @Test func longTokenIsAcceptedButNotRemembered() throws {
        let text = token(#"{"sub":"ann","exp":200,"x":"\#(String(repeating: "x", count: 999))"}"#)
        #expect(try verifier.verify(text) != nil)
        #expect(verifier.remembered(text) == nil)
    }
}
