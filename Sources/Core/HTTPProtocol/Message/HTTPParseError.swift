import Primitives

/// Why a parser rejects a message. The parser then reads nothing more, and the connection must be
/// closed, because the next message begins at an unknown offset or too far away.
package enum HTTPParseError: Error, Hashable, Sendable, CaseIterable {
    // The start line.
    case invalidMethod
    case methodTooLong
    case invalidTarget
    case targetTooLong
    case invalidVersion
    case unsupportedVersion
    case invalidStatusLine
    // Field lines.
    case invalidFieldName
    case spaceBeforeColon
    case obsoleteFolding
    case controlCharacter
    case bareCarriageReturn
    case bareLineFeed
    case headTooLarge
    case tooManyFields
    // The fields as a whole.
    case missingHost
    case severalHosts
    case invalidHost
    case invalidContentLength
    case severalContentLengths
    case lengthAndTransferCoding
    case invalidTransferCoding
    case unknownTransferCoding
    case unsupportedExpectation
    // The body.
    case invalidChunkSize
    case invalidChunkExtension
    case invalidChunkEnd
    case chunkExtensionsTooLarge
    case bodyTooLarge
    /// The connection ended within a response.
    case unexpectedEnd

    /// The status that a server answers with before it closes the connection.
    package var status: HTTPStatus {
        switch self {
        case .invalidMethod, .invalidTarget, .invalidVersion, .invalidStatusLine,
            .invalidFieldName, .spaceBeforeColon, .obsoleteFolding, .controlCharacter,
            .bareCarriageReturn, .bareLineFeed, .missingHost, .severalHosts, .invalidHost,
            .invalidContentLength, .severalContentLengths, .lengthAndTransferCoding,
            .invalidTransferCoding, .invalidChunkSize, .invalidChunkExtension, .invalidChunkEnd,
            .chunkExtensionsTooLarge, .unexpectedEnd:
            .badRequest
        case .targetTooLong: .uriTooLong
        case .headTooLarge, .tooManyFields: .requestHeaderFieldsTooLarge
        case .bodyTooLarge: .contentTooLarge
        case .unsupportedExpectation: .expectationFailed
        case .methodTooLong, .unknownTransferCoding: .notImplemented
        case .unsupportedVersion: .httpVersionNotSupported
        }
    }

    /// One sentence for the problem document's `detail`.
    package var detail: StaticString {
        switch self {
        case .invalidMethod: "The method is not a token."
        case .methodTooLong: "The method is longer than any that this server supports."
        case .invalidTarget: "The request target is malformed."
        case .targetTooLong: "The request target is too long."
        case .invalidVersion: "The HTTP version is malformed."
        case .unsupportedVersion: "This server supports only HTTP/1.0 and HTTP/1.1."
        case .invalidStatusLine: "The status line is malformed."
        case .invalidFieldName: "A header's name is not a token."
        case .spaceBeforeColon: "A header has whitespace before its colon."
        case .obsoleteFolding: "A header is folded over several lines."
        case .controlCharacter: "A header contains a control character."
        case .bareCarriageReturn: "A carriage return is not followed by a line feed."
        case .bareLineFeed: "A line feed is not preceded by a carriage return."
        case .headTooLarge: "The header block is too large."
        case .tooManyFields: "There are too many headers."
        case .missingHost: "The Host header is missing."
        case .severalHosts: "There are several Host headers."
        case .invalidHost: "The Host header is malformed."
        case .invalidContentLength: "The Content-Length is malformed."
        case .severalContentLengths: "There are several Content-Length headers."
        case .lengthAndTransferCoding: "Content-Length and Transfer-Encoding can't be combined."
        case .invalidTransferCoding: "The Transfer-Encoding doesn't say where the body ends."
        case .unknownTransferCoding: "The only supported transfer coding is chunked."
        case .unsupportedExpectation: "The only supported expectation is 100-continue."
        case .invalidChunkSize: "A chunk's size is malformed."
        case .invalidChunkExtension: "A chunk's extension is malformed."
        case .invalidChunkEnd: "A chunk's length doesn't match its size."
        case .chunkExtensionsTooLarge: "The chunk extensions are too large."
        case .bodyTooLarge: "The body is too large."
        case .unexpectedEnd: "The connection closed in the middle of a message."
        }
    }
}

/// How much the other side can make a parser read or keep in memory.
package struct HTTPLimits: Hashable, Sendable {
    /// The start line, the fields and their final CRLF together. Also the limit of a trailer
    /// section. At most 65,535.
    package var headBytesMax: Int
    /// The request target.
    package var targetBytesMax: Int
    /// Field lines in one section.
    package var fieldCountMax: Int
    /// A decoded body, unless the caller sets another limit after the head.
    package var bodyBytesMax: Int

    /// The limits of the HTTP contract: 16 KiB, 8 KiB, 100 fields, 64 KiB.
    package init(
        headBytesMax: Int = 16 * 1_024, targetBytesMax: Int = 8 * 1_024,
        fieldCountMax: Int = 100, bodyBytesMax: Int = 64 * 1_024
    ) {
        invariant(
            (1...Int(UInt16.max)).contains(headBytesMax) && targetBytesMax > 0 && fieldCountMax > 0
                && bodyBytesMax >= 0,
            "HTTPLimits: head \(headBytesMax), target \(targetBytesMax), "
                + "fields \(fieldCountMax), body \(bodyBytesMax)")
        self.headBytesMax = headBytesMax
        self.targetBytesMax = targetBytesMax
        self.fieldCountMax = fieldCountMax
        self.bodyBytesMax = bodyBytesMax
    }

    /// For responses from other people's servers, which may add many long security headers.
    package static func foreign(bodyBytesMax: Int) -> HTTPLimits {
        HTTPLimits(headBytesMax: Int(UInt16.max), fieldCountMax: 1_000, bodyBytesMax: bodyBytesMax)
    }
}
