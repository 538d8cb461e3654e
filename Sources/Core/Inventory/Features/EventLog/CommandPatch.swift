import Primitives

/// Describes an encoded command by its differences from an earlier one. A patch is a list of steps.
/// Each step copies a range of the earlier command, and then adds bytes of its own.
///
/// Patches are hashed into the digest, so nodes must agree on every byte that `make` returns. Once
/// it is released, it can change only with a feature level.
enum CommandPatch {
    static func make(from base: [UInt8], to command: [UInt8]) -> [UInt8] {
        var starts: [ArraySlice<UInt8>: Int] = [:]
        for piece in pieces(of: base) { starts[piece] = piece.startIndex }
        var steps: [(copied: Range<Int>, added: [UInt8])] = [(0..<0, [])]
        for piece in pieces(of: command) {
            let last = steps.count - 1
            let copied = steps[last].copied
            if steps[last].added.isEmpty, base[copied.upperBound...].starts(with: piece) {
                steps[last].copied = copied.lowerBound..<copied.upperBound + piece.count
            } else if let start = starts[piece] {
                steps.append((start..<start + piece.count, []))
            } else {
                steps[last].added += piece
            }
        }
        var patch = ByteWriter()
        for (copied, added) in steps {
            patch.varint(UInt64(copied.lowerBound))
            patch.varint(UInt64(copied.count))
            patch.bytes(added)
        }
        return patch.bytes
    }

    static func apply(_ patch: [UInt8], to base: [UInt8]) -> [UInt8] {
        var reader = ByteReader(patch)
        var command: [UInt8] = []
        while let start = try? reader.varint(), let count = try? reader.varint(),
            let added = try? reader.slice(max: patch.count)
        {
            command += base.dropFirst(Int(clamping: start)).prefix(Int(clamping: count))
            command += added
        }
        return command
    }

    /// Cuts the bytes after each run of zeros. An amount has eight bytes and ends with zeros, so a
    /// piece is usually one price with its key, wherever the list has it.
    private static func pieces(of bytes: [UInt8]) -> [ArraySlice<UInt8>] {
        var pieces: [ArraySlice<UInt8>] = []
        var (start, end) = (0, 0)
        while start < bytes.count {
            end += 1
            guard end == bytes.count || bytes[end - 1] == 0 && bytes[end] != 0 else { continue }
            pieces.append(bytes[start..<end])
            start = end
        }
        return pieces
    }
}
