// swift-tools-version: 6.2
// Depends on Holdfast as any other package would. ../test_openapi.py says where it is.
import PackageDescription

let package = Package(
    name: "buyer",
    dependencies: [
        .package(
            url: Context.environment["HOLDFAST_REPOSITORY"] ?? "",
            revision: Context.environment["HOLDFAST_REVISION"] ?? "")
    ],
    targets: [
        .executableTarget(
            name: "buyer", dependencies: [.product(name: "HoldfastClient", package: "holdfast")])
    ]
)
