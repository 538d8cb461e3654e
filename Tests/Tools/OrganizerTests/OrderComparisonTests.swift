import API
import CommandSupport
import HTTPConnections
import HTTPProtocol
import Inventory
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import Organizer

/// The advice that `holdfast order compare` derives from a provider's charges.
struct OrderComparisonTests {
    /// An order, as the cluster and the shop's records have it.
    private static func order(
        _ number: Int, _ user: String, _ seats: [String], _ more: String = "",
        status: String = "confirmed", by provider: String = "stripe"
    ) -> String {
        let payment =
            #"{"payment_id":"pay_\#(number)","provider":"\#(provider)","status":"succeeded"}"#
        let names = seats.map { "\"\($0)\"" }.joined(separator: ",")
        return #"{"order_id":"ord_\#(number)","event_id":"evt_1","user_id":"\#(user)","#
            + #""status":"\#(status)","amount":900,"seat_ids":[\#(names)],"payment":\#(payment),"#
            + #""payments":[\#(payment)]\#(more)}"#
    }

    private static func charge(_ number: Int, refunded: Int = 0) -> String {
        #"{"attempt_id":"pay_\#(number)","payment_id":"pi_\#(number)","amount":900,"#
            + #""currency":"EUR","amount_refunded":\#(refunded)}"#
    }

    private static func unclear(_ sum: String, of order: Int) -> String {
        "unclear: \(sum) EUR of ord_\(order) was refunded. For which seats, if any? If Holdfast "
            + "refunded them, cancel them with --refund \(sum), and compare again"
    }

