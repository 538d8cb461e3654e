/// The headers that decide where a message ends and whether its connection is kept, found in one
/// pass. Anything that two parsers could read differently is rejected, even where the RFC allows
/// repairs, because request smuggling depends on such differences.
struct ControlFields {
    private let fields: HTTPFields
    private(set) var host: HTTPFields.Line?
    private(set) var expect: HTTPFields.Line?
    private var contentLength: HTTPFields.Line?
    private var transferCodings: [ArraySlice<UInt8>] = []
    private var saysClose = false
    private var saysKeepAlive = false

    init(_ fields: HTTPFields) throws(HTTPParseError) {
        self.fields = fields
        for line in fields.lines {
            // Switch on the name's length first, so that most headers need no comparison.
            switch line.nameEnd - line.nameStart {
            case 4 where fields.isNamed(line, "host"):
                guard host == nil else { throw .severalHosts }
                host = line
            case 6 where fields.isNamed(line, "expect"):
                expect = line
            case 10 where fields.isNamed(line, "connection"):
                // A fast path, because every browser sends exactly this.
                if equalsIgnoringCase(fields.value(line), "keep-alive") {
                    saysKeepAlive = true
                    continue
                }
                for option in ControlFields.elements(fields.value(line)) {
                    saysClose = saysClose || equalsIgnoringCase(option, "close")
                    saysKeepAlive = saysKeepAlive || equalsIgnoringCase(option, "keep-alive")
                }
            case 14 where fields.isNamed(line, "content-length"):
                guard contentLength == nil else { throw .severalContentLengths }
                contentLength = line
            case 17 where fields.isNamed(line, "transfer-encoding"):
                transferCodings += ControlFields.elements(fields.value(line))
            default: break
            }
        }
    }

    private static func elements(_ list: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        list.split(separator: ASCII.comma, omittingEmptySubsequences: false).map(trimmingBlanks)
    }

    /// The framing that the fields declare, or nil.
    func framing(_ version: HTTPVersion) throws(HTTPParseError) -> BodyFraming? {
        if !transferCodings.isEmpty {
            guard contentLength == nil else { throw .lengthAndTransferCoding }
            // RFC 9112 §6.1: a transfer coding from a 1.0 client is faulty framing.
            guard version == .http11 else { throw .invalidTransferCoding }
            try checkTransferCodings()
            return .chunked
        }
        guard let contentLength else { return nil }
        let count = try length(contentLength)
        return count == 0 ? .empty : .length(count)
    }

    /// Only `chunked` is supported, alone and once. `gzip, chunked` is valid but unknown. `chunked,
    /// gzip` is invalid, because only a final `chunked` says where the body ends.
    private func checkTransferCodings() throws(HTTPParseError) {
        var isUnknown = false
        for (index, coding) in transferCodings.enumerated() {
            if equalsIgnoringCase(coding, "chunked") {
                guard index == transferCodings.count - 1 else { throw .invalidTransferCoding }
            } else {
                guard !coding.isEmpty else { throw .invalidTransferCoding }
                isUnknown = true
            }
        }
        if isUnknown { throw .unknownTransferCoding }
    }

    /// `1*DIGIT` that fits an `Int` (RFC 9110 §8.6), without sign, list or inner blank.
    private func length(_ line: HTTPFields.Line) throws(HTTPParseError) -> Int {
        guard line.valueStart < line.valueEnd else { throw .invalidContentLength }
        var count = 0
        for index in line.valueStart..<line.valueEnd {
            let byte = fields.bytes[Int(index)]
            guard byte.isDigit else { throw .invalidContentLength }
            let (tens, overflow) = count.multipliedReportingOverflow(by: 10)
            let (sum, carry) = tens.addingReportingOverflow(Int(byte &- 0x30))
            guard !overflow, !carry else { throw .invalidContentLength }
            count = sum
        }
        return count
    }

    /// `close` overrides `keep-alive`. With neither, a 1.1 connection is kept and a 1.0 connection
    /// closed.
    func persistence(_ version: HTTPVersion) -> ConnectionPersistence {
        if saysClose { return .close }
        switch version {
        case .http11: return .keepAlive
        case .http10: return saysKeepAlive ? .keepAlive : .close
        }
    }
}

/// How a message's body is delimited (RFC 9112 §6).
package enum BodyFraming: Hashable, Sendable {
    case empty
    /// `Content-Length`, in bytes.
    case length(Int)
    case chunked
    /// The body lasts until the connection closes. Only for responses.
    case untilClose
}

/// Whether the connection is kept after a message (RFC 9112 §9.3).
package enum ConnectionPersistence: Hashable, Sendable {
    case keepAlive
    case close
}

/// The supported versions. A higher minor version of 1 is read as 1.1 (RFC 9110 §2.5).
package enum HTTPVersion: Hashable, Sendable {
    case http10
    case http11

    /// From the two digits of `HTTP/d.d`.
    init(major: UInt8, minor: UInt8) throws(HTTPParseError) {
        switch major {
        case UInt8(ascii: "1"): self = minor == UInt8(ascii: "0") ? .http10 : .http11
        case UInt8(ascii: "0"): throw .invalidVersion
        default: throw .unsupportedVersion
        }
    }
}
