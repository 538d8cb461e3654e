import Primitives
import Testing

@Suite struct DiskErrorTests {
    /// An error number alone doesn't help an operator.
    @Test(
        arguments: [
            (2, "No such file or directory"), (5, "Input/output error; the disk is failing"),
            (13, "Permission denied; give the node's user access"),
            (28, "No space left on device; free some space"),
            (30, "Read-only file system"), (40, "Too many levels of symbolic links"),
            (95, "refused"),
        ])
    func aDiskErrorNamesOperationPathAndCause(_ number: Int32, _ message: String) {
        let error = DiskError(operation: "pwrite", path: "/data/wal/1.wal", errno: number)
        #expect(error.description == "pwrite /data/wal/1.wal: \(message) (errno \(number))")
    }
}
