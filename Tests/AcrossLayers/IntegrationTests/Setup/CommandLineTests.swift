import Testing

// The program's output and exit codes.

extension ClusterTests {
    @Suite struct CommandLineTests {
        @Test(arguments: ["--help", "-h", "help"])
        func helpListsCommandsAndLeavesExitCodesToATopic(_ argument: String) throws {
            let result = try Program.run([argument])
            #expect(result.exitCode == 0)
            #expect(result.errors.isEmpty)
            for word in ["USAGE", "init", "serve", "provider", "version", "exit-codes"] {
                #expect(result.output.contains(word))
            }
            #expect(!result.output.contains("132"))
            let codes = try Program.run([argument, "exit-codes"]).output
            #expect(["132", "Fatal error", "SWIFT_BACKTRACE"].allSatisfy { codes.contains($0) })
        }

        @Test(arguments: ["--version", "-V", "version"])
        func versionShowsReleaseFormatsAndCommit(_ argument: String) throws {
            let result = try Program.run([argument])
            #expect(result.exitCode == 0)
            let lines = result.output.split(separator: "\n", omittingEmptySubsequences: false)
            try #require(lines.count == 4)
            #expect(lines[0].wholeMatch(of: /holdfast \d+\.\d+\.\d+/) != nil)
            let formats = /peer protocol \d+( to \d+)?, commands \d+, files \d+/
            #expect(lines[1].wholeMatch(of: formats) != nil)
            #expect(lines[2].wholeMatch(of: /commit ([0-9a-f]{40}|unknown)/) != nil)
            #expect(lines[3].isEmpty)
        }

        @Test(
            arguments: [
                ("init", "--config FILE"), ("serve", "--config FILE"), ("provider", "--listen"),
                ("verify", "DIR"), ("log", "dump DIR"), ("state", "diff DIR DIR"),
                ("history", "DIR EVENT_ID SEAT_ID"), ("backup", "--to FILE"),
                ("restore", "restore SOURCE --config CONFIG"), ("venue", "check FILE"),
                ("event add", "--price SECTION=AMOUNT"), ("order list", "--csv"),
            ], ["--help", "-h"])
        func everyCommandHasHelp(_ command: (name: String, argument: String), _ flag: String) throws
        {
            let result = try Program.run(
                command.name.split(separator: " ").map(String.init) + [flag])
            #expect(result.exitCode == 0)
            #expect(result.errors.isEmpty)
            #expect(result.output.contains("holdfast \(command.name)"))
            #expect(result.output.contains(command.argument))
        }

        @Test(
            arguments: [
                (["frobnicate"], "frobnicate"), ([], "USAGE"), (["serve"], "--config"),
                (["serve", "--config"], "--config"), (["serve", "--config="], "--config"),
                (["init", "now"], "now"), (["init", "--config", "a", "--config", "b"], "twice"),
                (["provider", "--listen"], "--listen"), (["verify"], "DIR"),
                (["state", "diff", "a", "b", "--rows", "x"], "whole number"),
                (["log", "cut", "a"], "dump"), (["state", "diff", "a"], "DIR DIR"),
                (["backup", "--to", "a"], "URL"),
                (["backup", "http://a:1"], "--to FILE"),
                (["backup", "a", "b", "--to", "c"], "URL"),
                (["backup", "http://a:1", "--to", "a", "--rate", "9"], "--rate"),
                (["restore", "a"], "--config"), (["restore", "--config", "a"], "SOURCE"),
            ] as [([String], String)])
        func invalidArgumentsExitWith2(_ arguments: [String], _ reason: String) throws {
            let result = try Program.run(arguments)
            #expect(result.exitCode == 2)
            #expect(result.output.isEmpty)
            #expect(result.errors.contains(reason))
        }

        /// A plan may come from anywhere, and a terminal would obey its control characters.
        @Test func outputContainsNoTerminalControlCharacters() throws {
            let folder = try TemporaryFolder()
            let evil = #"\u001b[2J\u009b31m\u202e\u007f"#
            try folder.write(
                #"{"name":"Hall\#(evil)","sections":[{"id":"S\#(evil)","name":"\#(evil)N","rows":"#
                    + #"[{"id":"A","seats":["1"]}]}]}"#, to: "plan.json")
            let plan = folder.file("plan.json")
            for arguments in [
                ["venue", "check", plan], ["venue", "check", plan, "--json"],
                ["venue", "check", plan, "--name", "a\u{1B}[2J\u{202E}"], ["\u{1B}[2J"],
                ["event", "show", "x", "--url", "http://\u{9B}2J"], ["verify", "/\u{1B}[2J"],
            ] {
                let result = try Program.run(arguments)
                let text = (result.output + result.errors).unicodeScalars
                #expect(!text.isEmpty)
                #expect(
                    !text.contains { scalar in
                        scalar.properties.generalCategory == .control && scalar != "\n"
                            || scalar == "\u{202E}"
                    }, "\(arguments)")
            }
        }

        /// The output may be the only copy.
        @Test func failedWriteToStandardOutputIsReported() throws {
            let folder = try TemporaryFolder()
            let errors = folder.file("errors")
            let process = try ChildProcess(
                Program.holdfast, ["help"], output: "/dev/full", errors: errors)
            #expect(try process.wait() == .exited(1))
            #expect(try folder.text("errors").contains("standard output: No space left"))
        }

        @Test(arguments: ["init", "serve"])
        func missingConfigurationFileIsNamed(_ command: String) throws {
            let result = try Program.run([command, "--config", "/nowhere/node.json"])
            #expect(result.exitCode == 1)
            #expect(result.errors.contains("/nowhere/node.json: can't be read"))
            #expect(result.errors.contains("No such file"))
            #expect(result.output.isEmpty)
        }
    }
}
