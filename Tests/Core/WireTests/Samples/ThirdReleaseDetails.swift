import Inventory
import Primitives

// Annotations, fares, fees, moves and time zones, which came with `15d7e71`.

extension CommandSamples {
    private static let person = Annotations(
        reference: "17", metadata: [MetadataEntry(key: "k", value: "é")],
        holder: TicketHolder(name: "N", email: "n@example.com"))
    private static let fares = [
        FareChoice(seat: SeatIndex(3), type: "child"), FareChoice(seat: SeatIndex(300), amount: 7),
    ]
    private static let otherOrder = OrderID(group: .first, shard: ShardID(2), bits: 5)

    private static func sample(_ name: String, _ command: ShardCommand) -> [Sample] {
        [Sample(name: "15d7e71 \(name)", command: .shard(shard, command))]
    }

    private static func sample(_ name: String, system command: SystemCommand) -> [Sample] {
        [Sample(name: "15d7e71 \(name)", command: .system(command))]
    }

    private static func step(_ name: String, _ action: MoveStep.Action) -> [Sample] {
        let hold = HoldID(group: .first, shard: ShardID(2), bits: 6)
        return sample("moveStep \(name)", .moveStep(MoveStep(order: id(9), hold: hold, action)))
    }

    static var details: [[Sample]] {
        var hold = Release.hold
        hold.options = HoldOptions()
        hold.options?.fares = fares
        hold.annotations = person
        hold.options?.inherited = Annotations(reference: "16")
        hold.options?.move = MoveSource(
            order: otherOrder, seats: [SeatIndex(1)], names: ["A-2"], worth: 900, holder: "u")
        var change = AmendHold(hold: id(7), extendSeconds: nil, releaseSeats: [], key: nil)
        change.fares = fares
        change.annotations = Annotations(reference: "", metadata: [])
        var payment = BeginPayment(
            hold: id(7), key: "k", token: "t", provider: "p", payment: id(8), order: id(9),
            deadline: .seconds(1))
        payment.annotations = person
        var booking = BookPaid(
            hold: id(7), key: "k", payment: id(8), order: id(9), method: "m", reference: "r",
            amount: 5, currency: "EUR")
        booking.annotations = person
        let venue = VenueID(group: .first, shard: .system, bits: 2)
        var publication = PublishVenue(
            venue: venue, owner: "o", name: "n", partCount: 1, layoutHash: 3, bodyHash: 4)
        publication.timeZone = "Europe/Berlin"
        return [
            sample("hold with details", .hold(hold)),
            sample("amendHold with details", .amendHold(change)),
            sample("beginPayment annotated", .beginPayment(payment)),
            sample("bookPaid annotated", .bookPaid(booking)),
            sample(
                "giveOrder annotated",
                .giveOrder(GiveOrder(order: id(9), user: nil, annotations: person))),
            sample("erasePersonalData", .erasePersonalData(ErasePersonalData(user: "u"))),
            sample(
                "cancelOrder for less",
                .cancelOrder(CancelOrder(order: id(9), refund: id(10), amount: 0))),
            sample(
                "cancelSeats for less",
                .cancelSeats(CancelSeats(order: id(9), seats: seats, refund: id(10), amount: 15))),
            step("pledge", .pledge(seats: seats, holder: 11, taker: 12)),
            step("release", .release), step("finish", .finish(successor: otherOrder, credit: 900)),
            step("refund", .refund(number: 4, amount: 300)),
            sample("publishVenue with a time zone", system: .publishVenue(publication)),
            sample(
                "amendVenue", system: .amendVenue(AmendVenue(venue: venue, name: "m", timeZone: ""))
            ),
        ]
    }
}
