// swift-tools-version: 6.2
// The manifest is the architecture: a target may import what its line names and nothing else.
// The design notes that Sources/README.md lists say why the layers are as they are.
import Foundation
import PackageDescription

/// libFuzzer's library without a `main`. Only `scripts/fuzz` sets it: then everything is compiled
/// for it, and the program that it drives is built too.
let fuzzerLibrary = Context.environment["HOLDFAST_FUZZER_LIBRARY"]

/// What `holdfast version` calls the commit: scripts that make programs for others set it.
let commit = Context.environment["HOLDFAST_COMMIT"]

let settings: [SwiftSetting] =
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .treatAllWarnings(as: .error),
    ] + (fuzzerLibrary == nil ? [] : [.unsafeFlags(["-sanitize=fuzzer,address"])])

/// - Parameter embedded: files that become constants of `PackageResources`.
func layer(
    _ name: String, _ dependencies: [String] = [], pages: [String] = [], embedded: [String] = []
) -> Target {
    .target(
        name: name, dependencies: dependencies.map { .byName(name: $0) }, exclude: pages,
        resources: embedded.map { .embedInCode($0) }, swiftSettings: settings)
}

/// The one layer in C, for its defines: those of Swift have no value.
func layer(_ name: String, defines: [String: String]) -> Target {
    .target(name: name, cSettings: defines.map { .define($0, to: "\"\($1)\"") })
}

func program(
    _ name: String, _ dependencies: [String], linkedWith flags: [String] = []
) -> Target {
    .executableTarget(
        name: name, dependencies: dependencies.map { .byName(name: $0) },
        swiftSettings: settings,
        linkerSettings: flags.isEmpty ? [] : [.unsafeFlags(flags)])
}

/// Tests are compiled without optimisation, also where what they test is optimised: most of their
/// code runs once.
func tests(_ name: String, _ dependencies: [String], data: [String] = []) -> Target {
    .testTarget(
        name: name, dependencies: dependencies.map { .byName(name: $0) }, exclude: data,
        swiftSettings: settings + [.unsafeFlags(["-Onone"], .when(configuration: .release))])
}

/// What several test targets share. No program links it, so it lies beside them.
func shared(_ name: String, _ dependencies: [String], without: [String] = []) -> Target {
    .target(
        name: name, dependencies: dependencies.map { .byName(name: $0) }, path: "Tests/\(name)",
        exclude: without, swiftSettings: settings)
}

/// The targets whose folders are in this folder of `Sources`.
func folder(_ name: String, _ targets: [Target]) -> [Target] {
    for target in targets where target.path == nil {
        target.path = "Sources/\(name)/\(target.name)"
    }
    return targets
}

/// The standard library only: no clock, thread, file, socket, lock or randomness.
let core = folder(
    "Core",
    [
        layer("Primitives"),
        layer("Raft", ["Primitives"], pages: ["README.md"]),
        layer("Inventory", ["Primitives"], pages: ["README.md"]),
        layer("Wire", ["Primitives", "Raft", "Inventory"]),
        layer("HTTPProtocol", ["Primitives"]),
        layer("PaymentProtocol", ["Primitives", "HTTPProtocol"], pages: ["README.md"]),
        layer(
            "NodeCore", ["Primitives", "Raft", "Inventory", "Wire", "PaymentProtocol"],
            pages: ["README.md"]),
        layer(
            "API",
            ["Primitives", "Raft", "Inventory", "NodeCore", "HTTPProtocol", "PaymentProtocol"],
            pages: ["README.md", "CALLS.md", "GUIDE.md", "SeatingPlans/README.md"]),
    ])

/// Storage logic: blocking calls, no threads that outlive one.
let storage = folder(
    "Storage",
    [
        .systemLibrary(name: "CSQLite", providers: [.apt(["libsqlite3-dev"])]),
        layer("Storage", ["Primitives", "Raft", "Wire", "Inventory", "HTTPProtocol", "CSQLite"]),
    ])

