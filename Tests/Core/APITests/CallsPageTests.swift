import Foundation
import HTTPProtocol
import Testing

@testable import API

/// `HOLDFAST_REWRITE_GOLDEN=1 scripts/test API` writes the page.
@Test func thePageOfCallsFollowsTheRoutes() throws {
    let root = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../..")
    let file = root.appending(path: "Sources/Documentation/Reference/API/Calls.md").standardized
    let page = introduction + Route.all.map(row).joined()
    if ProcessInfo.processInfo.environment["HOLDFAST_REWRITE_GOLDEN"] == "1" {
        try page.write(to: file, atomically: true, encoding: .utf8)
    }
    #expect(try String(contentsOf: file, encoding: .utf8) == page)
}

private let introduction = """
    # All calls

    <!-- Generated from the routes by Tests/Core/APITests/CallsPageTests.swift. -->

    [The API reference](README.md) explains the calls, their [roles](README.md#keys-and-roles) and
    the [error codes](Problems.md). The last column leaves out errors that most calls share,
    such as `invalid_field` and `no_leader`.

    | call | purpose | role | success | errors |
    |---|---|---|---|---|

    """

private func row(_ route: Route) -> String {
    let cells = [
        "`\(route.method.name) \(route.path)`", route.summary, role(route.access),
        route.answers.map { "\($0.status.rawValue)" }.joined(separator: ", "),
        route.refusals.map { "`\($0.rawValue)`" }.joined(separator: ", "),
    ]
    return "| \(cells.joined(separator: " | ")) |\n"
}

private func role(_ access: Access) -> String {
    switch access {
    case .open: "no key"
    case .sellerOrOperator: "seller or operator"
    case .keyedBuyer: "buyer, always with a key"
    case .organizerOrOperator: "organizer or operator"
    case .monitoring, .buyer, .seller, .organizer, .door, .operator, .admin: "\(access)"
    }
}
