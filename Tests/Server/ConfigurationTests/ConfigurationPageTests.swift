import API
import NodeDirectory
import Foundation
import NodeCore
import Primitives
import Raft
import Telemetry
import TestSupport
import Testing

// Checks that the documentation of the configuration agrees with the parser.

@Suite struct ConfigurationPageTests {
    @Test func thePageListsExactlyTheParsersKeys() throws {
        let named = try Page.rows().map(\.key)
        #expect(Set(named).count == named.count)
        #expect(Set(named) == Set(try parserKeys()))
    }

    @Test func thePageMarksTheSettingsThatNodesCompare() throws {
        let marked = try Page.rows().filter(\.isShared).map {
            $0.key.hasPrefix("hold_ttl_seconds") ? "hold_ttl_seconds" : $0.key
        }
        #expect(Set(marked) == Set(SharedSetting.allCases.dropFirst().map(\.rawValue)))
    }

    @Test func thePageSaysWhichKeysAreRequired() throws {
        for row in try Page.rows() where row.fallback == "required" {
            let error = refusal(withoutKey(row.key))
            #expect(error?.key == row.key.replacing("[]", with: "[0]"))
            let isMissing = error?.reason == .missing || row.key == "members"
            #expect(isMissing, "\(row.key): \(String(describing: error))")
        }
    }

    @Test func thePageGivesTheRangeOfEveryNumber() throws {
        let rows = try Page.rows().filter { $0.range != nil && !$0.key.contains("[") }
        #expect(rows.count > 20)
        for row in rows {
            let range = try #require(row.range)
            for number in [range.lowerBound - 1, range.upperBound + 1] {
                let error = refusal(change(row.key, to: String(number)))
                #expect(error?.reason == .outOfRange(range), "\(row.key) = \(number)")
            }
            for number in [range.lowerBound, range.upperBound] {
                let error = refusal(change(row.key, to: String(number)))
                let isInRange = error.map { $0.reason != .outOfRange(range) } ?? true
                #expect(isInRange, "\(row.key) = \(number)")
            }
        }
    }

    @Test func thePageGivesEveryDefault() throws {
        let rows = try Page.rows().filter { !["required", "", "none"].contains($0.fallback) }
        #expect(rows.count > 25)
        for row in rows {
            let isBare = Int64(row.fallback) != nil || ["true", "false"].contains(row.fallback)
            let value = isBare ? row.fallback : "\"\(row.fallback)\""
            #expect(try load(change(row.key, to: value)) == load(), "\(row.key) = \(value)")
        }
    }

    @Test func thePageListsEveryChoice() throws {
        for (key, choices) in [
            ("log_level", LogLevel.allCases.map(\.rawValue)),
            ("request_log", RequestLogMode.allCases.map(\.rawValue)),
            ("leader_routing", LeaderRouting.allCases.map(\.rawValue)),
            ("api_keys[].role", KeyRole.allCases.map(\.rawValue)),
            ("payment_provider.kind", PaymentProviderKind.allCases.map(\.rawValue)),
            ("limits[].calls", CallClass.allCases.map(\.rawValue)),
            ("limits[].by", CallerKind.allCases.map(\.rawValue)),
        ] {
            let row = try #require(try Page.rows().first { $0.key == key })
            #expect(row.allowed == choices.joined(separator: ", "))
        }
    }
}

@Suite struct ExampleConfigurationTests {
    /// The values that every user must replace with their own.
    private static let placeholders = [
        zeros(32): "00112233445566778899aabbccddeeff",
        zeros(64): String(repeating: "0f", count: 32),
        zeros(63) + "1": String(repeating: "1f", count: 32),
    ]

    private static func zeros(_ count: Int) -> String { String(repeating: "0", count: count) }

    @Test(arguments: [("one", 1), ("three", 3)])
    func examplesLoadOnceTheirPlaceholdersAreReplaced(folder: String, count: Int) throws {
        let nodes = try (1...count).map {
            try Page.example("\(folder)/node-\($0).json", drawn: Self.placeholders)
        }
        #expect(nodes.map(\.nodeID.rawValue) == (1...UInt16(count)).map(\.self))
        for node in nodes {
            #expect(node.members.count == count)
            // Only the example for development gives tickets away.
            #expect(node.payments.provider == (count == 1 ? .simulated : .own))
            #expect(node.warnings.isEmpty)
            // Only the settings that identify a node may differ.
            var other = node
            other.file = nodes[0].file
            other.httpURL = nodes[0].httpURL
            other.api.node = nodes[0].nodeID
            other.core.raft.id = nodes[0].nodeID
            #expect(other == nodes[0])
        }
    }

