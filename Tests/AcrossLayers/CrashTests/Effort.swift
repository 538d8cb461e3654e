import Foundation

/// How much the crash tests try. `scripts/soak crash` asks for more than an ordinary run can
/// afford.
enum Effort {
    /// From `HOLDFAST_CRASH_ITERATIONS`. An ordinary run does one.
    private static let iterations = number("HOLDFAST_CRASH_ITERATIONS", otherwise: 1)
    /// From `HOLDFAST_CRASH_SEED`: where the seeds begin.
    private static let firstSeed = number("HOLDFAST_CRASH_SEED", otherwise: 1)

    static let powerCutSeeds = seeds(2)
    /// Power fails at one in this many operations.
    static let powerCutsOneIn: UInt64 = 4
    static let killSeeds = seeds(2)
    static let killsPerSeed: UInt64 = 4
    static let restoreSeeds = seeds(20)
    static let damageSeeds = seeds(1)
    static let damagesPerFile = 12

    /// Appends to the file that `HOLDFAST_CRASH_REPORT` names, if it names one.
    static func report(_ title: String, _ text: String) {
        let file = ProcessInfo.processInfo.environment["HOLDFAST_CRASH_REPORT"]
        guard let stream = file.flatMap({ fopen($0, "a") }) else { return }
        fputs("\(title)\n\(text)\n", stream)
        fclose(stream)
    }

    private static func seeds(_ count: UInt64) -> Range<UInt64> {
        firstSeed..<firstSeed + count * iterations
    }

    private static func number(_ name: String, otherwise: UInt64) -> UInt64 {
        ProcessInfo.processInfo.environment[name].flatMap(UInt64.init) ?? otherwise
    }
}
