import Glibc
import SystemIO
import Testing

@Suite struct FileSystemTests {
    @Test(arguments: [(0o600, false), (0o640, false), (0o644, true), (0o604, true)])
    func aFileIsWorldReadableWhenOthersMayReadIt(_ mode: mode_t, _ isReadable: Bool) throws {
        try withTemporaryDirectory { directory in
            let path = "\(directory)/secret"
            close(open(path, O_CREAT | O_WRONLY, 0o600))
            #expect(chmod(path, mode) == 0)
            let found = try FileSystem.isWorldReadable(path)
            #expect(found == isReadable)
        }
    }

    @Test func freeSpaceNeverExceedsTheSize() throws {
        let size = try FileSystem.sizeBytes(at: "/")
        let free = try FileSystem.freeBytes(at: "/")
        #expect(size > 0 && free <= size)
    }

    @Test func aMissingFileIsAnError() {
        let error = SystemError(operation: "stat /nowhere", errno: ENOENT)
        #expect(throws: error) { _ = try FileSystem.isWorldReadable("/nowhere") }
    }
}
