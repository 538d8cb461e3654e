import Testing

/// The compiler limits a feature to its view of the kernel. These tests close the ways around that.
@Suite struct KernelTests {
    private let kernel = Tree.swift.filter { $0.path.hasPrefix("Sources/Core/Inventory/Kernel/") }
    /// Leaves out the files that list all features.
    private let features = Tree.swift.filter {
        $0.path.hasPrefix("Sources/Core/Inventory/Features/")
            && !$0.path.contains(/\/(?:Features|Hooks|HooksIntoKernel|SystemFeatures)\.swift$/)
    }

    @Test func kernelNamesNoFeature() {
        let types = Set(
            features.flatMap(\.lines).filter { $0.first?.isLetter == true }.compactMap {
                $0.prefixMatch(of: /(?:package )?(?:struct|enum|protocol|typealias) (\w+)/)?.1
            })
        #expect(kernel.count > 50 && types.contains("Doors"))
        let named = kernel.flatMap { file in
            types.filter { file.has(String($0)) }.filter { type in
                file.lines.contains { $0.split { !$0.isLetter }.contains(type) }
            }.map { "\(file.path) names \($0)" }
        }
        expectNone(named)
        let words = [
            "allot", "certif", "door", "eventLog", "queue", "resend", "waitingRoom", "wish",
        ]
        .flatMap { [$0, $0.prefix(1).uppercased() + $0.dropFirst()] }
        expectNone(kernel.flatMap { $0.findings(of: words, "call a hook") })
    }

    @Test func kernelReachesNoFeaturesState() throws {
        let lists = try #require(SourceFile("Sources/Core/Inventory/Features/Features.swift"))
        let states = lists.lines.compactMap { $0.prefixMatch(of: /\s+var (\w+) =/)?.1 }
        #expect(states.contains("doors"))
        let uses = states.flatMap { ["features.\($0)", "with(\\.\($0)"] }
        expectNone(kernel.flatMap { $0.findings(of: uses, "call a hook") })
    }

    @Test func noFeatureExtendsOrTakesTheShard() {
        expectNone(
            features.flatMap { $0.findings(of: ["EventShard"], "use your view of the kernel") })
    }
}
