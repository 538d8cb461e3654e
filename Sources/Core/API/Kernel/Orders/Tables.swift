package import HTTPProtocol
package import Inventory
package import NodeCore
import Primitives

// Renders an event's orders, its payments, and the ledger as CSV, for clients that send `Accept:
// text/csv`. The request handler reads all pages and joins their lines into one response. In names,
// a table is the CSV, and a row is one of its lines.

extension Incoming {
    /// Whether the client wants CSV, with all pages in one response.
    package var wantsCSV: Bool {
        guard [.listEventPayments, .listEventOrders, .readLedger].contains(endpoint) else {
            return false
        }
        let accept = head.fields.values("accept")
        let table = MediaType.quality(type: "text", subtype: "csv", accept: accept)
        return !accept.isEmpty
            && table > MediaType.quality(type: "application", subtype: "json", accept: accept)
    }

    /// The operation for the next page. Nil after the last one.
    package func operation(after page: EventOrderPage) -> Operation? {
        guard let next = page.next, var query = try? eventOrderQuery() else { return nil }
        query.skipped = next
        return .read(.eventOrders(query), consistency)
    }

    /// The read that polls `GET /changes` again after an empty page, while the client waits.
    package func operation(after page: FeedPage) -> Operation {
        let limit = (try? QueryParameters.of(self).feedLimit()) ?? 1
        return .read(.changes(FeedQuery(start: .after(page.next), limit: limit)), consistency)
    }

    /// A page of orders as lines of CSV: one for each seat, or one for each payment and refund. The
    /// first page begins with the columns' names.
    package func rows(of page: EventOrderPage, isFirst: Bool) -> [UInt8] {
        let hasSeats = endpoint == .listEventOrders
        let status = (try? eventOrderQuery())?.status
        var table: [UInt8] = []
        if isFirst { table.appendTableRow(hasSeats ? OrderMoney.seatColumns : LedgerRow.columns) }
        for order in page.orders {
            for row in hasSeats ? order.seatRows(with: status) : order.ledgerRows.map(\.cells) {
                table.appendTableRow(row)
            }
        }
        return table
    }

    /// The same for the ledger.
    package func rows(of page: LedgerPage, isFirst: Bool) -> [UInt8] {
        var table: [UInt8] = []
        if isFirst { table.appendTableRow(LedgerEntry.columns) }
        for entry in page.entries { table.appendTableRow(entry.cells) }
        return table
    }

    /// The complete table.
    package func table(_ rows: [UInt8]) -> HTTPResponse {
        response(.ok, rows) { headers in
            headers.add("Content-Type", "text/csv; charset=utf-8; header=present")
            headers.add("Cache-Control", "no-store")
        }
    }
}

extension OrderMoney {
    fileprivate static let seatColumns = [
        "order_id", "status", "user_id", "seat_id", "section", "row", "seat", "price", "currency",
        "confirmed_at", "refunded", "reference", "ticket_type", "holder_name", "holder_email",
        "metadata", "payment_id", "category",
    ]

    /// The order's lines of CSV, one for each seat, with cells in the order of `seatColumns`.
    /// - Parameter status: if set, only seats with this status are listed. A seat has its order's
    ///   status, unless the seat alone was cancelled.
    fileprivate func seatRows(with status: OrderStatus?) -> [[String]] {
        let event = order.event.content
        let wanted = seats.filter { seat in
            status.map { $0 == (seat.isCancelled ? .cancelled : order.status) } ?? true
        }
        let annotations = order.terms?.annotations ?? Annotations()
        let holder = [annotations.holder?.name ?? "", annotations.holder?.email ?? ""]
        let metadata = annotations.metadataText
        let payment = order.decidingPayment.flatMap { $0.involvesMoney ? $0.id.text : nil } ?? ""
        // An order whose seats were all exchanged gets one line without a seat, because the list of
        // payments still refers to it.
        if seats.isEmpty {
            return [
                [order.id.text, order.status.apiName, order.user, "", "", "", "", "0"] + [
                    event.event.currency, order.confirmedAt?.text ?? "", "0",
                    annotations.reference ?? "", "",
                ] + holder + [metadata, payment, ""]
            ]
        }
        return wanted.map { seat in
            let location = event.layout.location(of: seat.index)
            let category = (order.terms?.firstHold ?? order.holdNumber).flatMap {
                event.fare(of: seat.index, atHold: $0, own: order.terms?.fares ?? []).category
                    ?? event.category(of: seat.index, atHold: $0)
            }
            let price = seat.price.map { "\($0)" } ?? ""
            return [
                order.id.text, (seat.isCancelled ? .cancelled : order.status).apiName, order.user,
                event.layout.seatName(seat.index), location.section.id, location.row.id,
                location.label,
                price, event.event.currency, order.confirmedAt?.text ?? "",
                seat.refunded.map { "\($0)" } ?? "",
                annotations.reference ?? "",
                order.terms?.fares.first { $0.seat == seat.index }?.type ?? "",
            ] + holder + [metadata, payment, category ?? ""]
        }
    }
}

extension [UInt8] {
    /// Appends a line of CSV (RFC 4180). If a spreadsheet would read a cell as a formula, the cell
    /// gets an apostrophe, so that it stays text (OWASP, "CSV Injection").
    fileprivate mutating func appendTableRow(_ cells: [String]) {
        for (index, cell) in cells.enumerated() {
            if index > 0 { append(UInt8(ascii: ",")) }
            let text = cell.isSimpleCell || Int64(cell) != nil ? cell : cell.withoutFormulas
            guard text.utf8.contains(where: \.isCellSyntax) else {
                appendUTF8(of: text)
                continue
            }
            append(UInt8(ascii: "\""))
            // By bytes, because a quote followed by a combining accent is a single `Character`.
            for byte in text.utf8 {
                if byte == UInt8(ascii: "\"") { append(byte) }
                append(byte)
            }
            append(UInt8(ascii: "\""))
        }
        append(contentsOf: "\r\n".utf8)
    }
}

extension UInt8 {
    /// Whether a cell with this byte needs quotes.
    fileprivate var isCellSyntax: Bool {
        switch self {
        case UInt8(ascii: "\""), UInt8(ascii: ","), 0x0A, 0x0D: true
        default: false
        }
    }
}

extension String {
    /// Whether the text has only letters, digits and characters of ids and times.
    fileprivate var isSimpleCell: Bool {
        utf8.first != UInt8(ascii: "-")
            && utf8.allSatisfy { byte in
                switch byte {
                case 0x30...0x3A, 0x41...0x5A, 0x61...0x7A, UInt8(ascii: "-"), UInt8(ascii: "_"),
                    UInt8(ascii: "."):
                    true
                default: false
                }
            }
    }

    /// The text with an apostrophe wherever a formula could begin. That isn't only at its start:
    /// some spreadsheets split columns at characters other than commas, even inside quotes, and
    /// then drop the quotes and spaces before a formula.
    fileprivate var withoutFormulas: String {
        var text = String.UnicodeScalarView()
        var isStart = true
        for character in unicodeScalars {
            if isStart, "=+-@\t\r＝＋－＠".unicodeScalars.contains(character) { text.append("'") }
            text.append(character)
            // A cell may begin after a separator. Quotes and spaces keep it at its start.
            isStart = (isStart ? ";|\t\r\n\" " : ";|\t\r\n").unicodeScalars.contains(character)
        }
        return String(text)
    }
}
