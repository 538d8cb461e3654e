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
        "Sources/Server/holdfast", "NodeRuntime PaymentPrograms Organizer Daemons Inspection"),

    // The commands of `holdfast` that run outside a node.
    library("Sources/Tools/CommandSupport", "HTTPConnections"),
    library("Sources/Tools/Organizer", "CommandSupport API"),
    library("Sources/Tools/Daemons", "CommandSupport NodeDirectory"),
    library("Sources/Tools/Inspection", "CommandSupport NodeDirectory"),

    // The program between the nodes and a payment provider.
    library("Sources/Payments/PaymentProviders", "PaymentProtocol"),
    library("Sources/Payments/PaymentPrograms", "PaymentProtocol CommandSupport Telemetry"),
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
    program("Sources/Verification/holdfast-bench-shop", "HoldfastClient"),
    // A static standard library makes the simulator a sixth faster.
    program(
        "Sources/Verification/holdfast-sim", "Simulation SystemIO", linking: ["-static-stdlib"]),
]

let tests: [Target] = [
    // Code that several test targets share.
    library("Tests/Support/TestSupport", "HTTPConnections"),
    library("Tests/Support/RaftClusters", "Simulation"),
    library("Tests/Support/RandomSales", "SaleChecks"),
    library("Tests/Support/StripeDescription", "ProviderStandIns SystemIO"),
    .target(name: "CAllocations", path: "Tests/Support/CAllocations"),
    library("Tests/Support/Fuzzing", "NodeRuntime Simulation", exclude: ["Program"]),

    // `test("Core/Raft", …)` is the directory Tests/Core/RaftTests.
    test("Core/Primitives", "Primitives"),
    test("Core/Raft", "RaftClusters"),
    test("Core/Inventory", "RandomSales"),
    test("Core/Wire", "Wire", exclude: ["Golden"]),
    test("Core/HTTPProtocol", "HTTPProtocol"),
    test("Core/PaymentProtocol", "PaymentProtocol"),
    test("Core/NodeCore", "Simulation"),
    test("Core/SeatingPlans", "API"),
    test("Core/API", "API"),
    test("Storage/WriteAheadLog", "Simulation"),
    test("Storage/SeatStore", "Storage RandomSales TestSupport", exclude: ["Golden"]),
    test("Server/SystemIO", "SystemIO"),
    test("Server/Telemetry", "Telemetry"),
    test("Server/HTTPConnections", "TestSupport"),
    test("Server/Configuration", "NodeDirectory TestSupport"),
    test("Server/NodeDirectory", "NodeDirectory Simulation TestSupport"),
    test("Server/NodeRuntime", "NodeRuntime TestSupport"),
    test("Server/PeerTransport", "NodeRuntime TestSupport"),
    test("Server/PaymentClient", "NodeRuntime PaymentPrograms TestSupport"),
    test("Server/Holdfast", "holdfast TestSupport"),
    test("Tools/Inspection", "Inspection RandomSales"),
    test("Payments/PaymentProviders", "StripeDescription"),
    test("Payments/PaymentPrograms", "PaymentPrograms Simulation TestSupport"),
    test("Payments/PaymentGateway", "PaymentGateway holdfast-stand-in TestSupport"),
    test("Payments/HoldfastPayments", "holdfast-payments TestSupport"),
    test("Clients/HoldfastClient", "HoldfastClient"),
    test("Verification/SaleChecks", "RandomSales SystemIO"),
    test("Verification/Simulation", "Simulation TestSupport"),
    test(
        "Verification/ProviderStandIns", "StripeDescription",
        exclude: ["stripe.json", "additions.json"]),
    test("Verification/HoldfastStandIn", "holdfast-stand-in TestSupport"),
    test("Verification/HoldfastBench", "holdfast-bench TestSupport"),

    // Tests that span layers.
    test("Core/Golden", "RaftClusters", exclude: ["Scripts"]),
    test("AcrossLayers/WholeLife", "Inspection SaleChecks TestSupport"),
    test("AcrossLayers/Crash", "Inspection Simulation ProviderStandIns TestSupport RandomSales"),
    test("AcrossLayers/Fuzzing", "Fuzzing"),
    test("AcrossLayers/CallCosts", "Fuzzing CAllocations"),
    test("Tools/Mail", "Daemons Fuzzing TestSupport"),
    test("AcrossLayers/Integration", "NodeDirectory", exclude: ["Releases"]),
    test("AcrossLayers/Tidy"),
]

/// `scripts/test` names the test targets that it needs, because SwiftPM would build all of them.
let layers = words(Context.environment["HOLDFAST_LAYER"] ?? "").map { "\($0)Tests" }
let wantedTests = tests.filter { layers.isEmpty || !$0.isTest || layers.contains($0.name) }

/// Only `scripts/fuzz` builds this program. The variable is the path of libFuzzer.
let fuzzer = Context.environment["HOLDFAST_FUZZER_LIBRARY"].map { path in
    program(
        "Tests/Support/Fuzzing/Program", named: "holdfast-fuzz", "Fuzzing",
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
func test(_ folder: String, _ imports: String = "", exclude files: [String] = []) -> Target {
    .testTarget(
        name: "\(name(of: folder))Tests", dependencies: targets(imports),
        path: "Tests/\(folder)Tests", exclude: files,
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
