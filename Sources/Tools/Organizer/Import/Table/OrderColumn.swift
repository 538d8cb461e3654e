import CommandSupport
import HTTPProtocol
import Primitives
import SeatingPlans

/// The meaning of a column in the table that `holdfast order import` reads. The raw value describes
/// the column to the operator.
enum OrderColumn: String, CaseIterable {
    case order = "order number"
    case seatID = "seat ids"
    case section, row, seat
    case quantity = "number of seats or places"
    case lastSeat = "last seat"
    case seatPrice = "price of each seat"
    case minorPrice = "price of each seat, in minor units"
    case amount = "amount of the line"
    case orderTotal = "total of the order"
    /// These two are ambiguous. `price` is accepted only if the line has one seat, and `total` only
    /// if the order has one line.
    case price, total
    case currency, status
    case ticketType = "ticket type"
    case user = "user id"
    case name
    case firstName = "first name"
    case lastName = "last name"
    case email = "email address"
    /// The person on a seat, for a line that names no buyer.
    case guest = "guest's name"
    case guestFirstName = "guest's first name"
    case guestLastName = "guest's last name"
    /// Only the table of `holdfast order list --csv` has these.
    case reference, metadata
    /// In other systems' tables, only `--column` gives a column one of these meanings.
    case refunded = "refund of the line"
    case orderRefunded = "refund of the order"
    case discount = "discount of the line"
    case show

    /// The names that `--column` takes.
    static let roles: [String: Self] = [
        "order": .order, "seat_id": .seatID, "section": .section, "row": .row, "seat": .seat,
        "last_seat": .lastSeat, "quantity": .quantity, "seat_price": .seatPrice, "price": .price,
        "price_minor": .minorPrice, "amount": .amount, "order_total": .orderTotal,
        "discount": .discount, "refunded": .refunded, "order_refunded": .orderRefunded,
        "currency": .currency, "status": .status, "ticket_type": .ticketType, "user_id": .user,
        "name": .name, "first_name": .firstName, "last_name": .lastName, "email": .email,
    ]

    /// Those of `holdfast order list --csv` that no other table has together.
    static let exportNames: Set = ["order_id", "seat_id", "confirmed_at", "refunded", "user_id"]

    /// The columns that say what was paid. The first one in this list that a table has counts.
    static let money: [Self] = [.seatPrice, .minorPrice, .amount, .orderTotal, .price, .total]

    /// The headers that have this meaning, in lower case and without punctuation. If a table has
    /// several of them, the earliest in this list counts.
    private var names: String {
        switch self {
        case .order:
            "ordernumber orderno ordernr order orderid ordercode orderreference orderref "
                + "bookingnumber bookingreference booking bookingid bestellnummer bestellung "
                + "auftragsnummer buchungsnummer"
        case .seatID: "seatid seatids"
        case .section, .row, .seat, .lastSeat, .orderRefunded, .discount, .show: ""
        case .quantity: "quantity qty anzahl"
        case .seatPrice: "seatprice priceperseat unitprice ticketprice einzelpreis"
        case .minorPrice: "priceminor pricecents amountminor amountcents"
        case .amount: "amount amountpaid linetotal betrag"
        case .orderTotal: "ordertotal orderamount"
        case .price: "pricepaid price preis"
        case .total: "total totalprice totalpaid summe gesamt gesamtpreis"
        case .currency: "currency wahrung"
        case .status: "status orderstatus"
        case .ticketType: "tickettype type ticketart"
        case .user: "userid user customerid kundennummer"
        case .name: "holdername name customername buyername fullname customer buyer holder kunde"
        case .firstName: "firstname vorname"
        case .lastName: "lastname surname nachname"
        case .email: "holderemail email emailaddress customeremail buyeremail mail emailadresse"
        case .guest: "attendeename attendee guestname guest"
        case .guestFirstName: "attendeefirstname guestfirstname"
        case .guestLastName: "attendeelastname guestlastname"
        case .refunded: "refunded"
        case .reference, .metadata: rawValue
        }
    }

    private static let byName = Dictionary(
        uniqueKeysWithValues: allCases.flatMap { column in
            column.names.split(separator: " ").enumerated().map { (String($1), (column, $0)) }
        })

    /// The column that a header names.
    /// - Parameter letters: the header's `cell`, in lower case and without punctuation.
    static func meaning(_ letters: String, _ cell: String) -> Spreadsheet<Self>.Meaning? {
        byName[letters] ?? Spreadsheet.meaning(of: cell, section: .section, row: .row, seat: .seat)
    }
}

/// One `--column NAME=ROLE`. Its description is the option as it is typed in a shell.
struct ColumnChoice: CustomStringConvertible {
    /// The column's name, or its number from 1.
    let name: String
    /// Nil if the column is ignored.
    let role: OrderColumn?
    /// For the role `show`, the value of the lines that are imported.
    var show: String?

    static let roles = (OrderColumn.roles.keys.sorted() + ["show:VALUE", "ignore"]).joined(
        separator: ", ")

    var description: String {
        let word = show.map { "show:\($0)" } ?? OrderColumn.roles.first { $1 == role }?.key
        return "`--column \(shellLine(["\(name)=\(word ?? "ignore")"]))`"
    }

    /// A later option replaces an earlier one for the same column or role, so that the option in a
    /// refusal can always be added to the command. Only statuses and shows have several columns.
    func added(to earlier: [Self]) -> [Self] {
        let money: [OrderColumn?] = OrderColumn.money
        let rivals = money.contains(role) ? money : [role].filter { $0 != .status && $0 != .show }
        return earlier.filter { $0.name.lowercased() != name.lowercased() }.map {
            rivals.contains($0.role) ? Self(name: $0.name, role: nil) : $0
        } + [self]
    }

    static func parse(_ texts: [String]) throws(CommandError) -> [Self] {
        var choices: [Self] = []
        for text in texts {
            if let mark = text.firstRange(of: "=show:") {
                let (name, show) = (text[..<mark.lowerBound], text[mark.upperBound...])
                choices.append(Self(name: String(name), role: .show, show: String(show)))
                continue
            }
            let equals = text.lastIndex(of: "=") ?? text.endIndex
            let word = String(text[equals...]).plainWords.joined(separator: "_")
            let role =
                OrderColumn.roles[word]
                ?? OrderColumn.meaning(word.replacing("_", with: ""), word)?.role
            guard role != nil || word == "ignore" else {
                throw .misused("--column \(text) must be NAME=ROLE, with one of \(roles)")
            }
            choices = Self(name: String(text[..<equals]), role: role).added(to: choices)
        }
        return choices
    }
}
