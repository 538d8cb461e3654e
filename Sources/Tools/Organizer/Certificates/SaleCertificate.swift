import CommandSupport
import Primitives

/// Parses the certificate of a finished sale, and recomputes its totals. The cluster's text has two
/// paragraphs: facts about the sale, and a list with one line for each order. The file that
/// `holdfast certificate` writes has a third paragraph between them, with the totals.
///
/// The line `3f… 9a… 2 0 4 turn 17 20` is an order with its hashed id and its buyer's pseudonym. It
/// has 2 seats, of which it received 0 from others, under a limit of 4 seats for each buyer. Its
/// buyer had number 17 in the waiting room, when the numbers up to 20 had been called.
struct SaleCertificate {
    /// On what grounds a buyer could take their seats. The certificate calls this the `way`.
    enum Basis: String, CaseIterable {
        case open, turn, seller, presale, exchange, wish
    }

    struct Order {
        var hash: Substring
        var buyer: Substring
        var seats: Int
        /// The seats that came from another buyer or a reissue, which don't count for the limit.
        var received: Int
        /// The most seats that a buyer could have. Nil if there was no limit.
        var limit: Int?
        var basis: Basis
        /// Only for orders from the waiting room: the buyer's number, and the highest number that
        /// had been called.
        var turn: (number: Int, serving: Int)?
    }

    /// As the cluster sends it.
    let text: String
    let orders: [Order]
    private let head: Substring
    private let list: Substring

    init(text: String) throws(CommandError) {
        let parts = text.paragraphs
        guard parts.count == 2, text.hasPrefix("holdfast_certificate 1\n") else {
            throw CommandError("this isn't a certificate that this version can read")
        }
        self.text = text
        head = parts[0]
        list = parts[1]
        orders = try list.pieces("\n").dropFirst().map { line throws(CommandError) in
            guard let order = Order(line) else { throw CommandError("not an order: \(line)") }
            return order
        }
    }

    /// Ignores the file's totals. Compare `file` with it to check them.
    init(file: String) throws(CommandError) {
        let parts = file.paragraphs
        try self.init(text: parts.count == 3 ? "\(parts[0])\n\n\(parts[2])" : "")
    }

    /// The value of a line in the first paragraph.
    subscript(name: String) -> String {
        head.pieces("\n").first { $0.hasPrefix("\(name) ") }
            .map { String($0.dropFirst(name.count + 1)) } ?? ""
    }

    var lines: Set<Substring> { Set(text[...].pieces("\n")) }
    var digest: String { Self.hash(text) }

    static func hash(_ text: String) -> String { Hex.encode(SHA256.digest(Array(text.utf8)).bytes) }

    /// The text with a paragraph of recomputed totals, as `holdfast certificate` writes it.
    var file: String {
        var totals = ["orders \(orders.count)", "buyers \(buyers.count)", "sold \(orders.seats)"]
        totals += seatsByBasis.map { "sold_by_\($0) \($1)" }
        totals += seatsByLimit.map { "sold_with_limit_\($0) \($1)" }
        totals += [
            "buyers_over_limit \(buyersOverLimit)", "orders_out_of_turn \(ordersOutOfTurn)",
            "digest \(digest)",
        ]
        return "\(head)\n\n\(totals.joined(separator: "\n"))\n\n\(list)"
    }

    // MARK: recomputing

    private var buyers: [Substring: [Order]] { Dictionary(grouping: orders, by: \.buyer) }

    private var seatsByBasis: [(String, Int)] {
        Basis.allCases.map { basis in (basis.rawValue, orders.filter { $0.basis == basis }.seats) }
    }

    private var seatsByLimit: [(String, Int)] {
        Dictionary(grouping: orders, by: \.limit).sorted { $0.key ?? .max < $1.key ?? .max }
            .map { limit, orders in (limit.map { "\($0)" } ?? "none", orders.seats) }
    }

