import CommandSupport
import Primitives
import TestSupport
import Testing

@testable import Organizer

/// Reading a provider's list of charges.
struct ChargeFileTests {
    private func read(_ text: String, for use: ChargeFile.Purpose = .repair) throws -> ChargeFile {
        let folder = try TemporaryDirectory()
        return try withExtendedLifetime(folder) {
            try ChargeFile(try folder.write("payments.csv", text), for: use)
        }
    }

    @Test func stripesExportIsRead() throws {
        let file = try read(
            """
            id,Created date (UTC),Amount,Amount Refunded,Currency,Captured,Status,\
            Customer Email,holdfast_attempt (metadata)
            ch_1,2026-12-01 10:00:00,"1,090.00",0.00,eur,true,Paid,a@b.c,pay_1
            ch_2,2026-12-01 10:00:01,4500,0,jpy,true,Paid,,pay_2
            ch_3,2026-12-01 10:00:02,45.00,0.00,eur,true,Paid,,
            ch_4,2026-12-01 10:00:03,45.00,0.00,eur,false,Failed,,pay_4
            ,2026-12-01 10:00:04,45.00,,eur,,requires_payment_method,,pay_5
            ch_6,2026-12-01 10:00:05,"45,00","5,00",eur,true,Paid,,pay_6

            """)
        #expect(file.charges.map(\.id) == ["ch_1", "ch_2", "ch_6"])
        #expect(file.charges.map(\.amount) == [109_000, 4_500, 4_500])
        #expect(file.charges.map(\.refunded) == [0, 0, 500])
        #expect(file.charges[0].names == ["pay_1", "ch_1"] && file.charges[0].payer == "a@b.c")
        #expect(file.foreignCount == 1)
    }

    @Test(arguments: [",", ";", "\t", " , "])
    func stripesExportIsReconciledWithoutOurMetadata(separator: String) throws {
        let export = """
            id,Amount,Amount Refunded,Currency,Status,Disputed Amount,Dispute Status,\
            PaymentIntent ID,payment_id (metadata)
            ch_1,90.00,10.00,eur,Paid,50.00,lost,pi_1,pay_1
            ch_2,90.00,0.00,eur,Paid,90.00,won,pi_2,
            ch_3,90.00,0.00,eur,Paid,90.00,needs_response,pi_3,
            py_4,90.00,0.00,eur,Pending,,,pi_4,

            """.replacing(",", with: separator)
        let file = try read("Payments, January\n\n" + export + export, for: .reconciliation)
        #expect(file.charges.map(\.net) == [3_000, 9_000, 9_000])
        #expect(file.charges.first?.names == ["pi_1", "ch_1", "pay_1"])
    }

    @Test(arguments: ["appeal_needs_response", "appeal_under_review"])
    func anAppealIsAnOpenDispute(_ status: String) throws {
        let file = try read(
            "id,Amount,Amount Refunded,Currency,Dispute Status\nch_1,90.00,0,eur,\(status)",
            for: .reconciliation)
        #expect(file.charges.map(\.dispute) == [.undecided])
        #expect(file.charges.allSatisfy { $0.unknownStatuses.isEmpty && $0.net == 9_000 })
    }

    @Test func theMetadataOfAShopsOwnCheckoutIsRead() throws {
        let file = try read(
            """
            id,Amount,Amount Refunded,Currency,Status,PaymentIntent ID,payment_id (metadata),\
            event_id (metadata),seat_ids (metadata),user_id (metadata)
            ch_1,90.00,0,eur,Paid,pi_1,pay_1,evt_1, A-1  A-2,ann
            ch_2,90.00,0,eur,Disputed,pi_2,pay_2,,,
            py_3,90.00,0,eur,Pending,pi_3,,evt_1,A-3,bob
            ch_4,90.00,0,eur,Paid,pi_4,17,gig,front,cy
            """)
        let purchases = file.charges.compactMap(\.purchase)
        #expect(purchases.map(\.reference) == ["pi_1", "pi_2", "pi_3"] && file.foreignCount == 1)
        let hall: Set = ["A-1", "A-2", "A-3"]
        #expect(purchases.map { $0.seats(in: hall) } == [["A-1", "A-2"], nil, ["A-3"]])
        #expect(purchases.map(\.isDisputed) == [false, true, false])
        #expect(purchases.map(\.isUnderWay) == [false, false, true])
    }

    @Test(arguments: [ChargeFile.Purpose.repair, .reconciliation])
    func ourOwnColumnsMayNameSeats(purpose: ChargeFile.Purpose) throws {
        let file = try read(
            """
            reference,amount,currency,refund_of,payment_id,event_id,seat_ids,user_id
            tr_1,80,EUR,,pay_1,evt_1,A-1 A-2,ann
            re_1,40,EUR,tr_1,,,,
            """, for: purpose)
        #expect(file.charges.map(\.net) == [4_000])
        #expect(file.charges[0].purchase?.seats == (purpose == .repair ? "A-1 A-2" : nil))
    }

    /// The notes, if present, identify our payment.
    @Test func razorpaysExportIsRead() throws {
        let file = try read(
            """
            id,amount,currency,status,order_id,amount_refunded,captured,email,notes
            pay_N1,1499.00,INR,captured,order_2,99.00,1,a@b.c,"{""holdfast_attempt"":""pay_1""}"
            pay_N2,1499.00,INR,failed,order_3,0.00,0,,[]
            pay_N3,1499.00,INR,captured,order_4,0.00,1,,[]

            """)
        #expect(file.charges.map(\.id) == ["pay_N1", "pay_N3"])
        #expect(file.charges.map(\.isOurs) == [true, false])
        #expect(file.charges[0].refunded == 9_900)
        #expect(file.charges[0].names == ["pay_1", "order_2", "pay_N1"])
    }