/// A node, from its configuration file and its directory to the running process.
let server = folder(
    "Server",
    [
        // Header-only: Glibc's Swift module lacks epoll, eventfd, signalfd and accept4.
        .systemLibrary(name: "CLinux"),
        layer("CBuildCommit", defines: commit.map { ["HOLDFAST_COMMIT": $0] } ?? [:]),
        layer(
            "CPages",
            pages: [
                "pages", "pictures", "README.md", "OPERATOR.md", "ORGANIZER.md",
                "DOOR.md", "EDITOR.md",
            ]),
        layer("SystemIO", ["Primitives", "CLinux"]),
        layer("Telemetry", ["Primitives", "HTTPProtocol", "CBuildCommit"]),
        layer("HTTPConnections", ["Primitives", "HTTPProtocol", "SystemIO"]),
        layer(
            "NodeDirectory",
            [
                "Primitives", "Raft", "Inventory", "Wire", "HTTPProtocol", "NodeCore", "API",
                "Storage", "SystemIO", "Telemetry", "HTTPConnections",
            ], pages: ["README.md"]),
        layer(
            "NodeRuntime",
            [
                "Primitives", "Raft", "Wire", "SystemIO", "Inventory", "NodeCore",
                "PaymentProtocol", "HTTPProtocol", "HTTPConnections", "API", "Storage", "Telemetry",
                "NodeDirectory", "CPages",
            ]),
        program(
            "holdfast",
            [
                "NodeRuntime", "NodeDirectory", "PaymentPrograms", "API", "HTTPConnections",
                "HTTPProtocol", "SystemIO", "Telemetry", "Primitives",
            ]),
    ])

/// The program between the nodes and the providers of payments.
let payments = folder(
    "Payments",
    [
        layer("PaymentProviders", ["Primitives", "HTTPProtocol", "PaymentProtocol"]),
        // An outside world of its own: nodes know the protocol, not this.
        layer(
            "PaymentPrograms",
            [
                "Primitives", "PaymentProtocol", "HTTPProtocol", "HTTPConnections", "SystemIO",
                "Telemetry",
            ]),
        // The real ones: the only layer that knows TLS.
        layer(
            "PaymentGateway",
            [
                "Primitives", "PaymentProtocol", "PaymentProviders", "PaymentPrograms",
                "HTTPProtocol", "HTTPConnections", "SystemIO", "Telemetry",
            ]),
        program(
            "holdfast-payments",
            [
                "PaymentPrograms", "PaymentGateway", "PaymentProviders", "HTTPProtocol", "SystemIO",
                "Telemetry", "Primitives",
            ]),
    ])

/// Libraries for other programs.
let clients = folder(
    "Clients",
    [
        // What other packages may use. It needs nothing of the others, so they build little.
        layer("HoldfastClient")
    ])

/// What tests, measures and judges: nothing of it runs in production.
let verification = folder(
    "Verification",
    [
        layer(
            "ProviderStandIns", ["Primitives", "HTTPProtocol", "PaymentProviders"],
            pages: ["README.md"],
            embedded: [
                "Pages/bank.html", "Pages/checkout-window.html", "Pages/checkout.js",
                "Pages/payment-element.html", "Pages/stripe.js",
            ]),
        program(
            "holdfast-stand-in",
            [
                "Primitives", "PaymentProviders", "ProviderStandIns", "PaymentPrograms",
                "HTTPProtocol", "HTTPConnections", "SystemIO", "Telemetry",
            ]),
        layer("SaleChecks", ["Primitives", "Inventory", "HTTPProtocol"]),
        layer(
            "Simulation",
            [
                "Primitives", "Raft", "Inventory", "Wire", "PaymentProtocol", "NodeCore", "Storage",
                "SaleChecks",
            ]),
        // With the standard library in it the same seeds take a sixth less time.
        program(
            "holdfast-sim",
            [
                "Simulation", "SaleChecks", "NodeCore", "Inventory", "Primitives", "Storage",
                "SystemIO",
            ], linkedWith: ["-static-stdlib"]),
        // A client of the HTTP contract: it knows nothing of the sale's code.
        program("holdfast-bench", ["Primitives", "HTTPProtocol", "SystemIO"]),
    ])

let forTests = [
    shared("RaftClusters", ["Primitives", "Raft", "Simulation"]),
    shared("RandomSales", ["Primitives", "Inventory", "SaleChecks"]),
    shared("TestSupport", ["Primitives", "HTTPProtocol", "HTTPConnections", "SystemIO"]),
    shared(
        "StripeDescription",
        ["Primitives", "HTTPProtocol", "PaymentProviders", "ProviderStandIns", "SystemIO"]),
    shared(
        "Fuzzing",
        [
            "Primitives", "Raft", "Inventory", "Wire", "HTTPProtocol", "PaymentProtocol",
            "NodeCore", "API", "Storage", "NodeDirectory",
            "NodeRuntime", "Simulation", "SystemIO", "Telemetry", "HTTPConnections",
        ], without: ["Program"]),
]

