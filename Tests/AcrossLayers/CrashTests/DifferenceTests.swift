@testable import Inspection
@testable import NodeDirectory
import Primitives
import SystemIO
import TestSupport
import Testing

/// `holdfast state diff`: nodes that were stopped at different entries of one log.
@Suite struct DifferenceTests {
    /// A node that ran the given number of steps of the seed's log, and stopped cleanly.
    private func folder(steps: Int, instance: UInt64) throws -> TemporaryDirectory {
        let folder = try TemporaryDirectory(inMemory: true)
        var disk = PosixDisk()
        try NodeFiles.make(folder.path, on: &disk)
        var storage = try NodeStorage(
            try NodeFiles.recover(folder.path, on: PosixDisk()), seed: 5, instance: instance)
        for _ in 0..<steps { try storage.step() }
        try storage.rest()
        return folder
    }

    @Test func twoNodesAreEqualOnceBroughtToTheSameEntry() throws {
        let folders = [try folder(steps: 150, instance: 1), try folder(steps: 400, instance: 2)]
        for (one, other) in [(0, 1), (1, 0)] {
            let difference = try StateDifference(
                between: StoppedNode(directory: folders[one].path),
                and: StoppedNode(directory: folders[other].path), rowsMax: 3)
            #expect(difference.isEmpty, "\(difference.text)")
            #expect(difference.shards.count == Workload.shardCount + 1)
        }
    }
}
