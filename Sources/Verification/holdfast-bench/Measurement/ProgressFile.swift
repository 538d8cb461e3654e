import Primitives
import SystemIO

/// Reports a run's progress to another program, in a file of one fixed-length line that is
/// overwritten in a single write.
final class ProgressFile {
    private var disk = PosixDisk()
    private let file: FileHandle
    private var shown: Int?

    /// Creates the file, or reuses an existing one.
    init(_ path: String) throws(BenchError) {
        do throws(DiskError) {
            do throws(DiskError) {
                file = try disk.open(path, mode: .create)
            } catch {
                file = try disk.open(path, mode: .existing)
            }
            try disk.write(file, at: 0, Self.line(0))
        } catch {
            throw .file(path, reason: "\(error)")
        }
    }

    /// Writes the progress in thousandths, if it has changed. Write errors are ignored, because the
    /// run matters more.
    func show(perMille: Int) {
        guard perMille != shown else { return }
        shown = perMille
        try? disk.write(file, at: 0, Self.line(perMille))
    }

    private static func line(_ perMille: Int) -> [UInt8] {
        let digits = String(min(max(perMille, 0), 1_000))
        return Array((String(repeating: "0", count: 4 - digits.count) + digits + "\n").utf8)
    }
}
