import Foundation
import Testing

/// A disk that fails on a test's request. It preloads the chaos scripts' library into a node.
struct FaultyDisk {
    /// The possible faults. chaos/parts/disk-errors.c defines the numbers.
    struct Refusal: OptionSet {
        let rawValue: UInt8
        static let writes = Refusal(rawValue: 1)
        static let ofShardsOnly = Refusal(rawValue: 4)
        static let ofLogOnly = Refusal(rawValue: 8)
        static let forWantOfSpace = Refusal(rawValue: 16)
    }

    static let compiler = Program.installed("clang") ?? Program.installed("cc")

    /// The environment for the node that uses this disk.
    let environment: [String]
    private let control: String

    init(in folder: TemporaryFolder) throws {
        environment = try Self.preloading("disk-errors", in: folder)
        control = folder.file("control")
    }

    /// Compiles a library of the chaos scripts, which reads the folder's file `control`.
    /// - Returns: the environment that preloads it into a node.
    static func preloading(_ name: String, in folder: TemporaryFolder) throws -> [String] {
        let source = ClusterFiles.repository.appending(path: "chaos/parts/\(name).c").path
        let library = folder.file("\(name).so")
        let compilation = try Program.run(
            ["-shared", "-fPIC", "-o", library, source, "-ldl"], of: #require(Self.compiler))
        #expect(compilation.exitCode == 0, "\(compilation.errors)")
        try Data(count: 8).write(to: URL(filePath: folder.file("control")))
        return ["LD_PRELOAD=\(library)", "CHAOS_CONTROL_FILE=\(folder.file("control"))"]
    }

    /// Writes in place, because the node has the file mapped.
    func refuse(_ refusal: Refusal) throws {
        let file = try FileHandle(forWritingTo: URL(filePath: control))
        try file.write(contentsOf: [refusal.rawValue])
        try file.close()
    }
}
