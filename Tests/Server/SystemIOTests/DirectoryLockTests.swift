import Glibc
import Primitives
import SystemIO
import Testing

@Suite struct DirectoryLockTests {
    @Test func aDirectoryIsLockedOnceAtATime() throws {
        try withTemporaryDirectory { directory in
            func hold(_ whileHeld: () -> Void) throws {
                let lock = try DirectoryLock(directory: directory)
                whileHeld()
                _ = consume lock
            }
            try hold {
                let held = DirectoryLockError.held(path: "\(directory)/lock", by: getpid())
                #expect(throws: held) { try hold {} }
                #expect(held.description.contains("\(directory)/lock"))
                #expect(held.description.contains("process \(getpid())"))
            }
            try hold {}
        }
    }

    /// A reader locks out a node but not other readers, and does not record its process id.
    @Test func aDirectoryIsReadByManyOrLockedByOne() throws {
        try withTemporaryDirectory { directory in
            func share(_ meanwhile: () throws -> Void) throws {
                let lock = try DirectoryLock.shared(directory: directory)
                try meanwhile()
                _ = consume lock
            }
            func hold(_ meanwhile: () throws -> Void) throws {
                let lock = try DirectoryLock(directory: directory)
                try meanwhile()
                _ = consume lock
            }
            // If no node ever ran here, there is nothing to lock, and nothing is created.
            try share {}
            #expect(access("\(directory)/lock", F_OK) != 0)
            try hold {
                #expect(throws: DirectoryLockError.self) { try share {} }
            }
            try share {
                try share {}
                #expect(throws: DirectoryLockError.self) { try hold {} }
            }
            try hold {}
        }
    }

    /// A child has a copy of every descriptor until its exec(2). `dup` stands in for that child.
    @Test func aLockEndsEvenIfAChildStillHasItsDescriptor() throws {
        try withTemporaryDirectory { directory in
            let lock = try DirectoryLock(directory: directory)
            var file = stat()
            stat("\(directory)/lock", &file)
            let number = (0..<Int32(getdtablesize())).first {
                var open = stat()
                return fstat($0, &open) == 0 && open.st_ino == file.st_ino
                    && open.st_dev == file.st_dev
            }
            let copy = dup(try #require(number))
            defer { close(copy) }
            _ = consume lock
            _ = try DirectoryLock(directory: directory)
        }
    }

    @Test func aMissingDirectoryIsADiskError() {
        let path = "/nonexistent/lock"
        let error = DiskError(operation: "open", path: path, errno: ENOENT)
        #expect(throws: DirectoryLockError.disk(error)) {
            _ = try DirectoryLock(directory: "/nonexistent")
        }
    }
}
