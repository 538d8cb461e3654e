import Foundation

/// One of several groups didn't answer, so a list would be incomplete.
public struct GroupFailure: Error, Sendable {
    /// The number of the first group that failed.
    public let group: Int
    /// A ``Problem`` or ``NoAnswer``.
    public let cause: any Error
}

private struct Groups: Decodable {
    let groups: [UInt8]
}

extension HoldfastClient {
    /// Runs `work` for each *group*, which is one of several clusters that share an address. Skips
    /// groups that don't know the API key (401), or that this address doesn't reach (421). If a
    /// group fails, the error is thrown after the others have been asked.
    /// - Parameter work: gets nil if there is only one group.
    func inEachGroup<Value>(_ work: (Int?) async throws -> Value) async throws -> [Value] {
        let groups = try await groups()
        guard groups.count > 1 else { return [try await work(nil)] }
        var values: [Value] = []
        var refusal: Problem?
        var failure: GroupFailure?
        for group in groups {
            do {
                values.append(try await work(group))
            } catch let problem as Problem where [401, 421].contains(problem.status) {
                if refusal?.status != 401 { refusal = problem }
            } catch let problem as Problem where problem.status >= 500 {
                failure = failure ?? GroupFailure(group: group, cause: problem)
            } catch let error as NoAnswer {
                failure = failure ?? GroupFailure(group: group, cause: error)
            }
        }
        if let failure { throw failure }
        if values.isEmpty, let refusal { throw refusal }
        return values
    }

    /// The group of a venue, an event, a hold, an order or a key: the first 8 bits of its id.
    public static func group(of id: String) -> Int {
        let alphabet = Array("0123456789abcdefghjkmnpqrstvwxyz")
        let digits = id.drop { $0 != "_" }.compactMap { alphabet.firstIndex(of: $0) }
        // Each Base32 digit has 5 bits, so these are the first digit and 3 bits of the second. An
        // id of another length has no group in it.
        return digits.count == 29 ? digits[0] << 3 | digits[1] >> 2 : 0
    }

    /// The groups that exist now.
    public func groups() async throws -> [Int] {
        (try await document(Call("GET", ["groups"])) as Groups).groups.map { Int($0) }
    }
}

extension EventPage {
    /// A cursor stands for a start time and an id, so it is valid in every group. The merged page
    /// ends where the earliest of the groups' pages ends, because that group's next events are
    /// still unknown.
    init(merging pages: [EventPage]) {
        func isBefore(_ a: Event, _ b: Event) -> Bool { (a.startsAt, a.id) < (b.startsAt, b.id) }
        let end = pages.compactMap { page in
            page.next.flatMap { next in page.events.last.map { (last: $0, next: next) } }
        }.min { isBefore($0.last, $1.last) }
        events = pages.flatMap(\.events).sorted(by: isBefore).filter { event in
            guard let end else { return true }
            return !isBefore(end.last, event)
        }
        next = end?.next ?? pages.compactMap(\.next).first
    }
}
