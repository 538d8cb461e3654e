import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Saves `/changes` from the cluster that a restore is about to stop, because it may have sales
/// that the source lacks.
final class LiveChanges {
    /// Whether a node has answered up to its last change.
    private(set) var isComplete = false
    private let client: ClusterClient?
    private let urls: [String]
    private let restoredMoment: WallTime
    private var disk = PosixDisk()
    private let file: FileHandle
    private var bytes = 0
    private var cursor = ""
    /// How many changes of each type are later than the restored moment.
    private var laterCounts: [String: Int] = [:]

    init(at urls: [String], keyFile: String, to path: String, after moment: WallTime) throws {
        client = try? ClusterClient(keyFile: keyFile)
        self.urls = urls
        restoredMoment = moment
        file = try disk.open(path, mode: .create)
        try catchUp()
    }

    var summary: String {
        let counts = laterCounts.sorted { $0.key < $1.key }.map { "\($1) \($0)" }
        guard isComplete else { return "No node answers, so later sales can't be listed." }
        guard !counts.isEmpty else { return "The running cluster has no later change." }
        return "The restore leaves out these changes of the running cluster: "
            + counts.joined(separator: ", ")
    }

    /// Reads the changes since the last call, from the first node that has them all.
    func catchUp() throws {
        for url in urls {
            while let (page, text) = nextPage(at: url), let next = page["next"]?.text {
                guard !page.list("data").isEmpty else {
                    isComplete = true
                    return try disk.sync(file)
                }
                for change in page.list("data") where change.time("at") ?? .zero > restoredMoment {
                    laterCounts[change["type"]?.text ?? "", default: 0] += 1
                }
                try disk.write(file, at: bytes, text + [UInt8(ascii: "\n")])
                bytes += text.count + 1
                cursor = next
            }
        }
    }

    private func nextPage(at url: String) -> (JSONValue, [UInt8])? {
        let call = ClusterClient.Call(
            method: .get, url: "\(url)/changes?limit=1000&after=\(cursor)", bodyBytesMax: 64 << 20)
        guard let answer = try? client?.send(call, with: .key), answer.status == 200 else {
            return nil
        }
        return answer.document.map { ($0, answer.bytes) }
    }
}