/// The program that libFuzzer drives.
let fuzzers = fuzzerLibrary.map { library in
    folder(
        "Verification",
        [
            Target.executableTarget(
                name: "holdfast-fuzz", dependencies: ["Fuzzing", "SystemIO", "Primitives"],
                path: "Tests/Fuzzing/Program", swiftSettings: settings,
                linkerSettings: [
                    .unsafeFlags([
                        "-sanitize=address", "-Xlinker", "--whole-archive", "-Xlinker", library,
                        "-Xlinker", "--no-whole-archive", "-lstdc++",
                    ])
                ])
        ])
}

let suites = [
    tests("PrimitivesTests", ["Primitives"]),
    tests("RaftTests", ["Raft", "Primitives", "RaftClusters", "Simulation"]),
    tests("InventoryTests", ["Inventory", "SaleChecks", "RandomSales", "Primitives"]),
    tests("WireTests", ["Wire", "Raft", "Inventory", "Primitives"], data: ["Golden"]),
    tests("HTTPProtocolTests", ["HTTPProtocol", "Primitives"]),
    tests("PaymentProtocolTests", ["PaymentProtocol", "HTTPProtocol", "Primitives"]),
    tests(
        "PaymentProvidersTests",
        [
            "PaymentProviders", "ProviderStandIns", "StripeDescription", "PaymentProtocol",
            "HTTPProtocol", "Primitives",
        ]),
    tests(
        "ProviderStandInsTests",
        [
            "ProviderStandIns", "StripeDescription", "PaymentProviders", "HTTPProtocol",
            "Primitives",
        ], data: ["stripe.json", "additions.json"]),
    tests(
        "NodeCoreTests",
        ["NodeCore", "PaymentProtocol", "Raft", "Inventory", "Wire", "Primitives", "Simulation"]),
    tests(
        "SimulationTests",
        ["Simulation", "SaleChecks", "NodeCore", "Raft", "Primitives", "Storage"]),
    tests(
        "APITests",
        ["API", "NodeCore", "PaymentProtocol", "Inventory", "Raft", "HTTPProtocol", "Primitives"]),
    tests("SeatingPlansTests", ["API", "HTTPProtocol", "Primitives"]),
    tests("WriteAheadLogTests", ["Storage", "Raft", "Wire", "Primitives", "Simulation"]),
    tests(
        "SeatStoreTests",
        ["Storage", "SaleChecks", "RandomSales", "Inventory", "Primitives", "CSQLite"],
        data: ["Golden"]),
    tests(
        "InspectionTests",
        ["NodeDirectory", "Inventory", "Wire", "Raft", "HTTPProtocol", "Primitives"]),
    tests(
        "ConfigurationTests",
        [
            "NodeDirectory", "API", "NodeCore", "Raft", "Inventory", "HTTPConnections", "SystemIO",
            "Telemetry", "Primitives",
        ]),
    tests(
        "NodeDirectoryTests",
        [
            "NodeDirectory", "API", "Raft", "Wire", "SystemIO", "Telemetry", "Simulation",
            "Primitives",
        ]),
    tests("SystemIOTests", ["SystemIO", "Primitives"]),
    tests("TelemetryTests", ["Telemetry", "HTTPProtocol", "Primitives"]),
    tests("PeerTransportTests", ["NodeRuntime", "Wire", "Raft", "SystemIO", "Primitives"]),
    tests(
        "HTTPConnectionsTests", ["HTTPConnections", "HTTPProtocol", "SystemIO", "Primitives"]),
    tests(
        "PaymentProgramsTests",
        [
            "PaymentPrograms", "PaymentProtocol", "Inventory", "HTTPConnections", "HTTPProtocol",
            "SystemIO", "Telemetry", "Primitives", "Simulation", "TestSupport",
        ]),
    tests(
        "PaymentGatewayTests",
        [
            "PaymentGateway", "PaymentProviders", "ProviderStandIns", "holdfast-stand-in",
            "PaymentPrograms", "PaymentProtocol", "HTTPConnections", "HTTPProtocol", "SystemIO",
            "Telemetry", "Primitives", "TestSupport",
        ]),
    tests(
        "PaymentClientTests",
        [
            "NodeRuntime", "PaymentProtocol", "NodeCore", "Inventory", "HTTPConnections",
            "HTTPProtocol", "SystemIO", "Primitives", "PaymentPrograms", "TestSupport",
        ]),
    tests(
        "HoldfastStandInTests",
        [
            "holdfast-stand-in", "ProviderStandIns", "PaymentPrograms", "HTTPConnections",
            "HTTPProtocol", "SystemIO", "Primitives", "TestSupport",
        ]),
    tests(
        "NodeRuntimeTests",
        [
            "NodeRuntime", "NodeDirectory", "Storage", "API", "NodeCore", "Inventory", "Raft",
            "Wire", "HTTPConnections", "HTTPProtocol", "SystemIO", "Telemetry", "Primitives",
        ]),
    tests(
        "HoldfastTests",
        [
            "holdfast", "API", "NodeDirectory", "HTTPConnections", "HTTPProtocol", "SystemIO",
            "Primitives", "TestSupport",
        ]),
    tests(
        "HoldfastPaymentsTests",
        [
            "holdfast-payments", "PaymentPrograms", "PaymentGateway", "PaymentProviders",
            "SystemIO", "TestSupport",
        ]),
    tests(
        "IntegrationTests",
        [
            "NodeDirectory", "Storage", "NodeCore", "Inventory", "Raft", "HTTPConnections",
            "HTTPProtocol", "SystemIO", "Primitives",
        ], data: ["Releases"]),
    tests("HoldfastClientTests", ["HoldfastClient"]),
    tests(
        "HoldfastBenchTests",
        ["holdfast-bench", "HTTPConnections", "HTTPProtocol", "SystemIO", "Primitives"]),
    tests(
        "SaleChecksTests", ["SaleChecks", "RandomSales", "Inventory", "Primitives", "SystemIO"]),
    tests(
        "GoldenTests",
        [
            "RaftClusters", "Simulation", "SaleChecks", "NodeCore", "Raft", "Inventory",
            "Primitives",
        ],
        data: ["README.md", "Scripts"]),
    tests(
        "FuzzingTests", ["Fuzzing", "Storage", "Raft", "Wire", "Primitives", "Simulation"]),
    tests(
        "CallCostsTests",
        [
            "Primitives", "Inventory", "HTTPProtocol", "NodeCore", "API", "SystemIO", "Fuzzing",
        ]),
    tests(
        "CrashTests",
        [
            "NodeDirectory", "Storage", "NodeCore", "Inventory", "Raft", "Wire", "SystemIO",
            "Telemetry", "Simulation", "Primitives", "CSQLite",
        ]),
    tests(
        "WholeLifeTests", ["NodeDirectory", "Storage", "SaleChecks", "Inventory", "Primitives"]),
    tests("TidyTests", []),
]

