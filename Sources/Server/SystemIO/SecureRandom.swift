import Primitives
import CLinux
import Glibc

/// Unpredictable numbers from the kernel (getrandom(2)), for ids, nonces and keys. A value draws a
/// few hundred bytes in advance, so that most ids cost no system call. It can't be copied, because
/// two copies would return the same numbers. Each thread creates its own.
package struct SecureRandom: ~Copyable {
    private static let reserveBytes = 256
    private var reserve: [UInt64] = []

    package init() {}

    package mutating func nextUInt64() -> UInt64 {
        if let number = reserve.popLast() { return number }
        reserve = [UInt64](repeating: 0, count: Self.reserveBytes / MemoryLayout<UInt64>.size)
        reserve.withUnsafeMutableBytes(Self.fill)
        return reserve.removeLast()
    }

    package mutating func nextUInt128() -> UInt128 {
        UInt128(nextUInt64()) << 64 | UInt128(nextUInt64())
    }

    /// `count` random bytes straight from the kernel, for secrets.
    package static func bytes(count: Int) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: count) { buffer, initializedCount in
            fill(UnsafeMutableRawBufferPointer(buffer))
            initializedCount = count
        }
    }

    /// Fills the whole buffer. Above 256 bytes, getrandom(2) may return fewer than requested.
    private static func fill(_ buffer: UnsafeMutableRawBufferPointer) {
        var filled = 0
        while filled < buffer.count {
            let rest = UnsafeMutableRawBufferPointer(rebasing: buffer[filled...])
            let count = uninterrupted { getrandom(rest.baseAddress, rest.count, 0) }
            invariant(count > 0, "getrandom failed: errno \(errno)")
            filled += count
        }
    }
}
