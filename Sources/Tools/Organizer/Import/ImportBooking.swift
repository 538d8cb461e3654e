import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Books the orders of `holdfast order import`, up to a hundred with each request.
///
/// An import of several requests first blocks its seats until they are booked, so that nobody buys
/// them if it is interrupted.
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

    func run() throws {
        if requests.count > 1 {
            try client.keepUntilBooked(requests.flatMap(\.seats), at: event, includingTaken: false)
        }
        let progress = Progress(isShown: true)
        let line = { @Sendable [total = plan.orders.count] in
            "booked \($0 as Int) of \(total) orders"
        }
        defer { if progress.count > 0 { writeToStandardError(line(progress.count) + "\n") } }
        let run = Hex.encode(SecureRandom.bytes(count: 8))
        _ = try client.inParallel(requests, threadsMax: 4) { [event] request, client in
            do {
                _ = try client.book(request.orders, at: event, key: "import-\(run)-\(request.line)")
            } catch {
                throw CommandError("the orders from line \(request.line) on: \(error)")
            }
            progress.add(request.orders.count, line)
        }
        try client.stopKeeping(plan.seatsToRelease.sorted(), at: event)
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