    /// An order with its amount, and what has been refunded.
    private static func order(
        _ number: Int, _ seats: [String], _ amount: Int, refunded: Int, _ more: String = "",
        status: String = "confirmed"
    ) -> String {
        order(number, "ann", seats, #","currency":"EUR","refunded":\#(refunded)\#(more)"#)
            .replacing(#""confirmed","amount":900"#, with: #""\#(status)","amount":\#(amount)"#)
    }

    /// The rest of a change that reports a refund.
    private static func refund(
        _ amount: Int, of payment: Int, _ status: String = "due", by provider: String = "stripe"
    ) -> String {
        #","refund":{"refund_id":"ref_\#(payment)","payment_id":"pay_\#(payment)","#
            + #""provider":"\#(provider)","status":"\#(status)","reason":"order_cancelled","#
            + #""amount":\#(amount),"reference":"R-1"}"#
    }

    private static func exchange(_ seat: String, of order: Int) -> String {
        #","exchange":{"order_id":"ord_\#(order)","seat_ids":["\#(seat)"]}"#
    }

    private static let exchange = #","exchange":{"order_id":"ord_0","seat_ids":["E-2"]}"#

    /// The cluster knows the orders 1 and 2, the sellers' order 9, and one that was exchanged.
    private static let orders = [
        order(1, "ann", ["A-1", "A-2"]), order(2, "bob", ["B-1", "B-2", "B-3"]),
        order(9, "joe", ["C-1"], #","currency":"EUR""#, by: "external")
            .replacing(#""external""#, with: #""external","reference":"pi_12""#),
        order(11, "ann", ["E-1"], exchange), order(13, "eve", ["F-1"], status: "failed"),
        order(14, "ann", ["G-1"], status: "cancelled", by: "external"),
    ]
    private static let payments =
        [1, 2].map {
            #"{"type":"payment","order_id":"ord_\#($0)","payment_id":"pay_\#($0)"}"#
        } + [
            #"{"type":"payment","order_id":"ord_9","payment_id":"pay_9","provider":"external","#
                + #""reference":"pi_12"}"#,
            #"{"type":"payment","order_id":"ord_14","payment_id":"pay_14","provider":"external"}"#,
            #"{"type":"refund","payment_id":"pay_14","refund_id":"ref_new","amount":900,"#
                + #""status":"succeeded","reference":"R-1"}"#,
        ]

    /// - Parameter blocks: answers each request to block seats, by its number from 1.
    private func shell(
        _ blocks: @escaping (Int) -> StubServer.Answer = { _ in .json(.ok, "{}") }
    ) throws -> Shell {
        var asked = 0
        return try Shell { request in
            switch request.path {
            case let path where path.hasSuffix("/blocks"):
                asked += 1
                return blocks(asked)
            case "/events/evt_1/payments", "/events/evt_1/orders":
                let rows = request.path.hasSuffix("/orders") ? Self.orders : Self.payments
                return .json(.ok, #"{"data":[\#(rows.joined(separator: ","))]}"#)
            case "/events/evt_1": return .json(.ok, #"{"event_id":"evt_1","status":"on_sale"}"#)
            case let path
            where ["/changes", "/allotments", "/log", "/reservations"].contains(
                where: path.contains):
                return .json(.ok, #"{"data":[]}"#)
            case "/events/evt_2/payments": return .json(.forbidden, "{}")
            case let path where path.hasPrefix("/events/"):
                return .json(.notFound, #"{"code":"not_found"}"#)
            default: return .json(.ok, #"{"data":[{"event_id":"evt_1"}]}"#)
            }
        }
    }

    /// - Parameter changes: the orders in the shop's records, in order. Further members of a change
    ///   may follow its order.
    /// - Returns: each piece of advice, or why there is none.
    private func advice(
        _ charges: [String], changes: [String] = [], in shell: Shell
    ) throws -> [String] {
        let file = try shell.directory.write(
            "charges.json", #"{"data":[\#(charges.joined(separator: ","))]}"#)
        let records = try shell.directory.write(
            "changes", changes.map { #"{"order":\#($0)}"# }.joined(separator: "\n"))
        let argumentList = [
            file, "--changes", records, "--keep-for", "paid", "--url",
            "http://\(shell.node.address)",
        ]
        return try shell.run { () -> [String] in
            do {
                let arguments = try ParsedArguments(argumentList, OrderComparison.verb.syntax)
                var (repair, _) = try OrderComparison.prepare(arguments)
                return try repair.run().lines.map(\.advice)
            } catch {
                return ["error: \(error)"]
            }
        }
    }

    /// A refund may have been for any seat, or for none.
    @Test func refundThatOnlyTheExportShowsCancelsNothing() throws {
        let shell = try shell()
        #expect(try advice([Self.charge(1), Self.charge(2)], in: shell) == [])
        #expect(
            try advice([Self.charge(1, refunded: 900), Self.charge(2, refunded: 300)], in: shell)
                == [Self.unclear("9.00", of: 1), Self.unclear("3.00", of: 2)])
    }

    /// The cancellations are repeated in the same steps, so the provider recognises its refunds.
    @Test func shopsRecordsShowWhichSeatsWereRefunded() throws {
        let changes = [
            Self.order(2, "bob", ["B-1", "B-2", "B-3"]), Self.order(2, "bob", ["B-1", "B-3"]),
            Self.order(2, "bob", ["B-1"]),
            Self.order(1, "ann", ["A-1", "A-2"], status: "cancelled"),
        ]
        let shell = try shell()
        #expect(
            try advice(
                [Self.charge(1), Self.charge(2, refunded: 600)], changes: changes, in: shell)
                == [
                    "cancel ord_1 again",
                    "cancel B-2 of ord_2 again", "cancel B-3 of ord_2 again",
                ])
        // The buyer has the seats, and a part of the money.
        #expect(
            try advice(
                [Self.charge(2, refunded: 900)], changes: Array(changes.prefix(1)), in: shell)
                == [Self.unclear("9.00", of: 2)])
    }

    @Test func comparisonAdvisesRepeatingALostExchange() throws {
        let former = #","exchange":{"order_id":"ord_1","seat_ids":["A-1"]}"#
        let changes = [
            Self.order(1, "ann", ["A-2"]), Self.order(3, "ann", ["D-1"], former),
        ]
        #expect(
            try advice([Self.charge(1), Self.charge(3)], changes: changes, in: shell()) == [
                "honour: the seats are kept, in exchange for A-1 of ord_1"
            ])
    }

    @Test func repeatedCancellationsKeepTheirFees() throws {
        let changes = [
            Self.order(2, ["B-1", "B-3"], 600, refunded: 300),
            Self.order(2, ["B-1"], 300, refunded: 500),
            Self.order(2, ["B-1"], 300, refunded: 500, status: "cancelled"),
        ].map { $0.replacing("ann", with: "bob") }
        #expect(
            try advice([Self.charge(2, refunded: 500)], changes: changes, in: shell()) == [
                "cancel B-2 of ord_2 again", "cancel B-3 of ord_2 again with --refund 2.00",
                "cancel B-1 of ord_2 again with --refund 0.00",
            ])
    }

    /// A seat of 450 became one of 1,350, and then one of 400. The second payment refunded 900.
    @Test func seatThatWasExchangedTwiceIsExchangedTwiceAgain() throws {
        let first = Self.exchange("A-1", of: 1)
        let changes = [
            Self.order(1, ["A-2"], 450, refunded: 0),
            Self.order(3, ["D-1"], 1_350, refunded: 0, first),
            Self.order(3, ["D-1"], 1_350, refunded: 900, first) + Self.refund(900, of: 3),
            Self.order(3, [], 0, refunded: 950, first, status: "cancelled"),
            Self.order(4, ["D-2"], 400, refunded: 0, Self.exchange("D-1", of: 3)),
        ]
        let charges = [Self.charge(1, refunded: 50), Self.charge(3, refunded: 900)]
        #expect(
            try advice(charges, changes: changes, in: shell()) == [
                "honour: the seats are kept, in exchange for A-1 of ord_1",
                "honour: the seats are kept, in exchange for D-1 of ord_3, "
                    + "after the lines of ord_3",
            ])
    }

    @Test func lostOrderThatWasCancelledGetsOnlyWhatWasDue() throws {
        let order = Self.order(3, ["D-1"], 900, refunded: 800, status: "cancelled")
        let changes = [order + Self.refund(800, of: 3), order]
        let shell = try shell()
        #expect(try advice([Self.charge(3, refunded: 800)], changes: changes, in: shell) == [])
        #expect(
            try advice([Self.charge(3)], changes: changes, in: shell) == [
                "refund 8.00 EUR: it was still due"
            ])
        let kept = Self.order(3, ["D-1"], 900, refunded: 0, status: "cancelled")
        #expect(try advice([Self.charge(3)], changes: [kept], in: shell) == [])
    }

    @Test func cashThatWasPaidOutIsNotPaidAgain() throws {
        let order = Self.order(9, ["C-1"], 900, refunded: 900, status: "cancelled")
            .replacing("ann", with: "joe")
        let changes = [order, order + Self.refund(900, of: 9, "succeeded", by: "external")]
        let advice = try advice([], changes: changes, in: shell())
        #expect(advice.count == 2 && advice.first == "cancel ord_9 again")
        #expect(advice.last?.hasPrefix("confirm the refund of 9.00 EUR for ord_9") == true)
    }

    /// The cluster has one refund of 9.00 in place of the two that were paid out.
    @Test(arguments: [(300, 0), (400, 1)])
    func cashRefundsMayHaveBecomeOne(second: Int, lineCount: Int) throws {
        let order = Self.order(14, ["G-1"], 900, refunded: 900, status: "cancelled")
        let other = Self.refund(second, of: 14, "succeeded", by: "external")
            .replacing("ref_14", with: "ref_15").replacing("R-1", with: "R-2")
        let changes = [
            order + Self.refund(600, of: 14, "succeeded", by: "external"), order + other,
        ]
        #expect(try advice([], changes: changes, in: shell()).count == lineCount)
    }

    @Test func orderThatWasPaidAtTheSecondTryIsLost() throws {
        #expect(
            try advice([Self.charge(13)], changes: [Self.order(13, "eve", ["F-1"])], in: shell())
                == ["honour: the seats are kept"])
    }

    @Test func aLostOrderIsHonouredIfItsSeatsAreFree() throws {
        let shell = try shell()
        let changes = [
            Self.order(3, "eve", ["D-1", "D-2"]), Self.order(4, "eve", ["B-1"]),
            Self.order(5, "joe", ["C-1"]), Self.order(6, "eve", ["C-1"]),
            Self.order(7, "eve", ["D-3"], status: "cancelled"),
            Self.order(8, "bob", ["B-1", "D-4"]),
        ]
        let charges = [3, 4, 5, 6, 7, 8, 10].map { Self.charge($0) }
        #expect(
            try advice(charges, changes: changes, in: shell) == [
                "honour: the seats are kept", "refund: somebody else has the seats",
                "unclear: joe has C-1 from ord_9. Does that honour this order?",
                "unclear: joe has C-1 from ord_9. Does that honour this order?",
                "unclear: bob has B-1 from ord_2. Does that honour this order?",
                "refund: the order was cancelled",
                "unclear: no order is known. Ask the buyer for the seats",
            ])
        // Buyers know the allotment's name.
        let codes = shell.requests.filter { $0.hasPrefix("PUT") }
        #expect(codes.count == 1)
        #expect(codes[0].hasPrefix(#"PUT /events/evt_1/allotments/paid {"code":""#))
        #expect(
            shell.requests.filter { $0.hasPrefix("POST") } == [
                #"POST /events/evt_1/blocks {"seat_ids":["D-1","D-2"],"allotment":"paid"}"#
            ])
    }

    /// Cash payments and free orders are in no provider's list.
    @Test func aLostOrderNeedsNoCharge() throws {
        let cash = Self.order(3, "eve", ["D-1"], by: "external")
        #expect(
            try advice([], changes: [cash], in: shell()) == ["honour: the seats are kept"])
    }

    /// The manual payment names the charge, regardless of who has the seats now.
    @Test func anOrderIsHonouredOnce() throws {
        let shell = try shell()
        let changes = [Self.order(12, "joe", ["C-1"])]
        #expect(try advice([Self.charge(12)], changes: changes, in: shell) == [])
        let exchanged = [Self.order(3, "ann", ["E-1"], Self.exchange)]
        #expect(try advice([], changes: exchanged, in: shell) == [])
    }

    /// The seats were refunded after the backup, and then somebody else bought them.
    @Test func lostOrderWaitsForTheCancellationThatFreesItsSeats() throws {
        #expect(
            try advice(
                [Self.charge(3), Self.charge(1, refunded: 900)],
                changes: [Self.order(3, "eve", ["A-1"])], in: shell()) == [
                    Self.unclear("9.00", of: 1),
                    "honour: the seats are kept, after the lines of ord_1",
                ])
    }

