import HTTPProtocol
import PaymentProtocol

/// `GET /charges`: lists the money taken and refunded, so that people and tests can count it.
///
///     {"totals":[{"currency":"EUR","count":2,"amount":900,"amount_refunded":450}],
///      "data":[{"payment_id":"pi_…","attempt_id":"pay_…","status":"succeeded",…},…]}
enum ChargeReport {
    /// The report that the request's query selects.
    static func answer(
        _ head: RequestHead, _ book: ProviderBook
    ) throws(ProviderProblem) -> HTTPResponse {
        if let id = try head.parameter("attempt_id") { return charge(ofPayment: id, book) }
        switch try head.parameter("include") {
        case nil: return everything(book)
        case "totals": return totals(book)
        default: throw ProviderProblem(.badRequest, "include must be totals")
        }
    }

    /// Totals by currency, and every charge in the order of capture.
    static func everything(_ book: ProviderBook) -> HTTPResponse {
        .json { report in
            writeReport(book.totals, to: &report)
            writeReport(book.charges, to: &report)
        }
    }

    /// Omits the charges, so it is quick however many there are.
    static func totals(_ book: ProviderBook) -> HTTPResponse {
        .json { writeReport(book.totals, to: &$0) }
    }

    /// The one charge of a payment, or none.
    static func charge(ofPayment id: String, _ book: ProviderBook) -> HTTPResponse {
        let payment = book.payment(id: id)?.visible
        return .json { report in
            writeReport(
                [payment].compactMap(\.self).filter { $0.status == .succeeded }, to: &report)
        }
    }

    private static func writeReport(
        _ totals: [ProviderBook.Totals], to report: inout JSONObjectWriter
    ) {
        report.array("totals") { array in
            for totals in totals {
                array.object { object in
                    object.field("currency", totals.currency)
                    object.field("count", totals.count)
                    object.field("amount", totals.amount)
                    object.field("amount_refunded", totals.amountRefunded)
                }
            }
        }
    }

    private static func writeReport(
        _ charges: some Sequence<ProviderPayment>, to report: inout JSONObjectWriter
    ) {
        report.array("data") { array in
            for charge in charges { array.object { charge.writeProviderPayment(to: &$0) } }
        }
    }
}
