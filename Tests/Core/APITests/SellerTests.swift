import HTTPProtocol
import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Testing

@testable import API

private let commit = "/reservations/\(Sample.holdText)/commit"
private let cancel = "/orders/\(Sample.orderText)/cancel"

private func purchase(
    _ body: String, as key: String = Client.seller
) throws -> NewPayment? {
    var client = Client()
    client.key = key
    guard case .purchase(let payment) = try client.write("POST", commit, body) else { return nil }
    return payment
}

// MARK: ways to pay

@Test(arguments: [
    (#"{"payment_token":"pm_1","idempotency_key":"k"}"#, PurchaseForm.token("pm_1")),
    (#"{"idempotency_key":"k"}"#, .token("")),
    (
        #"{"paid":{"method":"cash","reference":"R-17","amount":9000,"currency":"EUR"},"#
            + #""idempotency_key":"k"}"#,
        .paid(method: "cash", reference: "R-17", amount: 9_000, currency: "EUR")
    ),
    (#"{"paying":{"seconds":600},"idempotency_key":"k"}"#, .paying(seconds: 600)),
    (#"{"paying":{},"idempotency_key":"k"}"#, .paying(seconds: nil)),
])
func aPurchaseHasOneForm(_ body: String, _ form: PurchaseForm) throws {
    #expect(try purchase(body)?.form == form)
}

@Test func purchaseMayCarryTheProvidersPaymentProof() throws {
    let body = #"{"payment_token":"pay_x","payment_signature":"00ff","idempotency_key":"k"}"#
    #expect(try purchase(body)?.proof == PaymentProof(payment: "pay_x", signature: "00ff"))
}

@Test(arguments: [
    (#"{"payment_token":"t","paid":null,"idempotency_key":"k"}"#, 400),
    (#"{"payment_token":"t","paying":{},"idempotency_key":"k"}"#, 422),
    (#"{"paid":{"method":"cash"},"idempotency_key":"k"}"#, 400),
    (#"{"paid":{"method":"cash","reference":"r","amount":1.5,"currency":"EUR"}}"#, 400),
    (#"{"paid":{"method":"cash","reference":"r","amount":1,"currency":"eur"}}"#, 400),
    (#"{"paid":{"method":"cash","reference":"r","amount":-1,"currency":"EUR"}}"#, 422),
    (#"{"paying":{"seconds":0}}"#, 422), (#"{"payment_signature":"s"}"#, 400),
])
func invalidPurchaseFormIsRefused(_ body: String, _ status: Int) throws {
    var client = Client()
    #expect(try client.refusal("POST", commit, body)?.status == status, "\(body)")
}

@Test func onlySellersMayReportTheirOwnPayments() throws {
    var client = Client()
    let paid = #"{"paid":{"method":"c","reference":"r","amount":1,"currency":"EUR"},"#
    for (key, status) in [(Client.buyer, 403), (Client.seller, nil), (Client.organizer, nil)] {
        client.key = key
        let bodies = [paid + #""idempotency_key":"k"}"#, #"{"paying":{},"idempotency_key":"k"}"#]
        for body in bodies { #expect(try client.refusal("POST", commit, body)?.status == status) }
        let hold =
            #"{"client_reservation_id":"k","user_id":"u","seat_ids":["A"],"amounts":{"A":5}}"#
        let answer = try client.refusal("POST", "/events/\(Sample.eventText)/reservations", hold)
        #expect(answer?.status == status)
    }
}

@Test func amountsMustNameSeatsOfTheHold() throws {
    var client = Client()
    func hold(_ amounts: String) throws -> Int? {
        try client.refusal(
            "POST", "/events/\(Sample.eventText)/reservations",
            #"{"client_reservation_id":"k","user_id":"u","seat_ids":["A"],"amounts":\#(amounts)}"#
        )?.status
    }
    #expect(try hold(#"{"A":0}"#) == nil)
    #expect(try hold(#"{"B":1}"#) == 422)
    #expect(try hold(#"{"A":-1}"#) == 422)
    let negative =
        #"{"client_reservation_id":"k","user_id":"u","seat_ids":["A"],"amounts":{"A":-1}}"#
    let refusal = try client.refusal(
        "POST", "/events/\(Sample.eventText)/reservations", negative)
    #expect(refusal?.document?["code"]?.text == "invalid_field")
    #expect(try hold(#"{"A":1,"A":2}"#) == 400)
    #expect(try hold("[]") == 400)
}

// MARK: card numbers

/// Test numbers that card companies publish.
@Test(arguments: [
    "4242424242424242", "4242 4242 4242 4242", "4000-0566-5566-5556", "378282246310005",
    "card=5555555555554444;12/30;123", "4242424242424242\u{301}", "６０１１１１１１１１１１１１１７",
    "x4242424242424242424242",
])
func aCardNumberIsRefusedAndNotRepeated(_ token: String) throws {
    var client = Client()
    let body = #"{"payment_token":"\#(token)","idempotency_key":"k"}"#
    let refusal = try #require(try client.refusal("POST", commit, body))
    #expect(refusal.status == 400)
    #expect(refusal.blamed == ["payment_token"])
    #expect(!refusal.body.contains("4242"))
    #expect(!refusal.body.contains(token))
}

@Test(arguments: [
    "pm_1NXWPnLkdIwHu7ixxxxxxxxx", "tok_visa", "ctoken_1NnQUf2eZvKYlo2CIObdtbnb",
    "4242424242424241", "123456789012", "0000000000000000", "pay_29QQoUBi66xm2f",
    "5bbaa50f-db62-4885-8f7a-7ff0aa0cd001",
])
func tokensAreNotMistakenForCardNumbers(_ token: String) throws {
    #expect(try purchase(#"{"payment_token":"\#(token)","idempotency_key":"k"}"#) != nil)
}

// MARK: parts of orders

@Test func aCancellationMayNameSeats() throws {
    var client = Client()
    func seats(_ body: String) throws -> [String]? {
        guard case .cancelOrder(_, let seats, _, _) = try client.write("POST", cancel, body) else {
            return ["?"]
        }
        return seats
    }
    #expect(try seats("") == nil)
    #expect(try seats("{}") == nil)
    #expect(try seats(#"{"seat_ids":["A","B"]}"#) == ["A", "B"])
    for body in ["[]", "all", #""A""#, #"{"seat_ids":"A"}"#, #"{"seat_ids":null}"#, "{"] {
        #expect(try client.refusal("POST", cancel, body)?.status == 400, "\(body)")
    }
    #expect(try client.refusal("POST", cancel, #"{"seat_ids":[]}"#)?.status == 422)
}

// MARK: answers

@Test func pendingOrderShowsWhatItsPaymentWaitsFor() throws {
    var client = Client()
    let view = Sample.orderView(.pending, payments: [Sample.payment(Sample.payment, .pending)])
    let action = PaymentAction.object([.init("type", .string("redirect"))])
    let buyer = try client.response(
        "POST", commit, to: .paymentAwaits(view, .buyer(action, until: Sample.now)))
    #expect(buyer.status == 202)
    #expect(buyer["location"] == "/orders/\(Sample.orderText)")
    #expect(
        buyer.body.hasSuffix(
            #","action":{"type":"redirect","expires_at":"\#(Sample.nowText)"}}"#))
    let seller = try client.response(
        "POST", commit, to: .paymentAwaits(view, .seller(Sample.payment, until: nil)))
    #expect(
        seller.body.hasSuffix(#","payment_id":"\#(Sample.paymentText)","pay_by":null}"#))
}

@Test func freeOrderShowsNoPayment() throws {
    var client = Client()
    let free = PaymentView(
        id: Sample.payment, provider: "", status: .succeeded, amount: 0, createdAt: Sample.now)
    let answer = try client.response(
        "GET", "/orders/\(Sample.orderText)",
        to: .outcome(.order(Sample.orderView(payments: [free]), .first)))
    #expect(answer.body.hasSuffix(#""payment":null,"payments":[]}"#))
}

@Test func feedPageHasOrdersAndTheNextCursor() throws {
    var client = Client()
    let answer = try client.response("GET", "/changes", to: .changes(Sample.feedPage))
    let cursor = FeedCursor.text(Sample.feedPlace, in: .first)
    #expect(FeedCursor.position(cursor, in: .first) == Sample.feedPlace)
    #expect(FeedCursor.position(cursor, in: GroupID(1)) == nil)
    #expect(answer.status == 200)
    #expect(answer.document?["next"]?.text == cursor)
    let change = answer.document?["data"]?[0]
    #expect(change?["cursor"]?.text == cursor)
    #expect(change?["type"]?.text == "refund.due")
    #expect(change?["order"]?["order_id"]?.text == Sample.orderText)
    #expect(answer.body.contains(#""refund":"# + Sample.refundJSON))
    let gone = try client.response("GET", "/changes", to: .changesForgotten)
    #expect(gone.status == 410)
    #expect(gone.code == "changes_gone")
}

/// Buyers see that the order is disputed, and sellers see the bank's details.
@Test func aDisputeShowsOnItsOrder() throws {
    var client = Client()
    var payment = Sample.payment()
    let kinds: [(Dispute.Status, FeedKind)] = [
        (.open, .paymentDisputed), (.won, .disputeWon), (.lost, .disputeLost),
    ]
    for (status, kind) in kinds {
        let isOpen = status == .open
        payment.disputes = [Dispute(reference: "dp_1", status: status, amount: 900)]
        var view = Sample.orderView(payments: [payment])
        view.isDisputed = isOpen
        client.key = Client.buyer
        let order = try client.response(
            "GET", "/orders/\(Sample.orderText)", to: .outcome(.order(view, .first)))
        #expect((order.document?["disputed"] != nil) == isOpen)
        #expect(!order.body.contains("dp_1"))
        client.key = Client.seller
        var page = Sample.feedPage
        page.changes[0] = FeedChange(
            position: Sample.feedPlace.position, at: Sample.now, kind: kind, order: view,
            payment: payment.id)
        let answer = try client.response("GET", "/changes", to: .changes(page))
        let change = answer.document?["data"]?[0]
        #expect(change?["type"]?.text == (isOpen ? "payment.disputed" : "payment.dispute_closed"))
        #expect(change?["payment_id"]?.text == Sample.paymentText)
        #expect(change?["outcome"]?.text == (isOpen ? nil : status.rawValue))
        let dispute = change?["order"]?["payments"]?[0]?["disputes"]?[0]
        #expect(dispute?["reference"]?.text == "dp_1" && dispute?["amount"]?.integer == 900)
        #expect(dispute?["status"]?.text == status.rawValue)
    }
}

@Test(arguments: [
    ("", true), ("?after=latest&limit=5&wait_seconds=30", true), ("?after=x", false),
    ("?limit=0", false), ("?wait_seconds=31", false), ("?aftr=latest", false),
])
func feedParametersAreValidated(_ query: String, _ isTaken: Bool) throws {
    var client = Client()
    #expect(try (client.refusal("GET", "/changes" + query) == nil) == isTaken, "\(query)")
}

@Test func theAccountantGetsEveryPaymentAndRefund() throws {
    var client = Client()
    let path = "/events/\(Sample.eventText)/payments"
    let answer = try client.response("GET", path, to: .eventOrders(Sample.eventOrders))
    #expect(answer.document?["data"]?[0]?["type"]?.text == "payment")
    #expect(answer.document?["data"]?[0]?["amount"]?.integer == 9_900)
    #expect(answer.document?["data"]?[1]?["type"]?.text == "refund")
    #expect(answer.document?["data"]?[1]?["amount"]?.integer == 900)
    let incoming = try client.incoming("GET", path, headers: [("Accept", "text/csv")])
    #expect(incoming.wantsCSV)
    let table = incoming.rows(of: Sample.eventOrders, isFirst: true)
    let rows = String(decoding: table, as: UTF8.self).split(separator: "\r\n")
    #expect(rows.count == 3)
    #expect(rows[0].hasPrefix("type,order_id,user_id,payment_id,refund_id,"))
    #expect(rows[2].contains(",due,order_cancelled,900,EUR,"))
}

@Test func doorListHasEverySeat() throws {
    let client = Client()
    let incoming = try client.incoming(
        "GET", "/events/\(Sample.eventText)/orders", headers: [("Accept", "text/csv")])
    #expect(incoming.wantsCSV)
    var page = Sample.eventOrders
    page.orders[0].seats[1].refunded = 700
    let table = incoming.rows(of: page, isFirst: true)
    let rows = String(decoding: table, as: UTF8.self).split(separator: "\r\n")
    let columns = "order_id,status,user_id,seat_id,section,row,seat,price,currency,confirmed_at"
    let added =
        "refunded,reference,ticket_type,holder_name,holder_email,metadata,payment_id"
        + ",category"
    #expect(rows.first == "\(columns),\(added)")
    let payment = page.orders[0].order.payments[0].id.text
    #expect(rows.count == 3)
    #expect(rows[1].contains(",confirmed,") && rows[1].hasSuffix(",0,,,,,,\(payment),"))
    #expect(rows[2].contains(",cancelled,") && rows[2].hasSuffix(",700,,,,,,\(payment),"))
    #expect(rows[1].contains(",900" + "0,EUR,"))
    let path = "/events/\(Sample.eventText)/orders?status=confirmed"
    let confirmed = try client.incoming("GET", path, headers: [("Accept", "text/csv")])
    let seats = confirmed.rows(of: Sample.eventOrders, isFirst: true)
    #expect(!String(decoding: seats, as: UTF8.self).contains("cancelled"), "has no seat any more")
}

/// A user's text stays text in a spreadsheet, even in one that splits columns at semicolons.
@Test(arguments: [
    (#"=HYPERLINK("http://x","y")"#, #","'=HYPERLINK(""http://x"",""y"")","#),
    // A quote and a vowel point are one character to a reader, and two to a spreadsheet.
    ("\"کتاب\"\u{64B},=1+1,x", ",\"\"\"کتاب\"\"\u{64B},=1+1,x\","),
    ("\u{301},=1+1", ",\"\u{301},=1+1\","),
    ("a;=1+1", ",a;'=1+1,"), ("a|@b", ",a|'@b,"), ("＝1", ",'＝1,"), ("a-b=c", ",a-b=c,"),
])
func noCSVCellIsAFormula(user: String, cell: String) throws {
    let client = Client()
    let incoming = try client.incoming(
        "GET", "/events/\(Sample.eventText)/payments", headers: [("Accept", "text/csv")])
    var page = Sample.eventOrders
    page.orders[0].order.buyer = user
    let table = incoming.rows(of: page, isFirst: true)
    #expect(
        table.split(separator: 0x0A).last.map { [UInt8]($0).contains(Array(cell.utf8)) } == true)
}
