import Foundation
import TestSupport

/// `holdfast-sim`, run as people and scripts run it.
enum SimulationProcess {
    static func run(
        _ arguments: [String], environment: [String: String] = [:]
    ) throws -> ProgramRun {
        let bundle = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
        let program = bundle.deletingLastPathComponent().appending(path: "holdfast-sim").path
        return try ProgramRun(program, arguments, environment: environment)
    }
}
