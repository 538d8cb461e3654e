import Primitives

/// A file's header in a tar archive: POSIX.1-2017, pax, "ustar Interchange Format". Sizes beyond
/// its eleven octal digits are binary, as GNU tar, BSD tar and others write and read them.
struct TarHeader: Hashable {
    static let blockBytes = 512
    private static let nameBytesMax = 100
    private static let octalSizeLimit = 1 << 33

    /// Includes the folder.
    var name: String
    var bytes: Int
    var modifiedAt: WallTime

    /// The header's block.
    var block: [UInt8] {
        invariant(name.utf8.count <= Self.nameBytesMax, "\(name) is too long for a tar archive")
        var block = [UInt8](repeating: 0, count: Self.blockBytes)
        func put(_ text: String, at offset: Int) {
            block.replaceSubrange(offset..<offset + text.utf8.count, with: text.utf8)
        }
        put(name, at: 0)
        // The mode is at offset 100, the user id at 108, the group id at 116, the size at 124, and
        // the time of modification at 136.
        put("0000640", at: 100)
        put("0000000", at: 108)
        put("0000000", at: 116)
        if bytes < Self.octalSizeLimit {
            put(Self.octal(bytes, digits: 11), at: 124)
        } else {
            // From 8 GiB on, the first byte marks a binary size, which ends the field in big-endian
            // order.
            block[124] = 0x80
            for byteIndex in 0..<8 {
                block[135 - byteIndex] = UInt8(truncatingIfNeeded: bytes >> (8 * byteIndex))
            }
        }
        put(Self.octal(Int(max(0, modifiedAt.rawValue) / 1_000), digits: 11), at: 136)
        // The checksum field has eight spaces while the checksum is computed. The `0` after it is
        // the type of a regular file. The format's name and version follow.
        put("        0", at: 148)
        put("ustar", at: 257)
        put("00", at: 263)
        let sum = block.reduce(0) { $0 + Int($1) }
        put(Self.octal(sum, digits: 6) + "\0 ", at: 148)
        return block
    }

    /// Parses a header's octal size field. Returns nil if it is invalid.
    static func bytes(in block: ArraySlice<UInt8>) -> Int? {
        let digits = block.dropFirst(124).prefix(11)
        return Int(String(decoding: digits, as: UTF8.self), radix: 8)
    }

    private static func octal(_ number: Int, digits: Int) -> String {
        let text = String(number, radix: 8)
        return String(repeating: "0", count: max(0, digits - text.count)) + text
    }

    /// The number of zeros that pad `bytes` bytes to a whole block.
    static func padding(after bytes: Int) -> Int { (blockBytes - bytes % blockBytes) % blockBytes }
}
