// swift-tools-version: 6.2
// A target is a directory. Its line names the directory, and then the targets that it may import.
// It may also import their imports. The functions that make the targets are at the end.
import PackageDescription

let sources: [Target] = [
    // Pure: no clock, thread, file, socket, lock or randomness.
    .target(name: "CSHA256", path: "Sources/Core/CSHA256"),
    library("Sources/Core/Primitives", "CSHA256"),
    library("Sources/Core/Raft", "Primitives", exclude: ["README.md"]),
    library("Sources/Core/Inventory", "Primitives", exclude: ["README.md"]),
    library("Sources/Core/Wire", "Raft Inventory"),
    library("Sources/Core/HTTPProtocol", "Primitives"),
    library("Sources/Core/PaymentProtocol", "HTTPProtocol"),
    library("Sources/Core/NodeCore", "Wire PaymentProtocol", exclude: ["README.md"]),
    library("Sources/Core/SeatingPlans", "HTTPProtocol Inventory"),
    library("Sources/Core/API", "NodeCore SeatingPlans"),

    // The write-ahead log and the SQLite files.
    .systemLibrary(
        name: "CSQLite", path: "Sources/Storage/CSQLite", providers: [.apt(["libsqlite3-dev"])]),
    library("Sources/Storage/Storage", "Wire HTTPProtocol CSQLite"),

    // A node: its directory, threads and sockets.
    .systemLibrary(name: "CLinux", path: "Sources/Server/CLinux"),
    // `scripts/package` sets the commit that `holdfast version` prints.
    .target(
        name: "CBuildCommit", path: "Sources/Server/CBuildCommit",
        cSettings: Context.environment["HOLDFAST_COMMIT"].map {
            [.define("HOLDFAST_COMMIT", to: "\"\($0)\"")]
        }),
    .target(name: "CPages", path: "Sources/Web/CPages", exclude: ["embed-pages"]),
    library("Sources/Server/SystemIO", "Primitives CLinux"),
    library("Sources/Server/Telemetry", "HTTPProtocol CBuildCommit"),
    library("Sources/Server/HTTPConnections", "HTTPProtocol SystemIO"),
    library(
        "Sources/Server/NodeDirectory", "API Storage HTTPConnections Telemetry",
        exclude: ["README.md"]),
    library("Sources/Server/NodeRuntime", "NodeDirectory CPages"),
    program(
        "Sources/Server/holdfast", "NodeRuntime PaymentPrograms Organizer Followers Inspection"),

    // The commands of `holdfast` that run outside a node.
    library("Sources/Tools/CommandSupport", "HTTPConnections"),
    library("Sources/Tools/Organizer", "CommandSupport API"),
    library("Sources/Tools/Followers", "CommandSupport NodeDirectory"),
    library("Sources/Tools/Inspection", "CommandSupport NodeDirectory"),

    // The program between the nodes and a payment provider.
    library("Sources/Payments/PaymentProviders", "PaymentProtocol"),
    library("Sources/Payments/PaymentPrograms", "PaymentProtocol HTTPConnections Telemetry"),
    library("Sources/Payments/PaymentGateway", "PaymentProviders PaymentPrograms"),
    program("Sources/Payments/holdfast-payments", "PaymentGateway"),

    library("Sources/Clients/HoldfastClient", "Primitives"),

    // The simulator, checkers and load generators. None of them runs in production.
    library("Sources/Verification/SaleChecks", "Inventory HTTPProtocol"),
    library("Sources/Verification/Simulation", "NodeCore Storage SaleChecks"),
    library(
        "Sources/Verification/ProviderStandIns", "PaymentProviders",
        embedding: "bank.html checkout-window.html checkout.js payment-element.html stripe.js"),
    program("Sources/Verification/holdfast-stand-in", "ProviderStandIns PaymentPrograms"),
    program("Sources/Verification/holdfast-bench", "HTTPProtocol SystemIO"),
    // A static standard library makes the simulator a sixth faster.
    program(
        "Sources/Verification/holdfast-sim", "Simulation SystemIO", linking: ["-static-stdlib"]),
]

