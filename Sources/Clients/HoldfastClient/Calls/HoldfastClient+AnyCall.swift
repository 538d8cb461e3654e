public import Foundation

private struct Page<Row: Decodable>: Decodable {
    let data: [Row]
    let hasMore: Bool?
    let next: String?

    private enum CodingKeys: String, CodingKey {
        case data
        case hasMore = "has_more"
        case next = "next_cursor"
    }
}

extension HoldfastClient {
    /// Makes any call, and returns the answer's body.
    /// - Parameters:
    ///   - path: the path's segments, unescaped.
    ///   - query: include `group` if the path has no id, and the call isn't for group 0.
    ///   - body: JSON.
    ///   - key: the `Idempotency-Key`.
    public func call(
        _ method: String, _ path: [String], query: [String: String?] = [:], body: Data? = nil,
        key: String? = nil
    ) async throws -> Data {
        try await answer(to: Call(method, path, query: query, body: body, key: key))
    }

    /// Reads all pages of a list, group by group.
    public func readAll<Row: Decodable>(_ path: [String], query: [String: String?] = [:])
        async throws -> [Row]
    {
        let call = Call("GET", path, query: query)
        let isInOneGroup = path.first == "events" && path.count > 1 || call.query["group"] != nil
        if isInOneGroup { return try await rows(call) }
        let lists: [[Row]] = try await inEachGroup { try await rows(call.to(group: $0)) }
        return Array(lists.joined())
    }

    /// Reads all pages of a list in one group.
    func rows<Row: Decodable>(_ first: Call) async throws -> [Row] {
        var call = first
        var rows = [Row]()
        while true {
            let page: Page<Row> = try await document(call)
            rows += page.data
            guard page.hasMore == true, let next = page.next else { return rows }
            call.query["cursor"] = next
        }
    }
}
