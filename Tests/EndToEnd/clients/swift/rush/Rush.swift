import Foundation
import HoldfastClient

/// Reports many payments at once: `rush COUNT URL…`.
@main
struct Rush {
    static func main() async throws {
        let arguments = CommandLine.arguments
        let nodes = arguments.dropFirst(2).compactMap { URL(string: $0) }
        guard let node = nodes.first, let count = Int(arguments[1]) else { exit(2) }
        let client = HoldfastClient(node: node, others: Array(nodes.dropFirst()))
        try await withThrowingDiscardingTaskGroup { group in
            for number in 0..<count {
                group.addTask { _ = try await client.call("POST", ["payments", "pay_\(number)"]) }
            }
        }
    }
}
