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
    /// The result of each group that the address leads to, and that knows the key. A group's
    /// failure is thrown after the others have been asked.
    /// - Parameter work: gets nil if there is only one group.
    func inEachGroup<Value>(_ work: (Int?) async throws -> Value) async throws -> [Value] {
        let groups = try await groups()
        guard groups.count > 1 else { return [try await work(nil)] }
        var (values, refusal, failure): ([Value], Problem?, GroupFailure?) = ([], nil, nil)
        for group in groups {
            do {
                values.append(try await work(group))
            } catch let problem as Problem where [401, 421].contains(problem.status) {
                if refusal?.status != 401 { refusal = problem }
            } catch let error where error is NoAnswer || (error as? Problem)?.status ?? 0 >= 500 {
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
        return digits.count == 29 ? digits[0] << 3 | digits[1] >> 2 : 0
    }

    /// The groups that exist now.
    public func groups() async throws -> [Int] {
        do {
            return (try await document(Call("GET", ["groups"])) as Groups).groups.map { Int($0) }
        } catch let problem as Problem where problem.status == 404 {
            // A release without groups.
            return [0]
        }
    }
}

extension EventPage {
    /// A cursor stands for a start time and an id, so it is valid in every group. The merged page
    /// ends where the first of the groups' pages ends.
    init(merging pages: [EventPage]) {
        func isBefore(_ a: Event, _ b: Event) -> Bool { (a.startsAt, a.id) < (b.startsAt, b.id) }
        let end = pages.compactMap { page in
            page.next.flatMap { next in page.events.last.map { (last: $0, next: next) } }
        }.min { isBefore($0.last, $1.last) }
        events = pages.flatMap(\.events).sorted(by: isBefore).filter { event in
            end.map { !isBefore($0.last, event) } ?? true
        }
        next = end?.next ?? pages.compactMap(\.next).first
    }
}
