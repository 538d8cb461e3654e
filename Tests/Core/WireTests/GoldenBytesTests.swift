import Foundation
import Inventory
import Primitives
import Testing
import Wire

/// A file in `Golden`. Each line has a name and the bytes that released programs wrote. Their logs
/// still exist and their nodes still send, so a release's lines must never change. The lines of
/// `unreleased` may change until there is a release.
struct GoldenFile {
    private let lines: [String: String]

    init(_ name: String, path: String = #filePath) throws {
        let file = URL(filePath: path).deletingLastPathComponent().appending(path: "Golden/\(name)")
        let text = try String(contentsOf: file, encoding: .utf8)
        let pairs = text.split(separator: "\n").compactMap { line in
            line.lastIndex(of: " ").map { (String(line[..<$0]), String(line[$0...].dropFirst())) }
        }
        lines = Dictionary(uniqueKeysWithValues: pairs)
    }

    var names: Set<String> { Set(lines.keys) }

    /// Fails, and shows the line that the file would need, if these are not the bytes.
    func expect(_ name: String, _ bytes: [UInt8], location: SourceLocation = #_sourceLocation) {
        let hex = Hex.encode(bytes)
        #expect(lines[name] == hex, "\(name) \(hex)", sourceLocation: location)
    }
}

@Suite struct GoldenCommandTests {
    private static func batch(_ command: Command) -> CommandBatch {
        CommandBatch(stamp: WallTime(1_234_567_890_123), level: .v1, commands: [command])
    }

    @Test func everyCommandHasTheBytesThatReleasesWrite() throws {
        let file = try GoldenFile("commands.txt")
        for sample in CommandSamples.samples {
            let bytes = Self.batch(sample.command).encoded()
            file.expect(sample.name, bytes)
            #expect(try CommandBatch(decoding: bytes).encoded() == bytes, "\(sample.name)")
        }
        #expect(file.names == Set(CommandSamples.samples.map(\.name)))
    }
}

@Test func framesHaveTheBytesThatReleasesSend() throws {
    let file = try GoldenFile("frames.txt")
    for sample in GoldenFrames.samples { file.expect(sample.name, sample.bytes) }
    #expect(file.names == Set(GoldenFrames.samples.map(\.name)))
}
