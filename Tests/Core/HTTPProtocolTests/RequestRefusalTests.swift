import HTTPProtocol
import Testing

struct RequestRefusalTests {
    @Test(arguments: refusals) func aMalformedRequestIsRefused(_ refusal: Refusal) {
        #expect(HTTPProtocolTests.refusal(of: refusal.text) == refusal.error)
    }

    /// Fed byte by byte, the parser refuses nothing before the wrong byte, and refuses that one.
    @Test(arguments: refusals) func aMalformedRequestIsRefusedAtItsFirstWrongByte(
        _ refusal: Refusal
    ) throws {
        let bytes = utf8(refusal.text)
        let first = try #require(
            bytes.indices.first { end in
                guard case .refused = events(ofRequests: [Array(bytes[...end])]).last else {
                    return false
                }
                return true
            })
        let pieces = bytes[...first].map { [$0] }
        #expect(
            events(ofRequests: Array(pieces.dropLast()))
                == events(ofRequests: [Array(bytes[..<first])]))
        #expect(events(ofRequests: pieces).last == .refused(refusal.error))
    }

    @Test func everyParseErrorHasAnErrorStatus() {
        for error in HTTPParseError.allCases {
            #expect(error.status.rawValue >= 400, "\(error)")
            #expect(error.detail.utf8CodeUnitCount > 10, "\(error)")
        }
    }

    @Test(
        arguments: [
            (HTTPParseError.invalidContentLength, HTTPStatus.badRequest),
            (.lengthAndTransferCoding, .badRequest), (.missingHost, .badRequest),
            (.unknownTransferCoding, .notImplemented), (.methodTooLong, .notImplemented),
            (.unsupportedVersion, .httpVersionNotSupported),
            (.headTooLarge, .requestHeaderFieldsTooLarge),
            (.tooManyFields, .requestHeaderFieldsTooLarge), (.targetTooLong, .uriTooLong),
            (.bodyTooLarge, .contentTooLarge), (.unsupportedExpectation, .expectationFailed),
        ])
    func errorsHaveTheContractsStatus(error: HTTPParseError, status: HTTPStatus) {
        #expect(error.status == status)
    }
}
