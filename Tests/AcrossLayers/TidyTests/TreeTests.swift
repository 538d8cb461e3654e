import Testing

// Rules that neither the compiler nor `swift format` enforces.

/// These may import only the standard library and one another.
private let pureTargets: Set<Substring> = [
    "Primitives", "Raft", "Inventory", "Wire", "HTTPProtocol", "PaymentProtocol",
    "PaymentProviders", "ProviderStandIns", "NodeCore", "API", "SeatingPlans",
]

/// Words that would make a replay differ from the first run, or cause side effects.
private let impureWords = [
    "import Foundation", "import Glibc", "import Dispatch", "import Synchronization",
    "import SystemIO", "import CLinux", "import CSQLite", "ContinuousClock", "SuspendingClock",
    ".random(", "randomElement(", "shuffled(", "SystemRandomNumberGenerator", "hashValue",
    "Task {", " async ", "await ", "Mutex", " print(", ".print(", "readLine(", "CommandLine.",
    "Double", "Float",
]

@Suite struct TreeTests {
    @Test func repositoryFilesAreFound() {
        #expect(Tree.swift.contains { $0.path == "Tests/AcrossLayers/TidyTests/TreeTests.swift" })
        #expect(Tree.scripts.contains { $0.path == "scripts/test" })
        #expect(Tree.pages.contains { $0.path == "README.md" })
    }

