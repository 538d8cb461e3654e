// The part of a node's gossip, its regular status report, that lists the API keys of its
// configuration file. A node that has missed a change of keys learns of that change from it.

package import Primitives

/// The keys of a node's configuration file. Part of the gossip, unless its `version` is 0.
package struct InstalledKeys: Hashable, Sendable {
    /// How often `holdfast-install` has changed the keys. An edit by hand doesn't count.
    package let version: UInt32
    /// Both kinds of `fingerprint` of each key, in ascending order. Nodes of 0.7.0 know only the
    /// kind without a role.
    package let fingerprints: [UInt64]

    /// The first byte of the encoding. It differs from every `Headroom`, with which the report of
    /// memory begins, so a reader can tell which optional part of the gossip comes next.
    static let tag = UInt8.max - 2
    /// With this limit, the gossip fits into a frame. A node with more keys reports none.
    private static let countMax = 4_096

    package init(version: UInt32 = 0, fingerprints: [UInt64] = []) {
        self.version = version
        self.fingerprints = fingerprints.sorted()
    }

    package static func fingerprint(of key: Digest256) -> UInt64 { UInt64(key.high >> 64) }

    package static func fingerprint(of key: Digest256, inRole role: String) -> UInt64 {
        fingerprint(of: SHA256.digest(key.bytes + role.utf8))
    }

    package var isReported: Bool { version > 0 && fingerprints.count <= Self.countMax }

    package func supersedes(_ other: InstalledKeys) -> Bool {
        version > other.version && fingerprints != other.fingerprints
    }

    func encode(into writer: inout ByteWriter) {
        writer.u8(Self.tag)
        writer.u32(version)
        writer.u16(UInt16(fingerprints.count))
        for fingerprint in fingerprints { writer.u64(fingerprint) }
    }

    /// Reads what follows the tag. Nil if a field has a value that no sender writes.
    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> InstalledKeys? {
        let version = try reader.u32()
        var fingerprints: [UInt64] = []
        for _ in 0..<(try reader.u16()) { fingerprints.append(try reader.u64()) }
        let keys = InstalledKeys(version: version, fingerprints: fingerprints)
        return keys.isReported && keys.fingerprints == fingerprints ? keys : nil
    }
}
