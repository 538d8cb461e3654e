import CommandSupport
import HTTPProtocol
import Inventory

// The calls that a repair and an import share.

extension OrganizerClient {
    /// Less than one entry of the log takes, whatever ids the nodes add.
    private static let batchBytesMax = 128 * 1_024

    /// Splits a list into the largest parts that `book` accepts at once.
    static func batches<Element>(of all: [Element], orders: (Element) -> [JSONValue]) -> [[Element]]
    {
        var batches: [[Element]] = []
        var (count, bytes) = (Int.max / 2, 0)
        for element in all {
            let own = orders(element)
            let size = own.reduce(0) { $0 + $1.bytes.count }
            if count + own.count > BookOrders.ordersMax || bytes + size > batchBytesMax {
                batches.append([])
                (count, bytes) = (0, 0)
            }
            batches[batches.count - 1].append(element)
            (count, bytes) = (count + own.count, bytes + size)
        }
        return batches
    }

    /// Books the orders as they were, all or none.
    /// - Parameter key: needed for orders without ids.
    func book(_ orders: [JSONValue], at event: String, key: String? = nil) throws(CommandError)
        -> [JSONValue]
    {
        var headers: [(name: StaticString, value: String)] = []
        if let key { headers.append(("Idempotency-Key", key)) }
        return try sendWrite(
            .post, path("/events", event, "/orders"),
            JSONValue.fields(["orders": .array(orders)]).bytes,
            headers: headers
        ).document?.list("data") ?? []
    }

    /// Takes seats off sale until `book` books them. The organizer's own blocks stay as they are.
    /// - Parameter includingTaken: whether held and sold seats are blocked when they come back.
    ///   Otherwise they are refused.
    func keepUntilBooked(_ seats: [String], at event: String, includingTaken: Bool)
        throws(CommandError)
    {
        try setBlocks(
            seats, at: event,
            [
                "blocked": .boolean(true), "until_booked": .boolean(true),
                "include_taken": includingTaken ? .boolean(true) : nil,
            ])
    }

    /// Lifts only the blocks of `keepUntilBooked`.
    func stopKeeping(_ seats: [String], at event: String) throws(CommandError) {
        try setBlocks(
            seats, at: event, ["blocked": .boolean(false), "until_booked": .boolean(true)])
    }

    /// The seats that `keepUntilBooked` still keeps.
    func awaitedSeats(at event: String) throws(CommandError) -> Set<String> {
        let list = try read(path("/events", event, "/allotments?consistency=linearizable"))
        return Set(list.document?.list("until_booked").compactMap(\.text) ?? [])
    }

    func setBlocks(_ seats: [String], at event: String, _ fields: KeyValuePairs<String, JSONValue?>)
        throws(CommandError)
    {
        for part in seats.chunks(of: SeatBlocks.seatsMax) {
            let body = JSONValue.object(
                [.init("seat_ids", .texts(part))] + JSONValue.members(fields))
            _ = try sendWrite(.post, path("/events", event, "/blocks"), body.bytes)
        }
    }

    /// Nil if the event is unknown or archived.
    func hall(of event: String) throws(CommandError) -> HallSeats? {
        try readIfKnown(path("/events", event, "/seatmap?consistency=linearizable"))
            .map(HallSeats.init)
    }
}

extension CommandError {
    /// Whether the cluster has refused just this call, so that others may still succeed.
    var isRefusal: Bool { problemCode != nil && problem != .unauthenticated && !isNodeUnavailable }
}

/// Returns the cluster's refusal, or nil after a success. Throws any other error.
func refusal(of call: () throws -> Void) throws -> CommandError? {
    do {
        try call()
        return nil
    } catch let failure as CommandError where failure.isRefusal {
        return failure
    }
}
