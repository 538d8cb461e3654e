import CLinux

/// How many processors this process can keep busy. A container often sees all of its host's
/// processors, but has a quota for only a few.
package let usableProcessorCount: Int = {
    // One bit for each of the 8,192 processors that Linux supports. After an error, all stay zero.
    var mask = [UInt](repeating: 0, count: 8_192 / UInt.bitWidth)
    _ = holdfast_affinity(0, 8_192 / 8, &mask)
    return max(1, min(mask.reduce(0) { $0 + $1.nonzeroBitCount }, ControlGroups().processorsMax))
}()