let everything =
    core + storage + server + payments + clients + verification + forTests
    + (fuzzers ?? []) + suites

/// What the sale can do besides selling seats. A feature adds files to some layers and their tests:
/// `Sources/Features/WaitingRoom/Inventory` and `Sources/Core/Inventory` are one target.
let features = """
    Allotments: API Inventory NodeCore NodeDirectory SaleChecks Simulation Storage holdfast APITests
        HoldfastTests IntegrationTests InventoryTests NodeCoreTests SeatStoreTests WholeLifeTests
        WireTests;
    Annotations: API Inventory NodeCore IntegrationTests InventoryTests;
    Archiving: Inventory NodeCore Storage IntegrationTests InventoryTests NodeCoreTests
        SeatStoreTests;
    Certificates: API Inventory NodeCore holdfast CallCostsTests HoldfastTests IntegrationTests
        InventoryTests WholeLifeTests WireTests;
    ChosenSeats: API Inventory InventoryTests;
    Disputes: Inventory InventoryTests;
    Door: API Inventory NodeCore SaleChecks Simulation Storage CallCostsTests IntegrationTests
        InventoryTests WholeLifeTests WireTests;
    Drawings: API Inventory NodeCore Storage CallCostsTests IntegrationTests InventoryTests
        WholeLifeTests WireTests;
    Draws: API Inventory NodeCore NodeRuntime SaleChecks holdfast;
    EventChanges: API Inventory Simulation Storage holdfast APITests IntegrationTests InventoryTests
        SeatStoreTests;
    EventLog: API Inventory NodeCore Storage IntegrationTests InventoryTests SeatStoreTests
        WholeLifeTests WireTests;
    Exchanges: API Inventory NodeCore IntegrationTests InventoryTests NodeCoreTests;
    Feed: API Inventory NodeCore SaleChecks InventoryTests;
    Keys: API Inventory NodeCore NodeRuntime Storage IntegrationTests InventoryTests SeatStoreTests
        WholeLifeTests WireTests;
    OrderSearch: Inventory IntegrationTests;
    Organizations: API Inventory NodeCore IntegrationTests;
    Presales: IntegrationTests InventoryTests;
    SeatHistory: API Inventory NodeCore InventoryTests;
    SellerPayments: API Inventory NodeCore APITests IntegrationTests InventoryTests NodeCoreTests;
    SellerRights: Inventory NodeCore IntegrationTests;
    TicketTypes: API Inventory NodeCore IntegrationTests InventoryTests;
    VenueChanges: API Inventory NodeCore Storage IntegrationTests;
    WaitingRoom: API Inventory NodeCore NodeDirectory NodeRuntime SaleChecks Simulation Storage
        holdfast holdfast-bench APITests CallCostsTests Fuzzing HoldfastBenchTests HoldfastTests
        InspectionTests IntegrationTests InventoryTests NodeCoreTests SeatStoreTests WholeLifeTests
        WireTests;
    Webhooks: PaymentGateway holdfast HoldfastTests;
    Wishes: API Inventory NodeCore NodeDirectory NodeRuntime SaleChecks Simulation Storage holdfast
        APITests CallCostsTests HoldfastTests IntegrationTests InventoryTests WholeLifeTests
        WireTests;
    """.split(separator: ";").map { $0.split { $0.isWhitespace || $0 == ":" } }

