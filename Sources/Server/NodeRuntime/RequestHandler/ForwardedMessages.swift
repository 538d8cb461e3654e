package import API
package import HTTPProtocol
import NodeCore
import Primitives
import Raft
package import Wire

/// A follower forwards a client's whole HTTP request to the leader, and passes the leader's
/// response back. This file converts between HTTP messages and the frames that carry them.
extension ForwardRequest {
    /// Converts a client's request for the leader. Drops values that aren't UTF-8, which mean
    /// nothing to the API.
    /// - Parameter tag: the request's name in this node's log, which the leader then uses too.
    package init(_ head: RequestHead, body: [UInt8], id: UInt64, tag: RequestTag? = nil) {
        var headers = ForwardHeaders(capacity: 768)
        // If this node has generated the request's id, the client may have sent an invalid one. The
        // leader reads the first such header, so the generated id comes first.
        tag?.withGeneratedText { text in
            Self.requestIDHeader.withUTF8Buffer { headers.append($0, text) }
        }
        head.fields.forEachText(except: Self.droppedHeaders) { headers.append($0, $1) }
        // The leader parses HTTP/1.1, which requires this header.
        if head.fields.first("host") == nil { headers.append("host", "") }
        self.init(
            id: id, method: head.method.name.description,
            target: String(decoding: head.pathAndQuery, as: UTF8.self), headers: headers,
            body: body)
    }

    private static let requestIDHeader: StaticString = "x-request-id"
    fileprivate static let senderHeader: StaticString = "holdfast-sender"

    /// Adds the header that tells the leader the client's address.
    mutating func add(sender: IPAddress?) {
        guard let sender else { return }
        headers.append(Self.senderHeader.description, "\(sender.high) \(sender.low)")
    }

    fileprivate static let stampHeader: StaticString = "holdfast-stamp"

    /// Adds the header that tells the leader when the caller was last known to wait for this
    /// attempt. The leader rejects an attempt whose stamp is too old (see
    /// `NodeCore+Attempts.swift`). The moment is a term and a round of heartbeats, so no clocks
    /// have to agree.
    mutating func add(_ stamp: LeadershipStamp) {
        headers.append(
            Self.stampHeader.description, "\(stamp.term.rawValue) \(stamp.round.rawValue)")
    }

    private static let droppedHeaders: [StaticString] = [
        // The leader trusts these two, so a client must not set them.
        senderHeader, stampHeader,
        // RFC 9110 §7.6.1, plus the headers that frame the body.
        "connection", "keep-alive", "transfer-encoding", "content-length", "te", "trailer",
        "upgrade", "expect", "proxy-connection",
        // These are most of a browser's request, and no node reads them.
        "accept-encoding", "accept-language", "cache-control", "cookie", "priority", "referer",
        "sec-ch-ua", "sec-ch-ua-mobile", "sec-ch-ua-platform", "sec-fetch-dest", "user-agent",
    ]

    /// Runs the request through this node's own parser, which rejects what it would reject from a
    /// client. The forwarder has already checked the head's size against its own configuration.
    package func parsed() -> (head: RequestHead, body: [UInt8])? {
        guard let block = headers.block else { return nil }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(payloadBytes - body.count + 2 * headers.count + 64)
        bytes.appendUTF8(of: method)
        bytes.append(" ")
        bytes.appendUTF8(of: target)
        bytes.append(" HTTP/1.1\r\n")
        block.append(to: &bytes)
        bytes.appendText(countMax: 20 + TextCursor.decimalLengthMax) {
            $0.put("Content-Length: ")
            $0.put(decimal: body.count)
            $0.put("\r\n\r\n")
        }
        var parser = RequestParser(
            limits: HTTPLimits(
                headBytesMax: Int(UInt16.max), targetBytesMax: Int(UInt16.max),
                fieldCountMax: headers.count + 1, bodyBytesMax: body.count))
        parser.feed(bytes)
        // Compare the method and the target with the originals, because a line break in either
        // could smuggle in a header.
        guard case .head(let head) = parser.next(), head.method.name.description == method,
            head.pathAndQuery.elementsEqual(target.utf8)
        else { return nil }
        return (head, body)
    }
}

extension RequestHead {
    /// The client's address. Only to be trusted if a peer has forwarded the request.
    var forwardedSender: IPAddress? {
        numbers(in: ForwardRequest.senderHeader).map { IPAddress(high: $0, low: $1) }
    }

    /// When the client was last known to wait. Only to be trusted if a peer has forwarded the
    /// request.
    var forwardedStamp: LeadershipStamp? {
        numbers(in: ForwardRequest.stampHeader).map {
            LeadershipStamp(term: Term($0), round: ReadRound($1))
        }
    }

    private func numbers(in header: StaticString) -> (UInt64, UInt64)? {
        let numbers = fields.first(header)?.split(separator: UInt8(ascii: " "))
            .compactMap { UInt64(String(decoding: $0, as: UTF8.self)) }
        guard let numbers, numbers.count == 2 else { return nil }
        return (numbers[0], numbers[1])
    }
}

extension ForwardResponse {
    init(_ response: HTTPResponse, id: UInt64) {
        var headers = ForwardHeaders(capacity: 256)
        response.headers.forEachLine { headers.append($0, $1) }
        self.init(id: id, status: response.status.rawValue, headers: headers, body: response.body)
    }

    /// Nil if this version can't pass on the leader's answer.
    package var response: HTTPResponse? {
        guard let status = HTTPStatus(rawValue: status), body.isEmpty || !status.forbidsBody
        else { return nil }
        return headers.block.map { HTTPResponse(status, headers: $0, body: body) }
    }
}

extension ForwardHeaders {
    /// The headers in HTTP's form. Nil if one is malformed, or is a framing header such as
    /// `Content-Length`.
    fileprivate var block: HeaderBlock? {
        var block = HeaderBlock(capacity: wireBytes + 2 * count)
        return allSatisfy { block.add(received: $0, $1) } ? block : nil
    }
}
