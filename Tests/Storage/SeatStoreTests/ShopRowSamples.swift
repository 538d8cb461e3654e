import Inventory
import Primitives

extension RowSample {
    static let shops: [RowSample] = {
        var shop = Shop(of: "globe")
        shop.name = "n"
        shop.contact = "c"
        shop.color = "#7a1f2b"
        shop.priceNote = "VAT"
        shop.termsURL = "/t"
        shop.privacyURL = "/p"
        shop.logoURL = "/l"
        shop.requiresEmail = true
        let shops = RowSample("6a18edf shops", shard: .system) {
            $0.features.shops = [Shop(of: nil), shop]
        }
        shop.language = "de"
        let german = RowSample("772d743 shop with a language", shard: .system) {
            $0.features.shops = [shop]
        }
        let events = others(
            "6a18edf event", \.events, event(1, seats: 5),
            ["described": { ($0.content.description, $0.content.imageURL) = ("A\nplay", "/i") }])
        let allotments = others(
            "6a18edf allotment", \.features.allotments.rows,
            AllotmentRow(eventNumber: 1, number: 1, name: "a"),
            ["then public": { $0.afterClosing = .public }])
        return [shops, german] + events + allotments
            + others(
                "772d743 event", \.events, event(1, seats: 5),
                ["with sellers' types": { $0.content.sellersTypes = ["school"] }])
            + others(
                "772d743 payment", \.payments, payment(1, order: 1),
                ["reserved": { $0.reservedUntil = WallTime(9) }])
            + others(
                "9308924 payment", \.payments, payment(1, order: 1),
                [
                    "with refused reports": { row in
                        row.refusedReports = RefusedReport.Cause.allCases.filter { $0 != .showOver }
                            .prefix(4).map {
                                RefusedReport(reference: "r", cause: $0)
                            }
                    }
                ])
    }()

    static let sellersReports: [RowSample] = {
        let refused = RefusedReport(reference: "r", cause: .eventArchived)
        let payouts = Payout.Status.allCases.map { status in
            var payout = Payout.blank
            payout.reference = "r"
            payout.status = status
            payout.amount = 5
            payout.method = status == .succeeded ? "cash" : nil
            return payout
        }
        return others(
            "b56d5e1 payment", \.payments, payment(1, order: 1),
            [
                "with a reporter": { $0.reporter = "till" },
                "refused when archived": { $0.refusedReports = [refused] },
            ])
            + others(
                "b56d5e1 refund", \.refunds, refund(1, payment: 1),
                ["with payouts": { $0.payouts = payouts }])
            + others(
                "d1aa91a payment", \.payments, payment(1, order: 1),
                ["with an added reference": { $0.addedReference = "pi_1" }])
            + others(
                "unreleased payment", \.payments, payment(1, order: 1),
                [
                    "ending with the show": { $0.endsWithShow = true },
                    "refused after the show": {
                        $0.endsWithShow = true
                        $0.refusedReports = [RefusedReport(reference: "r", cause: .showOver)]
                    },
                ])
    }()
}
