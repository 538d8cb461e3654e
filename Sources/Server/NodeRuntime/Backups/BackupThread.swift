import NodeDirectory
import Primitives
import Raft
import SystemIO

/// How a client's backup ended.
enum BackupResult: Sendable {
    /// The client's connection has accepted the whole archive.
    case sent(LogPosition, bytes: Int, in: Milliseconds)
    case failed(reason: String)
}

/// A thread that reads one backup's files and sends them into its pipe, as fast as the client and
/// the configuration allow.
struct BackupThread {
    private static let pieceBytes = 256 * 1_024

    private enum SendError: Error {
        case clientGone
        case disk(DiskError)
        case changed(file: String)

        var reason: String {
            switch self {
            case .clientGone: "the client has closed the connection"
            case .disk(let error): "\(error)"
            case .changed(let file): "\(file) of the snapshot has changed since it was written"
            }
        }
    }

    private var source: BackupSource
    private let pipe: BytePipe
    private var pace: Pacer

    private init(_ source: BackupSource, _ pipe: BytePipe, _ pace: Pacer) {
        self.source = source
        self.pipe = pipe
        self.pace = pace
    }

    /// - Parameter finish: called once with the result, on the new thread.
    static func start(
        _ source: BackupSource, into pipe: BytePipe, at pace: Pacer,
        finish: @escaping @Sendable (BackupResult) -> Void
    ) throws(SystemError) {
        do throws(SystemError) {
            _ = try Thread.start(name: "holdfast-backup", priority: .low) {
                var thread = BackupThread(source, pipe, pace)
                finish(thread.run())
            }
        } catch {
            var source = source
            source.close()
            throw error
        }
    }

    private mutating func run() -> BackupResult {
        defer { source.close() }
        let start = SystemClock.monotonicNow()
        do throws(SendError) {
            for piece in source.archive.pieces {
                switch piece {
                case .bytes(let bytes): try send(bytes)
                case .file(let file): try send(file)
                }
            }
            guard pipe.finish() else { throw .clientGone }
            return .sent(
                source.archive.manifest.position, bytes: source.archive.bytes,
                in: SystemClock.monotonicNow().milliseconds(since: start))
        } catch {
            pipe.fail()
            return .failed(reason: error.reason)
        }
    }

    private mutating func send(_ file: SnapshotManifest.File) throws(SendError) {
        var checksum = CRC32C()
        for offset in stride(from: 0, to: file.bytes, by: Self.pieceBytes) {
            let count = min(Self.pieceBytes, file.bytes - offset)
            let bytes: [UInt8]
            do { bytes = try source.read(file, at: offset, count: count) } catch {
                throw .disk(error)
            }
            checksum.update(bytes)
            try send(bytes)
            pace.record(count, at: SystemClock.monotonicNow())
            SystemClock.sleep(until: pace.dueAt)
        }
        // The file's bytes have been sent by now. But the archive's end hasn't, so the client sees
        // an incomplete archive.
        guard checksum.value == file.checksum else { throw .changed(file: file.name) }
    }

    private func send(_ bytes: [UInt8]) throws(SendError) {
        guard pipe.send(bytes) else { throw .clientGone }
    }
}