    /// A failed call says nothing about the seats.
    @Test func failedCallGivesNoAdvice() throws {
        func advice(_ answer: StubServer.Answer, event: String = "evt_1") throws -> [String] {
            let order = Self.order(3, "eve", ["D-1"]).replacing("evt_1", with: event)
            return try self.advice(
                [Self.charge(3)], changes: [order], in: shell { _ in answer })
        }
        let problem = #"{"code":"limit_exceeded","detail":"Too many allotments."}"#
        let failure = try advice(.json(.unprocessableContent, problem))
        let start = "run the command again, because this event isn't repaired"
        #expect(failure.count == 1)
        #expect(failure[0].hasPrefix(start) && failure[0].contains("Too many"), "\(failure)")
        #expect(try advice(.json(.notFound, "<html>"))[0].hasPrefix(start))
        #expect(try advice(.json(.ok, "{}"), event: "evt_2").map { $0.hasPrefix(start) } == [true])
        #expect(try advice(.json(.ok, "{}"), event: "evt_3")[0].hasPrefix("create this event"))
        #expect(
            try advice(.json(.conflict, #"{"code":"seats_unavailable"}"#)) == [
                "unclear: somebody is buying the seats. Compare again later"
            ])
    }

    @Test func comparisonWaitsWhenRateLimited() throws {
        let shell = try shell { $0 == 1 ? .limited(1) : .json(.ok, "{}") }
        let changes = [Self.order(3, "eve", ["D-1"])]
        #expect(
            try advice([Self.charge(3)], changes: changes, in: shell) == [
                "honour: the seats are kept"
            ])
        #expect(shell.requests.count { $0.hasPrefix("POST") } == 2)
    }

    @Test(arguments: [("cancelled", "cancel"), ("ended", "end")])
    func aShowThatWasStoppedForGoodIsStoppedAgain(status: String, verb: String) throws {
        let change = #"null,"event":{"event_id":"evt_1","status":"\#(status)"}"#
        let lines = try advice([], changes: [change], in: try shell())
        #expect(lines.count == 1 && lines[0].hasSuffix("holdfast event \(verb) evt_1"))
    }

    @Test(arguments: FeedKind.allCases)
    func comparisonKnowsEveryKindOfChange(_ kind: FeedKind) throws {
        let change = FeedChange(position: .end(of: .zero), at: .zero, kind: kind)
        let json = try JSONValue(parsing: change.json(in: .none, of: .first))
        #expect(ChangeType(rawValue: json["type"]?.text ?? "") != nil, "\(json)")
    }

    /// The refund of a lost order was covered by a dispute, and became due again after a late win.
    @Test(arguments: [("lost", []), ("won", ["refund 4.00 EUR: it was still due"])])
    func moneyThatABankHasReturnedIsNotRefunded(end: String, refunds: [String]) throws {
        func order(_ status: String) -> String {
            let disputes = #""disputes":[{"reference":"dp_1","status":"\#(status)","amount":900}],"#
            return Self.order(3, ["D-1"], 900, refunded: 400, status: "cancelled")
                .replacing(#""provider""#, with: disputes + #""provider""#)
        }
        let closed = #","type":"payment.dispute_closed","payment_id":"pay_3","outcome":"#
        let renewal = Self.refund(400, of: 3).replacing("ref_3", with: "ref_4")
        let changes = [
            order("lost") + closed + #""lost","at":"1""#,
            order("lost") + Self.refund(400, of: 3, "succeeded") + #","at":"2""#,
            order("won") + closed + #""won","at":"3""#, order("won") + renewal + #","at":"3""#,
        ]
        let lines = try advice(
            [Self.charge(3)], changes: Array(changes.prefix(end == "won" ? 4 : 2)), in: shell())
        #expect(lines.filter { $0.hasPrefix("refund") } == refunds)
    }

    @Test func aLostHandoverIsReported() throws {
        let changes = ["ann", "zoe"].map { Self.order(1, $0, ["A-1", "A-2"]) }
        #expect(
            try advice([], changes: changes, in: try shell()) == [
                #"give ord_1 to zoe again; run: holdfast order change ord_1 "#
                    + #"'{"user_id":"zoe","keep_tickets":true}'"#
            ])
    }

    /// An earlier repair has honoured order 3 as order 4, which its buyer has cancelled since.
    @Test func aSecondRestoreDoesNotHonourAnOrderAgain() throws {
        let honoured = Self.order(4, "cy", ["D-1"], status: "cancelled", by: "external")
            .replacing(
                #""provider":"external""#, with: #""provider":"external","reference":"ord_3""#)
        let changes = [Self.order(3, "cy", ["D-1"]), honoured]
        #expect(try advice([], changes: changes, in: try shell()) == [])
    }

    /// As above, but order 3 was an exchange for a seat that the cluster still has in order 1.
    @Test func aSecondRestoreRepeatsAnExchangeOnce() throws {
        let exchange = Self.exchange("A-2", of: 1)
        let honoured = ["confirmed", "cancelled"].map {
            Self.order(4, "ann", ["D-1"], exchange, status: $0, by: "external")
                .replacing(#""external""#, with: #""external","reference":"ord_3""#)
        }
        let changes = [Self.order(1, "ann", ["A-1"]), Self.order(3, "ann", ["D-1"], exchange)]
        let lines = try advice([], changes: changes + honoured, in: try shell())
        #expect(lines == ["honour: the seats are kept, in exchange for A-2 of ord_1"])
    }

    @Test func aLostEventsAdviceNamesItsTicketTypes() throws {
        let event =
            #"null,"event":{"event_id":"evt_3","name":"X","ticket_types":[{"id":"type-08a5e6"}]}"#
        let change = Self.order(3, "cy", ["D-1"]).replacing("evt_1", with: "evt_3")
        let lines = try advice([], changes: [change, event], in: try shell())
        #expect(lines.first?.contains("the ticket types type-08a5e6") == true)
    }

    @Test(arguments: ["A\nB", "AB", "[A,\nB]", #"{"data":[A]}{"data":[B]}"#, "\u{FEFF}A\r\nU\r\nB"])
    func changesAreReadInEveryLayout(_ layout: String) throws {
        let change = #"{"type":"order.confirmed",\#n"order":\#(Self.order(3, #"}\""#, ["d-1"]))}"#
        let text = layout.replacing("U", with: #"{"type":"seat.painted","cursor":"c"}"#)
            .replacing("B", with: #"{"type":"order.confirmed","data":A}"#)
            .replacing("A", with: change)
        let folder = try TemporaryDirectory()
        let file = try withExtendedLifetime(folder) {
            try ChangeFile(try folder.write("all", text))
        }
        #expect(file.changes.map(\.ownerID) == ["evt_1", "evt_1"])
    }
}