    /// Razorpay's documentation has other column names, and no column for refunds.
    @Test func razorpaysReportIsRead() throws {
        let file = try read(
            """
            Payment ID,Order ID,Amount,Currency,Status,Created At,Captured At
            pay_N1,order_2,1499.00,INR,captured,1,2
            pay_N2,order_3,1499.00,INR,refunded,1,2

            """)
        #expect(file.charges.map(\.names) == [["order_2", "pay_N1"], ["order_3", "pay_N2"]])
        #expect(file.charges.map(\.refunded) == [0, 149_900])
    }

    @Test func aSpreadsheetsSemicolonsAreRead() throws {
        let file = try read("id;amount;amount_refunded;currency;order_id\npay_1;45,00;0,00;eur;\n")
        #expect(file.charges.map(\.amount) == [4_500])
    }

    private static let head = "id,amount,amount_refunded,currency,order_id\n"
    private static let ownHead = "reference,amount,currency,refund_of\n"

    @Test(arguments: ["\"1\u{A0}280,50 €\",EUR", "CHF 1'280.50,CHF", "128050.00,JPY"])
    func aSpreadsheetsFormattedAmountIsRead(_ cells: String) throws {
        #expect(try read(Self.ownHead + "ch_1,\(cells),").charges.map(\.amount) == [128_050])
    }

    /// Otherwise the repair would close a refund that the buyer never got.
    @Test func failedRowsOfAShopsListAreLeftOut() throws {
        let file = try read(
            """
            reference,amount,currency,refund_of,status
            ch_1,80,EUR,,paid
            re_1,40,EUR,ch_1,failed
            ch_2,80,EUR,,failed
            """)
        #expect(file.charges.map(\.net) == [8_000])
    }

    @Test func aShopsChargeThatIsMarkedAsRefundedHasGoneBack() throws {
        let file = try read(
            """
            reference,amount,currency,refund_of,status
            ch_1,80,EUR,,refunded
            ch_2,80,EUR,,refunded
            re_2,30,EUR,ch_2,refunded
            """)
        #expect(file.charges.map(\.net) == [0, 5_000])
    }

    /// The exports overlap, and the status has changed in between.
    @Test func aKnownStatusDoesNotHideAnUnknownOneOfTheSameCharge() throws {
        let exports = [
            "reference,amount,currency,refund_of,status\nch_1,8,EUR,,paid\nch_1,8,EUR,,reversed",
            "id,amount,amount_refunded,currency,status\nch_1,8,0,eur,paid\nch_1,8,0,eur,reversed",
        ]
        for export in exports {
            let charges = try read(export, for: .reconciliation).charges
            #expect(charges.flatMap(\.unknownStatuses).map(\.word) == ["reversed"])
        }
    }

    /// Otherwise the repair would have the refund paid again.
    @Test func aRefundWithoutAnIDStillCounts() throws {
        let file = try read(Self.ownHead + "ch_1,80,EUR,\n,30,EUR,ch_1\n,Total,,")
        #expect(file.charges.map(\.net) == [5_000] && file.warnings.count == 2)
    }

    @Test(arguments: [
        "id,amount,currency,status,order_id\ntr_1,45.00,EUR,paid,ord_1",
        "payment_id,amount,currency,status,order_id\npay_1,4500,EUR,succeeded,ord_1",
        "id,amount,amount_refunded,currency,status\ntr_1,45.00,0,EUR,paid",
    ])
    func anotherProvidersExportIsNotReadAsStripesOrRazorpays(_ text: String) {
        let error = #expect(throws: CommandError.self) { try read(text, for: .reconciliation) }
        #expect(error?.reason.contains("neither Stripe's nor Razorpay's") == true)
    }

    @Test(arguments: ["expired", "expired=lost", "=failed"])
    func aStatusWithoutItsMeaningIsAMisuse(_ setting: String) {
        let error = #expect(throws: CommandError.self) { try StatusWords([setting]) }
        #expect(error?.isMisuse == true)
    }

    /// Otherwise a charge would be misread.
    @Test(
        arguments: [
            ("id,Amount,Amount Refunded,Currency\nch_1,1.00,0,eur", "(metadata)"),
            (
                "id,Amount,Amount Refunded,Currency,payment_id (metadata)\nch_1,1,0,eur,pay_1",
                "PaymentIntent ID"
            ),
            ("id,Amount,Currency\nch_1,1.00,eur", "no column amount_refunded"),
            (head + "a,1.00,0,eur,b\nc,\"1,200\",0,eur,d", "line 3"),
            (head + "a,1.00,0,eur,\"b\nc,1.00,0,eur,d", "line 2"), (head + "a,,0,eur,b", "line 2"),
            (#"{"data":[{"payment_id":"a"}]}"#, "without an amount"),
            (#"{"data":[{"amount":1}]}"#, "or an id"),
            (#"{"data":[{"payment_id":"a","amount":1,"amount_refunded":"1"}]}"#, "an amount"),
            (#"{"data":[],"has_more":true}"#, "first page"),
            (ownHead + "re_1,1.00,EUR,ch_1", "not that charge"),
            (ownHead + "ch_1,1.00,EUR,\nch_1,2.00,EUR,", "twice"),
            (ownHead + "ch_1,1,50,EUR,", "line 2"), (ownHead + "ch_1,1 50,EUR,", "1 50 is not"),
        ])
    func missingColumnOrValueIsAnError(_ text: String, _ reason: String) {
        let error = #expect(throws: CommandError.self) { try read(text) }
        #expect(error?.reason.contains(reason) == true, "\(error?.reason ?? "")")
    }
}
