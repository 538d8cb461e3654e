@testable import Inspection
@testable import NodeDirectory
import Foundation
import Inventory
import Primitives
import SystemIO
import TestSupport
import Testing

/// One file of a killed node is damaged. A start either recovers exactly the state that the log
/// gives, or refuses and names a file. It never continues with a different state.
@Suite struct DamageTests {
    @Test(arguments: Effort.damageSeeds)
    func damageIsDetectedOrHarmless(_ seed: UInt64) throws {
        var node = try KilledNode(seed: seed)
        var random = PRNG(seed: seed)
        var tally = DamageTally()
        for name in node.files.keys.sorted() {
            for damage in FileDamage.draw(
                Effort.damagesPerFile, of: node.files[name] ?? [], &random)
            {
                let outcome = try node.outcome(of: damage, in: name)
                #expect(
                    outcome.isAcceptable(for: damage, newestSegment: node.newestSegment == name),
                    "seed \(seed), \(name), \(damage): \(outcome)")
                tally.count(damage, in: name, outcome)
            }
        }
        #expect(tally.refusals > 0 && tally.recoveries > 0, "\(tally)")
        Effort.report("damage, seed \(seed)", "\(tally)")
    }

    /// Only this node is left. A new cluster begins with everything in its log, committed or not.
    /// If the log is damaged, it begins with at least everything in the shards' files.
    @Test(arguments: Effort.damageSeeds)
    func aNewClusterKeepsWhatCanBeReadOfALog(_ seed: UInt64) throws {
        var node = try KilledNode(seed: seed)
        let (whole, isEqual) = try node.successor(of: try node.folder { $1 })
        #expect(whole == node.logEnd && isEqual, "seed \(seed): \(whole) of \(node.logEnd)")
        var random = PRNG(seed: seed)
        for name in node.files.keys.sorted() where name.hasSuffix(".wal") {
            for damage in FileDamage.draw(1, of: node.files[name] ?? [], &random) {
                let folder = try node.folder { $0 == name ? damage.applied(to: $1) : $1 }
                let (index, _) = try node.successor(of: folder)
                #expect(
                    (node.written...node.logEnd).contains(index),
                    "seed \(seed), \(name), \(damage): \(index)")
            }
        }
    }

    @Test(arguments: Effort.damageSeeds)
    func verifyFindsNoDamageInSoundFiles(_ seed: UInt64) throws {
        let node = try KilledNode(seed: seed)
        let folder = try node.folder { $1 }
        let verification = try node.verification(of: folder.path)
        #expect(verification.isSound, "seed \(seed): \(verification.text)")
        // The files identify their owner even without the node.
        let files = Verification(
            shards: "\(folder.path)/shards", log: "\(folder.path)/wal")
        #expect(files.isSound && files.digest == verification.digest, "\(files.text)")
    }
}

/// A node's files as a killed process left them, with log entries that no shard has, and
/// transactions in the WALs that no database has.
private struct KilledNode {
    /// Keyed by their path in the node's directory.
    private(set) var files: [String: [UInt8]] = [:]
    private let promises: Promises
    private var history: History
    private let seed: UInt64

    private static let steps = 300

    init(seed: UInt64) throws {
        self.seed = seed
        let folder = try NodeFiles.makeFolder()
        var storage = try NodeStorage(
            try NodeFiles.recover(folder.path, on: PosixDisk()), seed: seed, instance: 0)
        for _ in 0..<Self.steps { try storage.step() }
        try storage.rest()
        promises = storage.promises
        history = History(seed: seed)
        try history.extend(to: promises.log)
        var disk = PosixDisk()
        for directory in ["", "wal/", "shards/"] {
            for name in try disk.list(directory: "\(folder.path)/\(directory)") {
                let path = "\(folder.path)/\(directory)\(name)"
                files[directory + name] = FileManager.default.contents(atPath: path).map(Array.init)
            }
        }
        withExtendedLifetime(storage.store) {}
    }

    /// The last entry of the log, and the last that a shard's file has.
    var logEnd: LogIndex { promises.log }
    var written: LogIndex { promises.written.max() ?? .zero }

    /// Founds a cluster from such a directory, which must stay unchanged.
    /// - Returns: its first position, and whether its state equals the log's at that position.
    mutating func successor(of folder: TemporaryDirectory) throws -> (LogIndex, isEqual: Bool) {
        let heir = try TemporaryDirectory(inMemory: true)
        var configuration = try NodeFiles.directory("\(heir.path)/data").configuration
        configuration.clusterID = ClusterID(0xC2)
        let directory = DataDirectory(of: configuration)
        let before = try contents(of: folder.path)
        _ = try directory.restore(from: StoppedNode(directory: folder.path), sales: .unchanged)
        guard try contents(of: folder.path) == before else {
            throw CrashFailure("restore has changed a file")
        }
        let recovered = try RecoveredNode(directory, directory.identity(), on: PosixDisk())
        let index = recovered.inventory.largestAppliedIndex
        let positions = recovered.inventory.shards.map { recovered.inventory.position(of: $0) }
        return (index, positions == history.positions(at: index))
    }

    private func contents(of path: String) throws -> [String: Data] {
        let paths = try FileManager.default.subpathsOfDirectory(atPath: path)
        return Dictionary(
            uniqueKeysWithValues: paths.compactMap { name in
                FileManager.default.contents(atPath: "\(path)/\(name)").map { (name, $0) }
            })
    }

    var newestSegment: String? { files.keys.filter { $0.hasSuffix(".wal") }.max() }

    mutating func outcome(of damage: FileDamage, in name: String) throws -> DamageOutcome {
        let folder = try folder { $0 == name ? damage.applied(to: $1) : $1 }
        let verification = try verification(of: folder.path)
        let directory = try NodeFiles.directory(folder.path)
        do throws(StartError) {
            let recovered = try RecoveredNode(directory, directory.identity(), on: PosixDisk())
            if let digest = verification.digest, digest.value != recovered.inventory.digest {
                return .differs("verify comes to another state")
            }
            return classify(recovered)
        } catch {
            // The reverse is allowed, because SQLite's check reads pages that no start reads.
            if verification.isSound { return .differs("verify finds nothing, a start \(error)") }
            return .refused("\(error)", namesFile: "\(error)".contains("\(folder.path)/"))
        }
    }

    /// Copies the files into a new folder, each as `left` returns it.
    func folder(_ left: (String, [UInt8]) -> [UInt8]?) throws -> TemporaryDirectory {
        let folder = try TemporaryDirectory(inMemory: true)
        for directory in ["wal", "shards"] {
            try FileManager.default.createDirectory(
                atPath: "\(folder.path)/\(directory)", withIntermediateDirectories: true)
        }
        for (file, bytes) in files {
            guard let left = left(file, bytes) else { continue }
            try Data(left).write(to: URL(filePath: "\(folder.path)/\(file)"))
        }
        return folder
    }

    /// The result of `holdfast verify`, which must leave every file unchanged.
    func verification(of path: String) throws -> Verification {
        let before = try contents(of: path)
        let verification = try Verification(
            of: StoppedNode(directory: path))
        guard try contents(of: path) == before else {
            throw CrashFailure("verify has changed a file")
        }
        return verification
    }

    private mutating func classify(_ recovered: RecoveredNode<PosixDisk>) -> DamageOutcome {
        do {
            guard let store = recovered.store.take() else { return .differs("no store") }
            let last = try history.check(recovered, store, after: .ofTheMedium, promises)
            return last == promises.log
                ? .recovered : .shorter(by: promises.log.rawValue - last.rawValue)
        } catch {
            return .differs("\(error)")
        }
    }
}