/// What is below the folder, but not among the files or folders of `own`. SwiftPM warns about each
/// file that a target neither has nor excludes.
func strangers(to own: [String], in root: String, _ folder: String = "") -> [String] {
    let path = "\(Context.packageDirectory)/\(root)/\(folder)"
    let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
    return names.sorted().map { folder + $0 }.filter { !own.contains($0) }.flatMap { name in
        own.contains { $0.hasPrefix("\(name)/") }
            ? strangers(to: own, in: root, "\(name)/") : [name]
    }
}

for target in everything {
    let parts = features.filter { $0.dropFirst().contains(target.name[...]) }
    guard !parts.isEmpty else { continue }
    let root = target.path?.hasPrefix("Sources/") == true ? "Sources" : "Tests"
    let place = target.path.map { String($0.dropFirst("\(root)/".count)) } ?? target.name
    let own = [place] + parts.map { "Features/\($0[0])/\(target.name)" }
    target.path = root
    target.sources = own
    target.exclude = target.exclude.map { "\(place)/\($0)" } + strangers(to: own, in: root)
}

/// The target and all that it needs.
func closure(of name: String, in targets: [Target]) -> Set<String> {
    var names: Set = [name]
    for target in targets where target.name == name {
        for case .byNameItem(let needed, _) in target.dependencies {
            names.formUnion(closure(of: needed, in: targets))
        }
    }
    return names
}

/// `scripts/test LAYER` sets it: then the package is that layer with its tests, and nothing else is
/// built for them.
let layerUnderTest = Context.environment["HOLDFAST_LAYER"]

/// Programs that a layer's tests start.
let programsUnderTest = [
    "Simulation": ["holdfast-sim"], "HoldfastStandIn": ["holdfast-stand-in"],
    "Integration": ["holdfast", "holdfast-payments", "holdfast-stand-in"],
]

let package = Package(
    name: "holdfast",
    products: ["HoldfastClient"].filter { layerUnderTest == nil || layerUnderTest == $0 }.map {
        .library(name: $0, targets: [$0])
    },
    targets: layerUnderTest.map { layer in
        let roots = ["\(layer)Tests"] + (programsUnderTest[layer] ?? [])
        let names = Set(roots.flatMap { closure(of: $0, in: everything) })
        return everything.filter { names.contains($0.name) }
    } ?? everything
)
