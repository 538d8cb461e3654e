// swift-tools-version: 6.2
import PackageDescription

let package = Package(
    name: "holdfast",
    products: [.library(name: "HoldfastClient", targets: ["HoldfastClient"])],
    targets: [
        // Pure: no clock, thread, file, socket, lock or randomness.
        .target(name: "CSHA256", path: "Sources/Core/CSHA256"),
        .target(name: "Primitives", dependencies: ["CSHA256"], path: "Sources/Core/Primitives"),
        .target(
            name: "Raft", dependencies: ["Primitives"], path: "Sources/Core/Raft",
            exclude: ["README.md", "Doubt.md"]),
        .target(
            name: "Inventory", dependencies: ["Primitives"], path: "Sources/Core/Inventory",
            exclude: ["README.md"]),
        .target(name: "Wire", dependencies: ["Raft", "Inventory"], path: "Sources/Core/Wire"),
        .target(
            name: "HTTPProtocol", dependencies: ["Primitives"], path: "Sources/Core/HTTPProtocol"),
        .target(
            name: "PaymentProtocol", dependencies: ["HTTPProtocol"],
            path: "Sources/Core/PaymentProtocol"),
        .target(
            name: "NodeCore", dependencies: ["Wire", "PaymentProtocol"],
            path: "Sources/Core/NodeCore", exclude: ["README.md"]),
        .target(
            name: "SeatingPlans", dependencies: ["HTTPProtocol", "Inventory"],
            path: "Sources/Core/SeatingPlans"),
        .target(name: "API", dependencies: ["NodeCore", "SeatingPlans"], path: "Sources/Core/API"),

        // The write-ahead log and the SQLite files.
        .target(
            name: "WriteAheadLog", dependencies: ["Raft"], path: "Sources/Storage/WriteAheadLog"),
        .systemLibrary(
            name: "CSQLite", path: "Sources/Storage/CSQLite",
            providers: [.apt(["libsqlite3-dev"])]),
        .target(
            name: "SeatStore", dependencies: ["Inventory", "HTTPProtocol", "CSQLite"],
            path: "Sources/Storage/SeatStore"),

        // A node: its directory, threads and sockets.
        .systemLibrary(name: "CLinux", path: "Sources/Server/CLinux"),
        // `scripts/package` sets the commit that `holdfast version` prints.
        .target(
            name: "CBuildCommit", path: "Sources/Server/CBuildCommit",
            cSettings: Context.environment["HOLDFAST_COMMIT"].map {
                [.define("HOLDFAST_COMMIT", to: "\"\($0)\"")]
            }),
        .target(name: "CPages", path: "Sources/Web/CPages", exclude: ["embed-pages"]),
        .target(
            name: "SystemIO", dependencies: ["Primitives", "CLinux"],
            path: "Sources/Server/SystemIO"),
        .target(
            name: "Telemetry", dependencies: ["HTTPProtocol", "CBuildCommit"],
            path: "Sources/Server/Telemetry"),
        .target(
            name: "HTTPConnections", dependencies: ["HTTPProtocol", "SystemIO"],
            path: "Sources/Server/HTTPConnections"),
        .target(
            name: "NodeDirectory",
            dependencies: ["API", "WriteAheadLog", "SeatStore", "HTTPConnections", "Telemetry"],
            path: "Sources/Server/NodeDirectory", exclude: ["README.md"]),
        .target(
            name: "NodeRuntime", dependencies: ["NodeDirectory", "CPages"],
            path: "Sources/Server/NodeRuntime"),
        .executableTarget(
            name: "holdfast",
            dependencies: ["NodeRuntime", "PaymentPrograms", "Organizer", "Sites", "Inspection"],
            path: "Sources/Server/holdfast"),

        // The commands of `holdfast` that run outside a node.
        .target(
            name: "CommandSupport", dependencies: ["HTTPConnections"],
            path: "Sources/Tools/CommandSupport"),
        .target(
            name: "Organizer", dependencies: ["CommandSupport", "SeatingPlans", "PaymentProtocol"],
            path: "Sources/Tools/Organizer"),
        .target(
            name: "Daemons", dependencies: ["CommandSupport", "NodeDirectory"],
            path: "Sources/Tools/Daemons"),
        .target(name: "Sites", dependencies: ["Daemons"], path: "Sources/Tools/Sites"),
        .target(
            name: "Inspection", dependencies: ["CommandSupport", "NodeDirectory"],
            path: "Sources/Tools/Inspection"),

        // The program between the nodes and a payment provider.
        .target(
            name: "PaymentProviders", dependencies: ["PaymentProtocol"],
            path: "Sources/Payments/PaymentProviders"),
        .target(
            name: "PaymentPrograms",
            dependencies: ["PaymentProtocol", "CommandSupport", "Telemetry"],
            path: "Sources/Payments/PaymentPrograms"),
        .target(
            name: "PaymentGateway", dependencies: ["PaymentProviders", "PaymentPrograms"],
            path: "Sources/Payments/PaymentGateway"),
        .executableTarget(
            name: "holdfast-payments", dependencies: ["PaymentGateway"],
            path: "Sources/Payments/holdfast-payments"),

        .target(
            name: "HoldfastClient", dependencies: ["HTTPProtocol"],
            path: "Sources/Clients/HoldfastClient"),

        // The simulator, checkers and load generators. None of them runs in production.
        .target(
            name: "SaleChecks", dependencies: ["Inventory", "HTTPProtocol"],
            path: "Sources/Verification/SaleChecks"),
        .target(
            name: "SimulatedDisks", dependencies: ["Raft"],
            path: "Sources/Verification/SimulatedDisks"),
        .target(
            name: "Simulation",
            dependencies: ["NodeCore", "WriteAheadLog", "SimulatedDisks", "SaleChecks"],
            path: "Sources/Verification/Simulation"),
        .target(
            name: "ProviderStandIns", dependencies: ["PaymentProviders"],
            path: "Sources/Verification/ProviderStandIns",
            resources: [
                .embedInCode("Pages/bank.html"), .embedInCode("Pages/checkout-window.html"),
                .embedInCode("Pages/checkout.js"), .embedInCode("Pages/payment-element.html"),
                .embedInCode("Pages/stripe.js"),
            ]),
        .executableTarget(
            name: "holdfast-stand-in", dependencies: ["ProviderStandIns", "PaymentPrograms"],
            path: "Sources/Verification/holdfast-stand-in"),
        .executableTarget(
            name: "holdfast-bench", dependencies: ["HTTPProtocol", "SystemIO"],
            path: "Sources/Verification/holdfast-bench"),
        .executableTarget(
            name: "holdfast-bench-shop", dependencies: ["HoldfastClient"],
            path: "Sources/Verification/holdfast-bench-shop"),
        // A static standard library makes the simulator a sixth faster. It has only one thread, so
        // it also counts references without atomic instructions.
        .executableTarget(
            name: "holdfast-sim", dependencies: ["Simulation", "SeatStore", "SystemIO"],
            path: "Sources/Verification/holdfast-sim",
            linkerSettings: [.unsafeFlags(["-static-stdlib"])]
                + ["retain", "release"].map {
                    .unsafeFlags([
                        "-Xlinker", "--wrap=swift_\($0)",
                        "-Xlinker", "--defsym=__wrap_swift_\($0)=swift_nonatomic_\($0)",
                    ])
                }),

        // Code that several test targets share.
        .target(
            name: "TestSupport", dependencies: ["HTTPConnections"],
            path: "Tests/Support/TestSupport"),
        .target(
            name: "RaftClusters", dependencies: ["SimulatedDisks"],
            path: "Tests/Support/RaftClusters"),
        .target(
            name: "RandomSales", dependencies: ["SaleChecks"], path: "Tests/Support/RandomSales"),
        .target(
            name: "StripeDescription", dependencies: ["ProviderStandIns", "SystemIO"],
            path: "Tests/Support/StripeDescription"),
        .target(name: "CAllocations", path: "Tests/Support/CAllocations"),
        .target(
            name: "Fuzzing", dependencies: ["NodeRuntime", "Simulation"],
            path: "Tests/Support/Fuzzing", exclude: ["Program"]),

        // The tests of each layer.
        .testTarget(
            name: "PrimitivesTests", dependencies: ["Primitives"],
            path: "Tests/Core/PrimitivesTests"),
        .testTarget(
            name: "RaftTests", dependencies: ["RaftClusters"], path: "Tests/Core/RaftTests"),
        .testTarget(
            name: "InventoryTests", dependencies: ["RandomSales"], path: "Tests/Core/InventoryTests"
        ),
        .testTarget(
            name: "WireTests", dependencies: ["Wire"], path: "Tests/Core/WireTests",
            exclude: ["Golden", "RecordedLogs"]),
        .testTarget(
            name: "HTTPProtocolTests", dependencies: ["HTTPProtocol"],
            path: "Tests/Core/HTTPProtocolTests"),
        .testTarget(
            name: "PaymentProtocolTests", dependencies: ["PaymentProtocol"],
            path: "Tests/Core/PaymentProtocolTests"),
        .testTarget(
            name: "NodeCoreTests", dependencies: ["Simulation", "CAllocations"],
            path: "Tests/Core/NodeCoreTests"),
        .testTarget(
            name: "SeatingPlansTests", dependencies: ["API"], path: "Tests/Core/SeatingPlansTests"),
        .testTarget(name: "APITests", dependencies: ["API"], path: "Tests/Core/APITests"),
        .testTarget(
            name: "WriteAheadLogTests", dependencies: ["WriteAheadLog", "SimulatedDisks"],
            path: "Tests/Storage/WriteAheadLogTests"),
        .testTarget(
            name: "SeatStoreTests", dependencies: ["SeatStore", "RandomSales", "TestSupport"],
            path: "Tests/Storage/SeatStoreTests", exclude: ["Golden"]),
        .testTarget(
            name: "SystemIOTests", dependencies: ["SystemIO"], path: "Tests/Server/SystemIOTests"),
        .testTarget(
            name: "TelemetryTests", dependencies: ["Telemetry"], path: "Tests/Server/TelemetryTests"
        ),
        .testTarget(
            name: "HTTPConnectionsTests", dependencies: ["TestSupport"],
            path: "Tests/Server/HTTPConnectionsTests"),
        .testTarget(
            name: "ConfigurationTests", dependencies: ["NodeDirectory", "TestSupport"],
            path: "Tests/Server/ConfigurationTests"),
        .testTarget(
            name: "NodeDirectoryTests",
            dependencies: ["NodeDirectory", "SimulatedDisks", "TestSupport"],
            path: "Tests/Server/NodeDirectoryTests"),
        .testTarget(
            name: "NodeRuntimeTests", dependencies: ["NodeRuntime", "TestSupport"],
            path: "Tests/Server/NodeRuntimeTests"),
        .testTarget(
            name: "PeerTransportTests", dependencies: ["NodeRuntime", "TestSupport"],
            path: "Tests/Server/PeerTransportTests"),
        .testTarget(
            name: "PaymentClientTests",
            dependencies: ["NodeRuntime", "PaymentPrograms", "TestSupport"],
            path: "Tests/Server/PaymentClientTests"),
        .testTarget(
            name: "HoldfastTests", dependencies: ["holdfast"],
            path: "Tests/Server/HoldfastTests"),
        .testTarget(
            name: "OrganizerTests", dependencies: ["Organizer", "API", "TestSupport"],
            path: "Tests/Tools/OrganizerTests"),
        .testTarget(
            name: "DaemonsTests", dependencies: ["Daemons", "TestSupport"],
            path: "Tests/Tools/DaemonsTests"),
        .testTarget(
            name: "SitesTests", dependencies: ["Sites", "TestSupport"],
            path: "Tests/Tools/SitesTests"),
        .testTarget(
            name: "InspectionTests", dependencies: ["Inspection", "RandomSales"],
            path: "Tests/Tools/InspectionTests"),
        .testTarget(
            name: "RepairTests",
            dependencies: ["Organizer", "NodeDirectory", "Simulation"],
            path: "Tests/Tools/RepairTests"),
        .testTarget(
            name: "PaymentProvidersTests", dependencies: ["StripeDescription"],
            path: "Tests/Payments/PaymentProvidersTests"),
        .testTarget(
            name: "PaymentProgramsTests",
            dependencies: ["PaymentPrograms", "Inventory", "SimulatedDisks", "TestSupport"],
            path: "Tests/Payments/PaymentProgramsTests"),
        .testTarget(
            name: "PaymentGatewayTests",
            dependencies: ["PaymentGateway", "holdfast-stand-in", "TestSupport"],
            path: "Tests/Payments/PaymentGatewayTests"),
        .testTarget(
            name: "HoldfastPaymentsTests", dependencies: ["holdfast-payments", "TestSupport"],
            path: "Tests/Payments/HoldfastPaymentsTests"),
        .testTarget(
            name: "HoldfastClientTests", dependencies: ["HoldfastClient"],
            path: "Tests/Clients/HoldfastClientTests"),
        .testTarget(
            name: "SaleChecksTests", dependencies: ["RandomSales", "SystemIO"],
            path: "Tests/Verification/SaleChecksTests"),
        .testTarget(
            name: "SimulationTests", dependencies: ["Simulation", "TestSupport"],
            path: "Tests/Verification/SimulationTests"),
        .testTarget(
            name: "ProviderStandInsTests", dependencies: ["StripeDescription"],
            path: "Tests/Verification/ProviderStandInsTests",
            exclude: ["stripe.json", "additions.json"]),
        .testTarget(
            name: "HoldfastStandInTests", dependencies: ["holdfast-stand-in", "TestSupport"],
            path: "Tests/Verification/HoldfastStandInTests"),
        .testTarget(
            name: "HoldfastBenchTests", dependencies: ["holdfast-bench", "TestSupport"],
            path: "Tests/Verification/HoldfastBenchTests"),

        // Tests that span layers.
        .testTarget(
            name: "GoldenTests", dependencies: ["RaftClusters", "Simulation"],
            path: "Tests/Core/GoldenTests",
            exclude: ["Scripts"]),
        .testTarget(
            name: "WholeLifeTests", dependencies: ["Inspection", "SaleChecks", "TestSupport"],
            path: "Tests/AcrossLayers/WholeLifeTests"),
        .testTarget(
            name: "CrashTests",
            dependencies: [
                "Inspection", "Simulation", "ProviderStandIns", "TestSupport", "RandomSales",
            ], path: "Tests/AcrossLayers/CrashTests"),
        .testTarget(
            name: "FuzzingTests", dependencies: ["Fuzzing"], path: "Tests/AcrossLayers/FuzzingTests"
        ),
        .testTarget(
            name: "CallCostsTests", dependencies: ["Fuzzing", "CAllocations"],
            path: "Tests/AcrossLayers/CallCostsTests"),
        .testTarget(
            name: "MailTests", dependencies: ["Daemons", "Fuzzing", "TestSupport"],
            path: "Tests/Tools/MailTests"),
        .testTarget(
            name: "IntegrationTests", dependencies: ["NodeDirectory"],
            path: "Tests/AcrossLayers/IntegrationTests", exclude: ["Releases"]),
        .testTarget(name: "TidyTests", path: "Tests/AcrossLayers/TidyTests"),
    ]
)

