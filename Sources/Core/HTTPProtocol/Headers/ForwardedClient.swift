// Finds the client's address when a request has come through proxies. Each proxy appends the
// address that it got the request from to a header. Anybody can write these headers, and only
// entries that trusted proxies added count. So the list is read from its end, and the first address
// that isn't a trusted proxy is the client.
//
// For example, the trusted proxy 10.0.0.1 sends `X-Forwarded-For: 1.1.1.1, 192.0.2.7`. The client
// is 192.0.2.7, because that client may have made up the first entry.

extension RequestHead {
    /// The client that made the request. If `peer` is a trusted proxy, that is the client it names
    /// in `Forwarded` (RFC 7239) or `X-Forwarded-For`. Otherwise it is `peer`.
    package func client(at peer: IPAddress, trusting proxies: [IPNetwork]) -> IPAddress {
        func isTrusted(_ address: IPAddress) -> Bool { proxies.contains { $0.contains(address) } }
        guard !proxies.isEmpty, isTrusted(peer) else { return peer }

        func client(in hops: [IPAddress?]) -> IPAddress {
            var client = peer
            for hop in hops.reversed() {
                // Stop at an entry that is `unknown`, a name, or unreadable.
                guard let hop else { return client }
                client = hop
                if !isTrusted(hop) { return client }
            }
            return client
        }
        let standard = fields.values("forwarded")
        let xForwardedFor = fields.values("x-forwarded-for")
        if xForwardedFor.isEmpty { return client(in: standard.flatMap(Self.forwardedHops)) }
        let named = client(in: xForwardedFor.flatMap(Self.xForwardedForHops))
        // If both headers are there, they must agree. A proxy that sets only one of them may pass
        // on the other as the client wrote it.
        guard standard.isEmpty || client(in: standard.flatMap(Self.forwardedHops)) == named
        else { return peer }
        return named
    }

    private static func xForwardedForHops(_ value: ArraySlice<UInt8>) -> [IPAddress?] {
        value.split(separator: ASCII.comma, omittingEmptySubsequences: false).map { element in
            let end = element.lastIndex { !$0.isBlank }.map { $0 + 1 } ?? element.startIndex
            return address(ofNode: element[..<end].drop(while: \.isBlank))
        }
    }

    /// The `for=` address of each element of `Forwarded`. A malformed header counts as one
    /// unreadable entry, `[nil]`.
    private static func forwardedHops(_ value: ArraySlice<UInt8>) -> [IPAddress?] {
        var cursor = HeaderListCursor(value)
        var hops: [IPAddress?] = []
        cursor.skipToElement()
        while !cursor.isAtEnd {
            var hop: IPAddress?
            repeat {
                cursor.skipBlanks()
                guard let name = cursor.token(), cursor.accept(ASCII.equals),
                    let value = cursor.token() ?? cursor.quotedString()
                else { return [nil] }
                if equalsIgnoringCase(name, "for") { hop = address(ofNode: value) }
                cursor.skipBlanks()
            } while cursor.accept(ASCII.semicolon)
            guard cursor.isAtEnd || cursor.rest.first == ASCII.comma else { return [nil] }
            hops.append(hop)
            cursor.skipToElement()
        }
        return hops
    }

    /// An address, optionally with a port. With a port, an IPv6 address is in brackets (RFC 7239
    /// §6).
    private static func address(ofNode node: ArraySlice<UInt8>) -> IPAddress? {
        if node.first == UInt8(ascii: "[") {
            guard let end = node.firstIndex(of: UInt8(ascii: "]")) else { return nil }
            let rest = node[(end + 1)...]
            guard rest.isEmpty || rest.first == ASCII.colon else { return nil }
            return IPAddress(node[(node.startIndex + 1)..<end])
        }
        return IPAddress(node) ?? IPAddress(node.prefix { $0 != ASCII.colon })
    }
}
