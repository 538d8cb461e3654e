import Foundation
import Glibc
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import NodeDirectory

/// A process that works on real files is killed at an arbitrary moment, again and again. Each run
/// starts from what the previous one left.
@Suite(.serialized) struct KillTests {
    @Test(arguments: Effort.killSeeds)
    func aKillLosesNothingThatTheKernelHad(_ seed: UInt64) async throws {
        let folder = try NodeFiles.makeFolder()
        let path = folder.path
        var history = History(seed: seed)
        for instance in 0..<4 * Effort.killsPerSeed {
            // On a busy machine, all runs may die during startup. Then longer runs follow.
            if instance >= Effort.killsPerSeed, try DoomedProcess.promises(in: path).log > .zero {
                break
            }
            await #expect(processExitsWith: .signal(SIGKILL)) {
                [path = path as String, seed = seed as UInt64, instance = instance as UInt64] in
                try DoomedProcess.live(in: path, seed: seed, instance: instance)
            }
            let promises = try DoomedProcess.promises(in: path)
            let recovered = try NodeFiles.recover(path, on: PosixDisk())
            let store = try #require(recovered.store.take())
            #expect(throws: Never.self, "seed \(seed), life \(instance)") {
                try history.check(recovered, store, after: .ofTheProcess, promises)
            }
        }
        #expect(try DoomedProcess.promises(in: path).log > .zero, "no life lasted long enough")
    }
}

/// The process that is killed.
enum DoomedProcess {
    /// Some runs are killed during startup, and most while working.
    private static let lifeMicrosecondsMax: UInt64 = 400_000

    /// Works until it is killed. The file `promises` records what was promised.
    static func live(in path: String, seed: UInt64, instance: UInt64) throws {
        var random = PRNG(seed: mix64(seed) &+ instance)
        let isExtra = instance >= Effort.killsPerSeed
        let microseconds = UInt32(random.next(below: lifeMicrosecondsMax * (isExtra ? 10 : 1)))
        _ = try SystemIO.Thread.start(name: "killer") {
            usleep(microseconds)
            kill(getpid(), SIGKILL)
        }
        let recovered = try NodeFiles.recover(path, on: PosixDisk())
        var storage = try NodeStorage(recovered, seed: seed, instance: instance)
        var disk = PosixDisk()
        let isFirst = FileManager.default.fileExists(atPath: "\(path)/promises") == false
        let promiseFile = try disk.open("\(path)/promises", mode: isFirst ? .create : .existing)
        while true {
            try storage.step()
            try disk.write(promiseFile, at: 0, encode(storage.promises))
        }
    }

    private static func encode(_ promises: Promises) -> [UInt8] {
        var writer = ByteWriter(capacity: 64)
        writer.u64(promises.log.rawValue)
        for index in promises.written { writer.u64(index.rawValue) }
        return writer.bytes
    }

    /// The promises of the latest run that got far enough to record them.
    static func promises(in path: String) throws -> Promises {
        var promises = Promises.none
        guard let bytes = FileManager.default.contents(atPath: "\(path)/promises"), !bytes.isEmpty
        else { return promises }
        var reader = ByteReader([UInt8](bytes))
        promises.log = LogIndex(try reader.u64())
        for slot in promises.written.indices {
            promises.written[slot] = LogIndex(try reader.u64())
        }
        return promises
    }
}
