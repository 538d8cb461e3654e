import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

/// Recomputes a ballot's allocation of seats from its public record.
///
/// A ballot is a lottery for seats. Each buyer enters a *wish*, such as "two seats together, for at
/// most 60 EUR each". A draw ranks the wishes, and each wish in turn gets seats from those that are
/// left. This check runs the same allocation on the published hall and wishes, and compares every
/// line of the published results with its own.
struct BallotCheck {
    private let draw: DrawCheck
    private let layout: Layout
    private let entries: [[Substring]]
    /// The seats that each wish should get, by rank, up to the first result that is wrong. Nil for
    /// a wish that is marked as absent, because it had ended before its turn.
    private var due: [[SeatIndex]?] = []
    private var mismatch: String?
    private let hallDigest: String

    /// - Parameter hall: as `GET /events/{id}/wishes/hall` shows it.
    init(_ draw: DrawCheck, entries: [UInt8], results: [UInt8], hall: JSONValue?, _ layout: Layout)
    {
        func lines(_ text: [UInt8]) -> [String] {
            text.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
        }
        self.draw = draw
        self.layout = layout
        self.entries = lines(entries).map { $0.split(separator: " ") }
        let hall = HallRow(hall)
        hallDigest = Hex.encode(hall.publicDigest.bytes)
        var ballot = Ballot(hall, layout)
        let order = draw.order
        for (rank, line) in lines(results).enumerated() {
            let entryIndex = rank < draw.count ? Int(order.place(at: UInt32(rank))) : .max
            guard entryIndex < self.entries.count,
                let pick = SeatPick(entry: self.entries[entryIndex])
            else {
                mismatch = "result \(rank + 1) has no entry that can be read"
                return
            }
            let seats = line == "\(entryIndex) absent" ? nil : ballot.serve(pick) ?? []
            let wanted = WishRow.resultLine(place: UInt32(entryIndex), seats)
            guard line == wanted else {
                mismatch = "result \(rank + 1) is '\(line.prefix(80))', but should be '\(wanted)'"
                return
            }
            due.append(seats)
        }
    }

    /// Compares the hall with its digest in these answers of `GET /events/{id}/wishes`.
    func finding(ofHallIn answers: [JSONValue?]) -> DrawCheck.Finding {
        let digests = answers.compactMap { BallotStatus($0).hallDigest }
        return .init(
            "hall", "its seats and prices have the digest \(hallDigest)",
            isSound: digests.allSatisfy { $0 == hallDigest },
            fault: "its seats or prices don't match a published digest")
    }

    var finding: DrawCheck.Finding {
        if let mismatch { return .init("seats", mismatch, .wrong) }
        guard due.count == draw.count else {
            let text = "the ballot stopped after \(due.count) of \(draw.count) wishes"
            return .init("seats", "\(text), so the others' seats can't be recomputed", .unproven)
        }
        let won = due.compactMap(\.self)
        return .init(
            "seats",
            "\(won.count { !$0.isEmpty }) wishes got \(won.joined().count) seats, as recomputed; "
                + "\(due.count - won.count) are said to have been over before their turn")
    }

    /// Checks that one buyer's wish is in the list, has the right number, and got the right seats.
    /// - Parameter shown: the wish as its owner sees it.
    func finding(ofWish shown: JSONValue?) -> DrawCheck.Finding {
        func wrong(_ text: String) -> DrawCheck.Finding { .init("wish", text, .wrong) }
        let wish = WishOverview(shown)
        guard let id = wish.id.flatMap({ WishID($0) }) else {
            return wrong("the cluster doesn't know it")
        }
        // A wish's id ends with its position in the order of arrival. A wish from before the draw
        // must be on that line of the list, and a later wish must not be listed.
        let arrival = UInt32(truncatingIfNeeded: id.bits)
        guard draw.entryIndex == (arrival < draw.count ? arrival : nil) else {
            return wrong("it was issued as entry \(Int(arrival) + 1), but the list disagrees")
        }
        guard let number = draw.number.map({ Int($0) }) else {
            return .init("wish", "it was made after the lobby closed, and follows the lot")
        }
        guard wish.number == Int64(number) else {
            return wrong("its number is \(number), but the cluster says otherwise")
        }
        guard number <= due.count else { return .init("wish", "number \(number)", .unproven) }
        let listed = SeatPick(entry: entries[Int(arrival)])
        guard listed == SeatPick(shown: shown?["pick"], layout) else {
            return wrong("the list has another pick for it")
        }
        guard let seats = due[number - 1]?.map(layout.seatName) else {
            return .init(
                "wish", "number \(number); it was over before its turn (\(wish.reason ?? ""))",
                isSound: wish.state == .over, fault: "it is marked as absent, but isn't over")
        }
        if seats.isEmpty { return .init("wish", "number \(number); no seats that fit were left") }
        let text = "number \(number), which won \(seats.joined(separator: ", "))"
        if wish.hasOfferEnded || shown?["seat_ids"] == .array(seats.map { .string($0) }) {
            return .init("wish", text)
        }
        // Buyers can change their holds, and a restore takes offers back.
        return .init("wish", "\(text); it doesn't have exactly these seats now", .unproven)
    }
}

/// What `GET /events/{id}/wishes` says about the ballot.
struct BallotStatus {
    let isFinished: Bool
    /// The digest of the seats and prices that the ballot began with.
    let hallDigest: String?

    init(_ answer: JSONValue?) {
        isFinished = answer?["ballot"]?["ended_at"]?.text != nil
        hallDigest = answer?["hall_digest"]?.text
    }
}

extension HallRow {
    fileprivate init(_ hall: JSONValue?) {
        func prices(_ name: String) -> [SectionPrice] {
            guard case .object(let members)? = hall?[name] else { return [] }
            return members.map { SectionPrice(section: $0.key, amount: $0.value.integer ?? 0) }
        }
        self.init(
            eventNumber: 0, free: hall?["free"]?.text.flatMap { Hex.decode($0.utf8) } ?? [],
            prices: prices("prices"), typePrices: prices("ticket_type_prices"))
    }
}

extension SeatPick {
    /// Parses the fields of a line that `WishRow.entryLine` has written: the wish's hash, the
    /// number of seats, the sections, the highest price, whether the seats must be together, and
    /// how many must be accessible.
    fileprivate init?(entry fields: [Substring]) {
        guard fields.count == 6, let quantity = UInt32(fields[1]),
            1...HoldSeats.seatsMax ~= Int(quantity), UInt32(fields[5]) ?? 0 <= quantity
        else { return nil }
        self.init(
            quantity: quantity, sections: fields[2].split(separator: ",").compactMap { UInt32($0) },
            priceMax: Int64(fields[3]), isTogether: fields[4] == "together",
            isAccessible: fields[5] == "any",
            accessibleCount: fields[5] == "0" ? nil : UInt32(fields[5]))
    }

    fileprivate init(shown pick: JSONValue?, _ layout: Layout) {
        var sections: [UInt32] = []
        if case .array(let names)? = pick?["sections"] {
            sections = names.compactMap { layout.section(lookingLike: $0.text ?? "") }.map {
                UInt32($0)
            }
        }
        self.init(
            quantity: UInt32(clamping: pick?["quantity"]?.integer ?? 0), sections: sections,
            priceMax: pick?["price_max"]?.integer, isTogether: pick?["together"] == .boolean(true),
            isAccessible: pick?["accessible"] == .boolean(true),
            accessibleCount: pick?["accessible"]?.integer.map { UInt32(clamping: $0) })
    }
}
