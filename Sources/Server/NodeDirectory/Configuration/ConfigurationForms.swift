import Primitives

// Configuration strings with a required form: addresses, URLs, hexadecimal numbers, secrets.

extension ConfigurationObject {
    /// Reads an id of 32 hexadecimal digits. All zeros are rejected, because the example
    /// configurations use them as a placeholder.
    mutating func randomID(_ key: String) throws(ConfigurationError) -> UInt128 {
        guard let bytes = Hex.decode(try text(key).utf8), bytes.count == 16 else {
            throw error(key, .badForm(expected: "32 lowercase hexadecimal digits"))
        }
        let number = bigEndian(bytes[...])
        guard number != 0 else {
            throw error(
                key,
                .badForm(
                    expected: "a unique id; generate one with "
                        + #"head -c 16 /dev/urandom | od -An -tx1 | tr -d ' \n'"#))
        }
        return number
    }

    /// Reads a SHA-256 digest of 64 hexadecimal digits. A digest that begins with 32 zeros is
    /// rejected, because it is the placeholder of the example configurations.
    mutating func digest(_ key: String) throws(ConfigurationError) -> Digest256 {
        guard let bytes = Hex.decode(try text(key).utf8), bytes.count == 32 else {
            // The value isn't shown, because it may be the key itself.
            throw file.error(
                keyPath(key), nil, .badForm(expected: "64 lowercase hexadecimal digits"))
        }
        let digest = Digest256(high: bigEndian(bytes[..<16]), low: bigEndian(bytes[16...]))
        guard digest.high != 0 else {
            throw error(
                key, .badForm(expected: #"the digest of a key: printf %s "$KEY" | sha256sum"#))
        }
        return digest
    }

    /// `host:port`, with an IPv6 host in brackets.
    mutating func address(
        _ key: String, ports: ClosedRange<UInt16>
    ) throws(ConfigurationError) -> String {
        let text = try text(key)
        guard isAddress(text[...], ports: ports) else {
            throw error(
                key,
                .badForm(
                    expected: "host:port with a port from \(ports.lowerBound) to "
                        + "\(ports.upperBound), an IPv6 host in brackets"))
        }
        return text
    }

    /// A URL for clients: `http://host[:port]` or `https://…`, without a path.
    mutating func url(_ key: String) throws(ConfigurationError) -> String {
        let text = try text(key)
        let scheme = ["http://", "https://"].first(where: text.hasPrefix)
        guard let scheme, isAuthority(text.dropFirst(scheme.count)) else {
            throw error(
                key, .badForm(expected: "http://host:port or https://host:port without a path"))
        }
        return text
    }

    /// A URL that this node calls: `http://host[:port]`, without a path.
    mutating func outboundURL(_ key: String) throws(ConfigurationError) -> String {
        let text = try text(key)
        let scheme = "http://"
        guard text.hasPrefix(scheme), isAuthority(text.dropFirst(scheme.count)) else {
            throw error(
                key,
                .badForm(
                    expected: "http://host:port without a path; this version can't use TLS to a "
                        + "provider"))
        }
        return text
    }

    /// Reads the secret from the file that the key names.
    mutating func secretFile(_ key: String) throws(ConfigurationError) -> ConfiguredSecret {
        try secret(key, at: try text(key))
    }

    /// Reads a secret from a file, and checks its length.
    func secret(
        _ key: String, at path: String
    ) throws(ConfigurationError) -> ConfiguredSecret {
        try checkedSecret(
            key, try file.secret(key: keyPath(key), in: path), in: file.resolve(path))
    }

    /// Checks that a secret is long enough. The error never shows the secret.
    func checkedSecret(
        _ key: String, _ secret: SavedSecret, in path: String
    ) throws(ConfigurationError) -> ConfiguredSecret {
        guard secret.bytes.count >= NodeConfiguration.secretBytesMin else {
            throw file.error(
                keyPath(key), nil,
                .badForm(
                    expected: "at least \(NodeConfiguration.secretBytesMin) bytes, but has "
                        + "\(secret.bytes.count)"))
        }
        return ConfiguredSecret(saved: secret, file: path)
    }

    /// Whether the text is `host` or `host:port`.
    private func isAuthority(_ text: Substring) -> Bool {
        let hasPort = text.hasSuffix("]") == false && text.contains(":")
        return hasPort ? isAddress(text, ports: 1...65_535) : isHost(text)
    }

    private func isAddress(_ text: Substring, ports: ClosedRange<UInt16>) -> Bool {
        guard let colon = text.lastIndex(of: ":") else { return false }
        let digits = text[text.index(after: colon)...]
        guard digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }), let port = UInt16(digits)
        else { return false }
        return ports.contains(port) && isHost(text[..<colon])
    }

    /// Accepts a name, an IPv4 address, or an IPv6 address in brackets. The host isn't looked up
    /// until it is used.
    private func isHost(_ host: Substring) -> Bool {
        let isBracketed = host.hasPrefix("[") && host.hasSuffix("]")
        let inner = isBracketed ? host.dropFirst().dropLast() : host
        return !inner.isEmpty
            && inner.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"),
                    UInt8(ascii: "_"):
                    true
                case UInt8(ascii: ":"): isBracketed
                default: false
                }
            }
    }

    private func bigEndian(_ bytes: ArraySlice<UInt8>) -> UInt128 {
        bytes.reduce(0) { $0 << 8 | UInt128($1) }
    }
}