    /// The number of buyers with too many seats. A lowered limit takes no seats away, so the
    /// highest limit among a buyer's orders applies.
    private var buyersOverLimit: Int {
        buyers.values.count { orders in
            let bought = orders.reduce(0) { $0 + max(0, $1.seats - $1.received) }
            let highestLimit = orders.map { $0.limit ?? .max }.max() ?? 0
            return bought > highestLimit
        }
    }

    /// Orders whose number hadn't been called, or belongs to another buyer.
    private var ordersOutOfTurn: Int {
        var owners: [Int: Substring] = [:]
        return orders.count { order in
            guard let (number, serving) = order.turn else { return false }
            let owner = owners[number] ?? order.buyer
            owners[number] = owner
            return number == 0 || number > serving || owner != order.buyer
        }
    }

    var findings: [DrawCheck.Finding] {
        func list(_ counts: [(String, Int)], _ label: String) -> String {
            let parts = counts.filter { $1 > 0 }.map { "\($1) \(label) \($0)" }
            return parts.isEmpty ? "" : "; seats: \(parts.joined(separator: ", "))"
        }
        let seats = Int(self["seats"]) ?? 0
        let overLimit = buyersOverLimit
        let outOfTurn = ordersOutOfTurn
        return [
            opening(of: seats),
            .init(
                "orders", "\(orders.count) by \(buyers.count) buyers, with \(orders.seats) seats",
                isSound: orders.seats <= seats && Set(orders.map(\.hash)).count == orders.count,
                fault: "an order is listed twice, or more than \(seats) seats are sold"),
            .init(
                "limits", "kept" + list(seatsByLimit, "with limit"), isSound: overLimit == 0,
                fault: "buyers with more seats than their limit: \(overLimit)"),
            .init(
                "turns", "kept" + list(seatsByBasis, "by"), isSound: outOfTurn == 0,
                fault: "orders that were made out of turn: \(outOfTurn)"),
        ]
    }

    private func opening(of seats: Int) -> DrawCheck.Finding {
        guard self["opened_at"] != "never" else {
            return .init("opening", "no seat was held in the public sale", isSound: true, fault: "")
        }
        let counts = ["on_sale", "allotted", "blocked", "taken"].map {
            Int(UInt32(self["opening_\($0)"]) ?? 0)
        }
        return .init(
            "opening",
            "\(self["opened_at"]): \(counts[0]) of \(seats) seats on sale, \(counts[1]) allotted, "
                + "\(counts[2]) blocked, \(counts[3]) taken; later \(self["later_withdrawn"]) "
                + "withdrawn, \(self["later_released"]) released",
            isSound: counts.reduce(0, +) == seats, fault: "its seats don't add up to \(seats)")
    }
}

extension SaleCertificate.Order {
    fileprivate init?(_ line: Substring) {
        let fields = line.pieces(" ")
        // 32 bits each, so that no sum overflows.
        let numbers = fields.map { UInt32($0).map(Int.init) }
        guard fields.count == 8, let seats = numbers[2], let received = numbers[3],
            fields[4] == "none" || numbers[4] != nil,
            let basis = SaleCertificate.Basis(rawValue: String(fields[5]))
        else { return nil }
        self.init(
            hash: fields[0], buyer: fields[1], seats: seats, received: received, limit: numbers[4],
            basis: basis, turn: basis == .turn ? (numbers[6] ?? 0, numbers[7] ?? 0) : nil)
    }
}

extension [SaleCertificate.Order] {
    fileprivate var seats: Int { reduce(0) { $0 + $1.seats } }
}

extension String {
    fileprivate var paragraphs: [Substring] { split(separator: "\n\n") }
}

extension Substring {
    /// Splits by bytes, which is many times faster than by characters.
    fileprivate func pieces(_ separator: Unicode.Scalar) -> [Substring] {
        utf8.split(separator: UInt8(ascii: separator)).map(Substring.init)
    }
}