// MARK: Settings for all targets, and for the scripts' builds

// `scripts/test` names the test targets that it needs, because SwiftPM would build all of them.
let layers = (Context.environment["HOLDFAST_LAYER"] ?? "").split(separator: " ")
if !layers.isEmpty {
    package.targets.removeAll { $0.isTest && !layers.contains($0.name.dropLast("Tests".count)) }
}

// Only `scripts/fuzz` builds this program. The variable is the path of libFuzzer.
let fuzzerLibrary = Context.environment["HOLDFAST_FUZZER_LIBRARY"]
if let fuzzerLibrary {
    let flags = [
        "-sanitize=address", "-Xlinker", "--whole-archive", "-Xlinker", fuzzerLibrary, "-Xlinker",
        "--no-whole-archive", "-lstdc++",
    ]
    package.targets.append(
        .executableTarget(
            name: "holdfast-fuzz", dependencies: ["Fuzzing"], path: "Tests/Support/Fuzzing/Program",
            linkerSettings: [.unsafeFlags(flags)]))
}

let cTargets = ["CSHA256", "CSQLite", "CLinux", "CBuildCommit", "CPages", "CAllocations"]
for target in package.targets where !cTargets.contains(target.name) {
    var settings: [SwiftSetting] = [
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .treatAllWarnings(as: .error),
    ]
    if fuzzerLibrary != nil { settings.append(.unsafeFlags(["-sanitize=fuzzer,address"])) }
    if !isOptimised(target) { settings.append(.unsafeFlags(["-Onone"])) }
    target.swiftSettings = settings
    target.dependencies = allDependencies(of: target, in: package).map { .target(name: $0) }
}

