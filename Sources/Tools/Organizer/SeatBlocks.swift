import CommandSupport
import HTTPProtocol
import SystemIO

/// Takes seats off sale, puts them back, or reserves them for an allotment.
struct SeatBlocks {
    var blocked: Bool
    var allotment: String?

    /// The API's limit for one request.
    static let seatsMax = 1_000

    func send(_ arguments: ParsedArguments) throws {
        try send(Array(arguments.words.dropFirst()), arguments)
    }

    func send(_ seats: [String], _ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        var last: ClusterClient.Answer?
        for start in stride(from: 0, to: seats.count, by: Self.seatsMax) {
            let part = seats[start..<min(start + Self.seatsMax, seats.count)]
            let body = jsonBody { object in
                object.array("seat_ids") { array in for seat in part { array.element(seat) } }
                object.field("blocked", blocked)
                if let allotment { object.field("allotment", allotment) }
            }
            do throws(CommandFailure) {
                last = try client.sendWrite(
                    .post, path("/events", arguments.words[0], "/blocks"), body)
            } catch {
                guard start > 0 else { throw error }
                throw CommandFailure(
                    "\(error)\n  already done: \(seats[..<start].joined(separator: " "))")
            }
        }
        guard arguments.form == .text else {
            return writeToStandardOutput(json: last?.bytes ?? [])
        }
        let words = allotment.map { "for \($0) only" } ?? (blocked ? "off sale" : "on sale")
        writeToStandardOutput(
            "\(seats.count == 1 ? "1 seat is" : "\(seats.count) seats are") \(words)\n")
    }
}