let tests: [Target] = [
    // Code that several test targets share.
    library("Tests/TestSupport", "HTTPConnections"),
    library("Tests/RaftClusters", "Simulation"),
    library("Tests/RandomSales", "SaleChecks"),
    library("Tests/StripeDescription", "ProviderStandIns SystemIO"),
    .target(name: "CAllocations", path: "Tests/CAllocations"),
    library("Tests/Fuzzing", "NodeRuntime Simulation", exclude: ["Program"]),

    // `test("Raft", …)` is the directory Tests/RaftTests.
    test("Primitives", "Primitives"),
    test("Raft", "RaftClusters"),
    test("Inventory", "RandomSales"),
    test("Wire", "Wire", exclude: ["Golden"]),
    test("HTTPProtocol", "HTTPProtocol"),
    test("PaymentProtocol", "PaymentProtocol"),
    test("NodeCore", "Simulation"),
    test("SeatingPlans", "API"),
    test("API", "API"),
    test("WriteAheadLog", "Simulation"),
    test("SeatStore", "Storage RandomSales TestSupport", exclude: ["Golden"]),
    test("SystemIO", "SystemIO"),
    test("Telemetry", "Telemetry"),
    test("HTTPConnections", "TestSupport"),
    test("Configuration", "NodeDirectory TestSupport"),
    test("NodeDirectory", "NodeDirectory Simulation TestSupport"),
    test("NodeRuntime", "NodeRuntime TestSupport"),
    test("PeerTransport", "NodeRuntime TestSupport"),
    test("PaymentClient", "NodeRuntime PaymentPrograms TestSupport"),
    test("Holdfast", "holdfast TestSupport"),
    test("Inspection", "Inspection RandomSales"),
    test("PaymentProviders", "StripeDescription"),
    test("PaymentPrograms", "PaymentPrograms Simulation TestSupport"),
    test("PaymentGateway", "PaymentGateway holdfast-stand-in TestSupport"),
    test("HoldfastPayments", "holdfast-payments TestSupport"),
    test("HoldfastClient", "HoldfastClient"),
    test("SaleChecks", "RandomSales SystemIO"),
    test("Simulation", "Simulation TestSupport"),
    test("ProviderStandIns", "StripeDescription", exclude: ["stripe.json", "additions.json"]),
    test("HoldfastStandIn", "holdfast-stand-in TestSupport"),
    test("HoldfastBench", "holdfast-bench TestSupport"),

    // Tests that span layers.
    test("Golden", "RaftClusters", exclude: ["Scripts"]),
    test("WholeLife", "Inspection SaleChecks TestSupport"),
    test("Crash", "Inspection Simulation ProviderStandIns TestSupport RandomSales"),
    test("Fuzzing", "Fuzzing"),
    test("CallCosts", "Fuzzing CAllocations"),
    test("Mail", "Followers Fuzzing TestSupport"),
    test("Integration", "NodeDirectory", exclude: ["Releases"]),
    test("Tidy"),
]

/// `scripts/test` names the test targets that it needs, because SwiftPM would build all of them.
let layers = words(Context.environment["HOLDFAST_LAYER"] ?? "").map { "\($0)Tests" }
let wantedTests = tests.filter { layers.isEmpty || !$0.isTest || layers.contains($0.name) }

/// Only `scripts/fuzz` builds this program. The variable is the path of libFuzzer.
let fuzzer = Context.environment["HOLDFAST_FUZZER_LIBRARY"].map { path in
    program(
        "Tests/Fuzzing/Program", named: "holdfast-fuzz", "Fuzzing",
        linking: words(
            "-sanitize=address -Xlinker --whole-archive -Xlinker \(path) "
                + "-Xlinker --no-whole-archive -lstdc++"))
}

let package = Package(
    name: "holdfast",
    products: [.library(name: "HoldfastClient", targets: ["HoldfastClient"])],
    targets: withIndirectImports(sources + wantedTests + (fuzzer.map { [$0] } ?? [])))

// MARK: How targets are declared

func settings() -> [SwiftSetting] {
    let isFuzzing = Context.environment["HOLDFAST_FUZZER_LIBRARY"] != nil
    return [
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .treatAllWarnings(as: .error),
    ] + (isFuzzing ? [.unsafeFlags(["-sanitize=fuzzer,address"])] : [])
}

func library(
    _ folder: String, _ imports: String = "", exclude files: [String] = [],
    embedding pages: String = ""
) -> Target {
    .target(
        name: name(of: folder), dependencies: targets(imports), path: folder,
        exclude: files, resources: words(pages).map { .embedInCode("Pages/\($0)") },
        swiftSettings: settings() + optimisation(of: folder))
}

/// The quick build optimises only the targets whose tests gain more time than the optimiser takes.
/// CI optimises everything that runs as a service, but not what mostly waits for one.
func optimisation(of folder: String) -> [SwiftSetting] {
    let target = name(of: folder)
    let isOptimised =
        switch Context.environment["HOLDFAST_QUICK"] {
        case nil: true
        case "commands":
            !words("holdfast CommandSupport Organizer HoldfastClient holdfast-bench")
                .contains(target)
        default: words("Primitives Raft").contains(target)
        }
    return isOptimised ? [] : [.unsafeFlags(["-Onone"])]
}

func program(
    _ folder: String, named title: String? = nil, _ imports: String, linking flags: [String] = []
) -> Target {
    .executableTarget(
        name: title ?? name(of: folder), dependencies: targets(imports), path: folder,
        swiftSettings: settings() + optimisation(of: folder),
        linkerSettings: flags.isEmpty ? [] : [.unsafeFlags(flags)])
}

/// Test code is never optimised, because most of it runs only once.
func test(_ layer: String, _ imports: String = "", exclude files: [String] = []) -> Target {
    .testTarget(
        name: "\(layer)Tests", dependencies: targets(imports), exclude: files,
        swiftSettings: settings() + [.unsafeFlags(["-Onone"])])
}

/// SwiftPM rebuilds a target only when a direct dependency changes. But its code also depends on
/// the layout of types that it imports indirectly, and would crash after a change to one of them.
func withIndirectImports(_ all: [Target]) -> [Target] {
    func imports(of name: String) -> [String] {
        all.first { $0.name == name }?.dependencies.compactMap {
            if case .targetItem(let name, _) = $0 { name } else { nil }
        } ?? []
    }
    for target in all {
        var (found, next) = (Set<String>(), imports(of: target.name))
        while let name = next.popLast() {
            if found.insert(name).inserted { next += imports(of: name) }
        }
        target.dependencies = found.sorted().map { .target(name: $0) }
    }
    return all
}

func words(_ text: String) -> [String] { text.split(separator: " ").map(String.init) }
func targets(_ names: String) -> [Target.Dependency] { words(names).map { .target(name: $0) } }
func name(of folder: String) -> String { String(folder.split(separator: "/").last ?? "") }