/// Whether a release build optimises the target. The scripts set `HOLDFAST_QUICK` to save time.
func isOptimised(_ target: Target) -> Bool {
    // Most test code runs only once.
    guard !target.isTest else { return false }
    switch Context.environment["HOLDFAST_QUICK"] {
    case nil:
        return true
    case "commands":
        // CI optimises everything that runs as a service, but not what mostly waits for one.
        return ![
            "holdfast", "CommandSupport", "Organizer", "Sites", "HoldfastClient", "holdfast-bench",
        ]
        .contains(target.name)
    default:
        // Only these targets' tests gain more time than the optimiser takes.
        return ["Primitives", "Raft"].contains(target.name)
    }
}

/// The names of the target's direct and indirect dependencies.
///
/// SwiftPM rebuilds a target only when a direct dependency changes. But its code also depends on
/// the layout of types that it imports indirectly, and would crash after a change to one of them.
func allDependencies(of target: Target, in package: Package) -> [String] {
    var found = Set<String>()
    var pending = target.dependencies
    while let dependency = pending.popLast() {
        switch dependency {
        case .byNameItem(let name, _), .targetItem(let name, _):
            guard found.insert(name).inserted else { continue }
            pending += package.targets.first { $0.name == name }?.dependencies ?? []
        default:
            continue
        }
    }
    return found.sorted()
}
