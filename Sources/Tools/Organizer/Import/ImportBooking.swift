import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Books the orders of `holdfast order import`, up to a hundred with each request.
///
/// An import of several requests first blocks its seats, so that nobody buys them if it is
/// interrupted. Booking a seat ends its block. Seats that the organizer had blocked get theirs
/// again, so that they stay off sale if their order is cancelled.
struct ImportBooking {
    private struct Request: Sendable {
        let line: Int
        let orders: [JSONValue]
        let seats: [String]
    }

    private let client: OrganizerClient
    private let event: String
    private let plan: ImportPlan
    private let requests: [Request]

    init(_ plan: ImportPlan, at event: String, sendsMail: Bool, _ client: OrganizerClient) {
        (self.plan, self.event, self.client) = (plan, event, client)
        let orders = plan.orders.map { ($0, $0.facts(at: event, sendsMail: sendsMail)) }
        requests = OrganizerClient.batches(of: orders) { [$0.1] }.map { batch in
            Request(
                line: batch[0].0.line, orders: batch.map(\.1),
                seats: batch.flatMap { $0.0.tickets.map(\.seat) })
        }
    }

    /// An allotment keeps its seats while they are sold, so they need no block.
    private func blockedOutsideAllotments(_ hall: HallSeats) throws -> Set<String> {
        guard !plan.blockedSeats.isEmpty else { return [] }
        let eventPath = path("/events", event)
        let allotments = AllotmentState.all(in: try client.read(eventPath + "/allotments").document)
        return plan.blockedSeats.subtracting(
            try client.freeSeats(of: allotments, at: eventPath, hall))
    }

    func run(_ hall: HallSeats) throws {
        if requests.count > 1 {
            let free = requests.flatMap(\.seats).filter { hall.states[$0] == .available }
            try client.setBlocks(free, at: event, ["blocked": .boolean(true)])
        }
        let blocked = try blockedOutsideAllotments(hall)
        let progress = Progress(isShown: true)
        let line = { @Sendable [total = plan.orders.count] in
            "booked \($0 as Int) of \(total) orders"
        }
        defer { if progress.count > 0 { writeToStandardError(line(progress.count) + "\n") } }
        let run = Hex.encode(SecureRandom.bytes(count: 8))
        _ = try client.inParallel(requests, threadsMax: 4) {
            [event, unimported = plan.unimportedSeats] request, client in
            do {
                _ = try client.book(request.orders, at: event, key: "import-\(run)-\(request.line)")
            } catch {
                throw CommandError("the orders from line \(request.line) on: \(error)")
            }
            try client.block(request.seats.filter(blocked.contains), at: event)
            try client.unblock(request.seats.filter(unimported.contains), at: event)
            progress.add(request.orders.count, line)
        }
        try client.logEndOfBlocks(
            of: requests.flatMap(\.seats) + plan.imported.flatMap(\.seats), at: event)
        try client.setBlocks(plan.correctedSeats.sorted(), at: event, ["blocked": .boolean(false)])
    }
}

extension SoldOrder {
    fileprivate func facts(at event: String, sendsMail: Bool) -> JSONValue {
        let holder = JSONValue.members([
            "name": name.map(JSONValue.string), "email": email.map(JSONValue.string),
        ])
        let metadata = metadata + (sendsMail ? [.init(ImportMark.mailKey, .string("true"))] : [])
        let payment: JSONValue = .fields([
            "method": .string(ImportMark.method), "reference": .string(paymentReference),
            "amount": .integer(amount),
        ])
        let seats = tickets.map {
            OrderState.Fare(seat: $0.seat, amount: $0.price, ticketType: $0.type)
        }
        return .fields([
            "user_id": .string(user ?? placeholderUser(at: event)), "status": .string("confirmed"),
            "seats": .array(seats.map(\.json)), "reference": .string(reference ?? number),
            "holder": holder.isEmpty ? nil : .object(holder),
            "metadata": metadata.isEmpty ? nil : .object(metadata), "payments": .array([payment]),
        ])
    }
}

extension OrganizerClient {
    /// The seats that these allotments keep off sale.
    func freeSeats(of allotments: [AllotmentState], at eventPath: String, _ hall: HallSeats) throws
        -> Set<String>
    {
        var seats: Set<String> = []
        for terms in allotments where terms.hasFreeSeats {
            let code = terms.code.map { "&code=\(percentEncoded($0))" } ?? ""
            let name = percentEncoded(terms.name)
            let map = try read(
                "\(eventPath)/seatmap?consistency=linearizable&allotment=\(name)\(code)")
            seats.formUnion(
                HallSeats(map.document ?? .null).states
                    .filter { $1 == .available && hall.states[$0] == .blocked }.keys)
        }
        return seats
    }
}
