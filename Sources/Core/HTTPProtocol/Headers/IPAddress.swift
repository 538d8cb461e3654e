/// An IPv4 or IPv6 address, without port and zone. IPv4 addresses are stored in their IPv6-mapped
/// form (RFC 4291 §2.5.5.2), so a host has the same address on either kind of socket. It is kept in
/// two halves because Swift 6.3 misaligns a 128-bit field in an enum's payload.
package struct IPAddress: Hashable, Sendable {
    /// The first octet is the highest.
    package let high: UInt64
    package let low: UInt64

    package init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// - Parameter bits: the first octet is the highest.
    package init(ipv4 bits: UInt32) {
        self.init(high: 0, low: 0xFFFF_0000_0000 | UInt64(bits))
    }

    package var isIPv4: Bool { high == 0 && low >> 32 == 0xFFFF }

    /// Reads an address as people write it, `192.0.2.1` or `2001:db8::1` (RFC 4291 §2.2). Nil for
    /// any other text.
    package init?(_ text: ArraySlice<UInt8>) {
        if let bits = Self.ipv4(text) {
            self.init(ipv4: bits)
            return
        }
        guard let groups = Self.groups(text) else { return nil }
        func half(_ groups: ArraySlice<UInt16>) -> UInt64 {
            groups.reduce(0) { $0 << 16 | UInt64($1) }
        }
        self.init(high: half(groups[..<4]), low: half(groups[4...]))
    }

    private static func ipv4(_ text: ArraySlice<UInt8>) -> UInt32? {
        let parts = text.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 4 else { return nil }
        var bits: UInt32 = 0
        for part in parts {
            // Some programs read a number with a leading zero as octal.
            guard part.allSatisfy(\.isDigit), part.count == 1 || part.first != UInt8(ascii: "0"),
                let octet = UInt8(String(decoding: part, as: UTF8.self))
            else { return nil }
            bits = bits << 8 | UInt32(octet)
        }
        return bits
    }

    /// The eight groups of an IPv6 address. `::` stands for one or more that are zero.
    private static func groups(_ text: ArraySlice<UInt8>) -> [UInt16]? {
        let gap = text.indices.dropLast().first {
            text[$0] == ASCII.colon && text[$0 + 1] == ASCII.colon
        }
        guard let gap else {
            return writtenGroups(text).flatMap { $0.count == 8 ? $0 : nil }
        }
        // An IPv4 address may only stand at the end.
        guard !text[..<gap].contains(UInt8(ascii: ".")),
            let before = text[..<gap].isEmpty ? [] : writtenGroups(text[..<gap]),
            let after = text[(gap + 2)...].isEmpty ? [] : writtenGroups(text[(gap + 2)...]),
            before.count + after.count < 8
        else { return nil }
        return before + [UInt16](repeating: 0, count: 8 - before.count - after.count) + after
    }

    /// Parses groups between colons, without `::`. The last two may be written as an IPv4 address.
    private static func writtenGroups(_ text: ArraySlice<UInt8>) -> [UInt16]? {
        var groups: [UInt16] = []
        let parts = text.split(separator: ASCII.colon, omittingEmptySubsequences: false)
        for (index, part) in parts.enumerated() {
            if index == parts.count - 1, let bits = ipv4(part) {
                groups += [UInt16(bits >> 16), UInt16(truncatingIfNeeded: bits)]
                continue
            }
            guard 1...4 ~= part.count, part.first != UInt8(ascii: "+"),
                let group = UInt16(String(decoding: part, as: UTF8.self), radix: 16)
            else { return nil }
            groups.append(group)
        }
        return groups
    }
}

/// The addresses that begin with the same bits (RFC 4632 §3.1, RFC 4291 §2.3).
package struct IPNetwork: Hashable, Sendable {
    private let first: IPAddress
    private let highMask: UInt64
    private let lowMask: UInt64

    /// Reads `192.0.2.0/24`, `2001:db8::/32`, or a single address. Nil for any other text, and if
    /// the address has bits set after the prefix, because either the address or the prefix is then
    /// wrong.
    package init?(_ text: String) {
        let parts = Array(text.utf8).split(
            separator: ASCII.slash, maxSplits: 1, omittingEmptySubsequences: false)
        guard let address = IPAddress(parts[0]) else { return nil }
        let bitsMax = address.isIPv4 ? 32 : 128
        var bits = bitsMax
        if parts.count == 2 {
            guard 1...3 ~= parts[1].count, parts[1].allSatisfy(\.isDigit),
                let length = Int(String(decoding: parts[1], as: UTF8.self)), length <= bitsMax
            else { return nil }
            bits = length
        }
        // An IPv4 address follows the 96 bits that map it.
        let length = bits + 128 - bitsMax
        highMask = Self.mask(min(length, 64))
        lowMask = Self.mask(max(length - 64, 0))
        first = address
        guard address.high & ~highMask == 0, address.low & ~lowMask == 0 else { return nil }
    }

    /// A mask with this many of the highest bits set. Shifting by 64 gives 0, so 64 sets all bits.
    private static func mask(_ bits: Int) -> UInt64 { ~(UInt64.max >> bits) }

    /// Whether the address begins with the network's bits.
    package func contains(_ address: IPAddress) -> Bool {
        address.high & highMask == first.high && address.low & lowMask == first.low
    }
}
