import Foundation
import TestSupport
import Testing

/// The program, as people and scripts call it.
@Suite struct CommandTests {
    private static func hash(_ result: ProgramRun) -> Substring? {
        result.output.split(separator: " ").last
    }

    /// Nothing that happens depends on how sets and dictionaries are ordered in a process.
    @Test func theSameSeedIsTheSameRunInEveryProcess() throws {
        let arguments = ["run", "5", "--seeds", "3", "--span", "3000"]
        let plain = try SimulationProcess.run(arguments)
        #expect(plain.exitCode == 0, "\(plain)")
        let hash = try #require(Self.hash(plain))
        for environment in [[:], ["SWIFT_DETERMINISTIC_HASHING": "1"]] {
            #expect(
                Self.hash(try SimulationProcess.run(arguments, environment: environment)) == hash)
        }
        #expect(Self.hash(try SimulationProcess.run(arguments + ["--jobs", "2"])) == hash)
    }

    @Test func aViolationSaysHowToReproduceIt() throws {
        let plan = "at 500 rot 1; at 600 rot 2; at 900 kill 1 for 100; at 900 kill 2 for 100"
        let result = try SimulationProcess.run([
            "run", "1", "--span", "1500", "--plan", plan, "--commit", "abc123",
        ])
        #expect(result.exitCode == 1)
        #expect(result.output.contains("seed 1 of commit abc123 FAILED"))
        #expect(result.output.contains("convergence"))
        #expect(result.output.contains("run 1 --span 1500 --plan '\(plan)' --column"))
        #expect(result.output.contains("shrink 1 --span 1500 --plan '\(plan)'"))
    }

    @Test func shrinkingFindsThePlansCore() throws {
        let plan =
            "at 300 transfer; at 500 rot 1; at 600 rot 2; at 700 loss 10 for 50;"
            + "at 900 kill 1 for 100; at 900 kill 2 for 100"
        let result = try SimulationProcess.run(["shrink", "1", "--span", "1500", "--plan", plan])
        #expect(result.exitCode == 1)
        #expect(!result.output.contains("transfer"), "\(result)")
        #expect(!result.output.contains("loss"), "\(result)")
        #expect(result.output.contains("rot"))
    }

    @Test func aPrintedPlanCanBeReadBack() throws {
        let printed = try SimulationProcess.run(["plan", "7"])
        #expect(printed.exitCode == 0)
        let folder = try TemporaryDirectory()
        let file = try folder.write("plan", printed.output)
        let arguments = ["run", "7", "--span", "2000"]
        let own = try SimulationProcess.run(arguments)
        let replaced = try SimulationProcess.run(arguments + ["--plan", file])
        #expect(own.exitCode == 0)
        #expect(Self.hash(own) == Self.hash(replaced))
    }

    @Test func aTraceIsPrintedCompletely() throws {
        let result = try SimulationProcess.run(["run", "2", "--span", "2000", "--trace-json"])
        #expect(result.exitCode == 0)
        let lines = result.output.split(separator: "\n")
        #expect(lines.count > 50)
        #expect(lines.allSatisfy { $0.hasPrefix("{") && $0.hasSuffix("}") })
    }

    @Test func speedCanBeMeasuredInSeveralProcesses() throws {
        let result = try SimulationProcess.run(["speed", "--span", "2000", "--jobs", "2"])
        #expect(result.exitCode == 0)
        #expect(result.output.hasPrefix("2 seeds, 0 failed, "), "\(result)")
        #expect(result.output.contains("x real time"))
    }

    @Test(arguments: ["run", "shrink", "plan", "mutants", "speed"])
    func everyCommandExplainsItself(_ command: String) throws {
        let result = try SimulationProcess.run([command, "--help"])
        #expect(result.exitCode == 0)
        #expect(result.output.hasPrefix("holdfast-sim \(command)"))
    }

    @Test(arguments: [
        [], ["walk"], ["run", "x"], ["run", "--seeds"], ["run", "--seeds", "0"],
        ["run", "--plan", "nonsense"], ["run", "--mutant", "none"],
        ["run", "1", "--seeds", "2", "--column"], ["run", "--calm", "--plan", "at 5 kill 1"],
        ["shrink", "1", "--seeds", "2"], ["mutants", "none"], ["run", "--minutes", "0"],
    ])
    func invalidArgumentsAreRefused(_ arguments: [String]) throws {
        let result = try SimulationProcess.run(arguments)
        #expect(result.exitCode == 2)
        #expect(result.errors.contains("--help"))
    }
}
