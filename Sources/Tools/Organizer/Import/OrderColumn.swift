import API
import SeatingPlans

/// The meaning of a column in the table that `holdfast order import` reads. The raw value describes
/// the column to the operator.
enum OrderColumn: String, CaseIterable {
    case order = "order number"
    case seatID = "seat ids"
    case section, row, seat
    case quantity = "number of standing places"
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
    /// Only the table of `holdfast order list --csv` has these.
    case reference, refunded, metadata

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
        case .section, .row, .seat: ""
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
        case .reference, .refunded, .metadata: rawValue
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
