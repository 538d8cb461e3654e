package import HTTPProtocol
package import Wire

extension ForwardRequest {
    /// Converts a client's request for the leader. Drops values that aren't UTF-8, which mean
    /// nothing to the API.
    package init(_ head: RequestHead, body: [UInt8], id: UInt64) {
        var headers: [ForwardHeader] = []
        headers.reserveCapacity(12)
        head.fields.forEachText(except: Self.droppedHeaders) {
            headers.append(ForwardHeader(name: $0, value: $1))
        }
        // The leader parses HTTP/1.1, which requires this header.
        if head.fields.first("host") == nil {
            headers.append(ForwardHeader(name: "host", value: ""))
        }
        self.init(
            id: id, method: "\(head.method.name)",
            target: String(decoding: head.pathAndQuery, as: UTF8.self), headers: headers,
            body: body)
    }

    fileprivate static let senderHeader: StaticString = "holdfast-sender"

    /// Tells the leader the other end of the client's connection.
    mutating func name(sender: IPAddress?) {
        guard let sender else { return }
        headers.append(
            ForwardHeader(name: "\(Self.senderHeader)", value: "\(sender.high) \(sender.low)"))
    }

    private static let droppedHeaders: [StaticString] = [
        senderHeader,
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
        var bytes = Array("\(method) \(target) HTTP/1.1\r\n".utf8)
        var block = HeaderBlock()
        for header in headers {
            guard block.add(received: header.name, header.value) else { return nil }
        }
        block.append(to: &bytes)
        bytes.append(contentsOf: "Content-Length: \(body.count)\r\n\r\n".utf8)
        bytes.append(contentsOf: body)
        var parser = RequestParser(
            limits: HTTPLimits(
                headBytesMax: Int(UInt16.max), targetBytesMax: Int(UInt16.max),
                fieldCountMax: headers.count + 1, bodyBytesMax: body.count))
        parser.feed(bytes)
        // A line break in the method or the target would have become a line of its own.
        guard case .head(let head) = parser.next(), head.method.name.description == method,
            head.pathAndQuery.elementsEqual(target.utf8)
        else { return nil }
        parser.bodyBytesMax = body.count
        guard case .body(let body) = parser.next() else { return nil }
        return (head, body)
    }
}

extension RequestHead {
    /// Only to be trusted if a peer has forwarded the request.
    var forwardedSender: IPAddress? {
        let halves = fields.first(ForwardRequest.senderHeader)?.split(separator: UInt8(ascii: " "))
            .compactMap { UInt64(String(decoding: $0, as: UTF8.self)) }
        guard let halves, halves.count == 2 else { return nil }
        return IPAddress(high: halves[0], low: halves[1])
    }
}

extension ForwardResponse {
    /// Nil if this version can't pass on the leader's answer.
    package var response: HTTPResponse? {
        guard let status = HTTPStatus(rawValue: status), body.isEmpty || !status.forbidsBody
        else { return nil }
        var block = HeaderBlock()
        for header in headers {
            guard block.add(received: header.name, header.value) else { return nil }
        }
        return HTTPResponse(status, headers: block, body: body)
    }
}