    @Test(
        arguments: [
            (32, "cluster_id", "head -c 16 /dev/urandom"), (64, "api_keys[0].sha256", "sha256sum"),
        ])
    func examplesWithPlaceholdersAreRefused(digits: Int, key: String, command: String) throws {
        let rest = Self.placeholders.filter { $0.key != Self.zeros(digits) }
        let error = #expect(throws: ConfigurationError.self) {
            try Page.example("three/node-1.json", drawn: rest)
        }
        #expect(error?.key == key)
        #expect(error?.value == "\"\(Self.zeros(digits))\"")
        #expect(error?.description.contains(command) == true, "\(String(describing: error))")
    }
}

/// The sample's objects, and one of each kind that the sample lacks.
private let objects = sampleKeys.merging([
    "limits": #"[{"calls": "holds", "by": "user", "quota": 9, "window_seconds": 60}]"#,
    "buyer_tokens": #"[{"kid": "shop", "secret_file": "hook"}]"#,
]) { $1 }

/// Every key that the parser knows, taken from its errors about an unknown key.
private func parserKeys() throws -> [String] {
    var keys: [String] = []
    for (object, prefix) in [
        ("", ""), ("hold_ttl_seconds", "hold_ttl_seconds."),
        ("payment_provider", "payment_provider."), ("members", "members[]."),
        ("api_keys", "api_keys[]."), ("limits", "limits[]."), ("buyer_tokens", "buyer_tokens[]."),
    ] {
        let intruder = "\"intruder\": 1"
        let sample = objects[object] ?? "{}"
        let changes =
            object.isEmpty
            ? ["intruder": "1"]
            : [
                object: sample.replacing(
                    "}", with: sample == "{}" ? "\(intruder)}" : ", \(intruder)}")
            ]
        let error = try #require(refusal(changes))
        guard case .unknownKey(let allowed) = error.reason else {
            Issue.record("\(error)")
            continue
        }
        keys += allowed.map { prefix + $0 }
    }
    // Objects are described by their keys.
    return keys.filter { !["hold_ttl_seconds", "payment_provider"].contains($0) }
}

/// The sample with one key set. Objects within the sample are rebuilt around it.
private func change(_ key: String, to value: String) -> [String: String?] {
    guard let dot = key.firstIndex(of: ".") else { return [key: value] }
    let object = String(key[..<dot])
    return [object: "{\"\(key[key.index(after: dot)...])\": \(value)}"]
}

/// The sample without one key, wherever it is.
private func withoutKey(_ key: String) -> [String: String?] {
    guard let dot = key.firstIndex(of: ".") else { return [key: nil] }
    let object = String(key[..<dot]).replacing("[]", with: "")
    let name = key[key.index(after: dot)...]
    return [object: objects[object]?.replacing("\"\(name)\"", with: "\"intruder\"")]
}

/// `cluster-configs/` in the package's root.
private enum Page {
    struct Row {
        let key: String
        let fallback: String
        let allowed: String
        let isShared: Bool
        let range: ClosedRange<Int64>?
    }

    static let folder = URL(filePath: repository).appending(path: "cluster-configs")

    /// The rows of every table whose first column is a key.
    static func rows() throws -> [Row] {
        let page = folder.appending(path: "../Sources/Documentation/Reference/Settings.md")
        let text = try String(contentsOf: page, encoding: .utf8)
        return text.split(separator: "\n").filter { $0.hasPrefix("| `") }.map { line in
            let cells = line.split(separator: "|", omittingEmptySubsequences: false).map {
                $0.trimmingCharacters(in: .whitespaces)
            }
            let bounds = cells[4].split(separator: "…").compactMap { Int64($0) }
            return Row(
                key: cells[1].filter { !" `‡≡".contains($0) },
                fallback: cells[3].filter { $0 != "`" }, allowed: cells[4],
                isShared: cells[1].contains("≡"),
                range: bounds.count == 2 ? bounds[0]...bounds[1] : nil)
        }
    }

    /// Loads an example with these texts replaced, supplying a secret for each secret file.
    static func example(
        _ path: String, drawn: [String: String]
    ) throws -> NodeConfiguration {
        let file = folder.appending(path: path)
        let text = drawn.reduce(try String(contentsOf: file, encoding: .utf8)) {
            $0.replacing("\"\($1.key)\"", with: "\"\($1.value)\"")
        }
        return try NodeConfiguration(file: file.path) { asked throws(DiskError) in
            Array((asked == file.path ? text : "sixteen bytes ok").utf8)
        }
    }
}
