import Foundation
import TestSupport

extension TemporaryDirectory {
    /// Copies the database and its WAL as a crash would leave them; the shared memory does not
    /// survive. `walBytes` cuts the copied WAL short.
    func copyAsAfterCrash(_ name: String, to other: TemporaryDirectory, walBytes: Int? = nil) throws
    {
        let data = try Data(contentsOf: URL(fileURLWithPath: file(name)))
        try data.write(to: URL(fileURLWithPath: other.file(name)))
        let wal = try Data(contentsOf: URL(fileURLWithPath: file("\(name)-wal")))
        try wal.prefix(walBytes ?? wal.count)
            .write(to: URL(fileURLWithPath: other.file("\(name)-wal")))
    }

    func size(_ name: String) throws -> Int {
        try Data(contentsOf: URL(fileURLWithPath: file(name))).count
    }
}