    @Test func pureTargetsUseNoEffects() {
        let files = Tree.swift.filter {
            $0.isPart(of: pureTargets)
                || $0.path.contains(/(Mail\/(Letters|Languages)|(Webhooks|Comparison)\/Rules)\//)
        }
        expectNone(files.flatMap { $0.findings(of: impureWords, "the core has no such thing") })
    }

    /// In these targets, the compiler must list every place that a new command or state needs.
    @Test func kernelSwitchesNameEveryCase() {
        let files = Tree.swift.filter {
            $0.isPart(of: ["Raft", "Inventory", "NodeCore", "WriteAheadLog", "SeatStore"])
        }
        expectNone(files.filter { $0.has("default:") }.flatMap(defaultsOverEnums))
        let disguise = "case _" + ":"
        expectNone(Tree.swift.flatMap { $0.findings(of: [disguise], "name every case") })
    }

    /// Rules see records with named fields, whatever forms released versions gave them.
    @Test func onlyCodecsKnowTheKindsOfCommands() {
        let files = Tree.swift.filter {
            $0.path.hasPrefix("Sources/") && !$0.path.contains("/Codecs/")
        }
        expectNone(files.flatMap { $0.findings(of: ["CommandKind", "kindInLog"], "use a field") })
    }

    @Test func rulesAskTheFeatureLevelByName() {
        let lines = Tree.swift.filter { $0.isPart(of: pureTargets) }.flatMap(\.lines)
        expectNone(
            lines.filter {
                $0.hasBytes(of: "evel ") && $0.contains(/evel [<>]=? \.(?!current|oldestWritten)/)
            }
            .map { "give this rule a name in FeatureLevel: \($0)" })
    }

    @Test func crashesGoThroughInvariant() {
        let files = Tree.swift.filter {
            $0.path.hasPrefix("Sources/") && !$0.path.hasSuffix("/Invariant.swift")
                && !$0.isPart(of: ["HoldfastClient"])
        }
        expectNone(
            files.flatMap {
                $0.findings(
                    of: ["precondition(", "preconditionFailure(", "fatalError(", " assert("],
                    "`invariant` says its message in a release build too")
                    + $0.findings(of: ["try!", "as!"], "bad input is an error, never a crash")
            })
    }

    /// Swift 6.3 may read a large value that such an accessor lends after the accessor's frame has
    /// been freed (swiftlang/swift#90550, fixed in 6.4).
    @Test func readAccessorsAreNotUsed() {
        let files = Tree.swift.filter { $0.path.hasPrefix("Sources/") }
        expectNone(files.flatMap { $0.findings(of: [" _read {"], "use `get`") })
    }

    @Test func filesFunctionsAndLinesAreShort() {
        let files = Tree.swift + Tree.scripts
        expectNone(
            files.filter { $0.lines.count > 501 }.map { "\($0.path) has \($0.lines.count) lines" })
        expectNone(
            files.flatMap { file in
                file.lines.enumerated().filter { $0.element.utf8.count > 100 }
                    .filter { $0.element.count > 100 }
                    .map { "\(file.path):\($0.offset + 1): \($0.element.count) columns" }
            })
        expectNone(Tree.swift.flatMap(longFunctions))
    }

    @Test func theSwiftClientsPublicAPIIsDocumented() {
        let files = Tree.swift.filter { $0.isPart(of: ["HoldfastClient"]) }
        expectNone(
            files.flatMap { file in
                file.lines.indices.filter { number in
                    file.lines[number].prefixMatch(of: /\s*public (?!import)/) != nil
                        && file.lines[..<number].last { !$0.contains("@discardableResult") }?
                            .contains("///") != true
                }.map { "\(file.path):\($0 + 1): needs a comment" }
            })
    }

    @Test func everyInvariantIsDocumented() throws {
        let register = try #require(SourceFile("Sources/Documentation/Reference/Invariants.md"))
        let known = register.lines.flatMap { $0.matches(of: /^\| (INV-\w+)/).map(\.1) }
        #expect(Set(known).count == known.count, "a number has two rows")
        let cited = Tree.swift.filter { $0.path.hasPrefix("Sources/") }.flatMap { file in
            file.lines.filter { $0.hasBytes(of: "INV-") }
                .flatMap { $0.matches(of: /INV-\w+/).map { Substring($0.output) } }
        }
        #expect(Set(known).symmetricDifference(cited) == [])
    }

    /// After a message is reworded, a search for its old text would silently find nothing.
    @Test func chaosSearchesOnlyForRealLogMessages() {
        let sought = Tree.scripts.filter { $0.path.hasPrefix("chaos/") }.flatMap(\.lines)
            .flatMap { $0.matches(of: /(?:words\+?=|grep -qE )'\|?([^']+)'/).map(\.1) }
            .flatMap { $0.split(separator: "|") }
        let sources = Tree.swift.filter { $0.path.hasPrefix("Sources/") }
        let missing = sought.filter { words in
            // Skips texts that the runtime prints, and patterns that aren't plain text.
            words != "Fatal error" && !words.contains("[")
                && !sources.contains { $0.has(String(words)) }
        }
        #expect(sought.count > 7 && missing == [])
    }

    /// The compiler notices a deleted page, but not a new one.
    @Test func everyWebFileIsEmbedded() throws {
        let list = try #require(SourceFile("Sources/Web/CPages/pages.c"))
        let embedded = list.lines.flatMap {
            $0.matches(of: /#embed "\.\.\/(.+)"/).map { String($0.1) }
        }
        let runbook = Tree.pages.map(\.path).filter { $0.contains("/Runbook/") }
        let pages =
            Tree.webPages.map { String($0.dropFirst("Sources/Web/".count)) }
            + runbook.map { ".." + $0.dropFirst("Sources".count) }
            + ["../Documentation/Reference/API/descriptions.txt"]
        #expect(pages.count > 20 && Set(embedded) == Set(pages), "run embed-pages")
    }

    /// Operators need to know what a backup contains: every table of the shards' files.
    @Test func manualListsEveryTableOfABackup() throws {
        let page = try #require(SourceFile("Sources/Documentation/Operations/Runbook/Backups.md"))
        let rows = page.lines.drop { !$0.hasPrefix("| in a backup |") }.prefix { $0.hasPrefix("|") }
        let named = rows.flatMap { row in
            (row.split(separator: "|").last ?? "").matches(of: /`(\w+)`/).map(\.1)
        }
        let tables = Tree.swift.filter { $0.isPart(of: ["SeatStore"]) }.flatMap { file in
            file.lines.filter { $0.hasBytes(of: "CREATE TABLE") }
                .flatMap { $0.matches(of: /^ *CREATE TABLE (\w+) \(/).map(\.1) }
        }
        #expect(tables.count > 20 && Set(named) == Set(tables))
    }
}

/// `swift format` puts a body's closing brace below the beginning of its function.
private func longFunctions(_ file: SourceFile) -> [String] {
    file.lines.enumerated().compactMap { number, line in
        let indentation = line.prefix { $0 == " " }
        guard line.hasBytes(of: "func ") || line.hasBytes(of: " init("), line.last != "}" else {
            return nil
        }
        let rest = file.lines[number...]
        let end = rest.firstIndex { $0 == indentation + "}" } ?? number
        let next = rest.dropFirst().firstIndex { $0.isEmpty } ?? number
        // A protocol requirement has no body.
        guard end - number > 70, next > number + 1 || end < next else { return nil }
        return "\(file.path):\(number + 1): a function of \(end - number + 1) lines"
    }
}

/// A `default` may follow bytes and strings, but not patterns such as `.held`.
private func defaultsOverEnums(_ file: SourceFile) -> [String] {
    file.lines.enumerated().compactMap { number, line in
        let indentation = line.prefix { $0 == " " }
        guard line.hasPrefix(indentation + "default:") else { return nil }
        let cases = file.lines[..<number].reversed().filter { $0.hasPrefix(indentation) }
            .map { $0.dropFirst(indentation.count) }.filter { $0.first != " " }
            .prefix { $0.hasPrefix("case ") || $0.hasPrefix("//") }
        let isOverEnum = cases.contains { $0.prefixMatch(of: /case \(?\.\w/) != nil }
        return isOverEnum ? "\(file.path):\(number + 1): name every case" : nil
    }
}
