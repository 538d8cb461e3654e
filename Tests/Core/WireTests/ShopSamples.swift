import Inventory
import Primitives

extension CommandSamples {
    static let shops: [Sample] = {
        let venue = VenueID(group: .first, shard: .system, bits: 9)
        let publication = PublishVenue(
            venue: venue, owner: "o", name: "n", partCount: 1, layoutHash: 2, bodyHash: 3)
        let event = CreateEvent(
            event: id(1), owner: "o", bodyHash: 3, name: "n", venue: venue, startsAt: WallTime(9),
            onSaleAt: nil, currency: "EUR", prices: [],
            ttl: HoldTTL(minSeconds: 1, defaultSeconds: 2, maxSeconds: 3), maxSeatsPerUser: nil)
        let checkout = BeginPayment(
            hold: id(1), key: "k", token: "", provider: "external", payment: id(2), order: id(3),
            deadline: .seconds(9), deadlineRule: .free)
        let booking = BookPaid(
            hold: id(1), key: "k", payment: id(2), order: id(3), method: "cash", reference: "r",
            amount: 500, currency: "EUR")
        let report = SettlePayment(payment: id(2), isPaid: true, reference: "r")
        let forms: [[Sample]] = [
            CommandForms("6a18edf", "setShop", Shop(of: nil), system: { .setShop($0) }).with([
                "everything": { shop in
                    shop.organization = "o"
                    shop.name = "n"
                    shop.contact = "c"
                    shop.color = "#"
                    shop.termsURL = "/t"
                    shop.privacyURL = "/p"
                    shop.logoURL = "/l"
                    shop.priceNote = "VAT"
                    shop.requiresEmail = true
                }
            ]),
            CommandForms("772d743", "setShop", Shop(of: nil), system: { .setShop($0) })
                .only(["language": { $0.language = "de" }]),
            CommandForms("772d743", "createEvent", event, { .createEvent($0) })
                .only(["sellers' types": { $0.sellersTypes = ["school"] }]),
            CommandForms("772d743", "amendEvent", AmendEvent(event: id(1)), { .amendEvent($0) })
                .only(["sellers' types": { ($0.sellersTypes, $0.publicTypes) = (["a"], ["b"]) }]),
            CommandForms("772d743", "beginCheckout", checkout, { .beginPayment($0) })
                .only(["reservation": { $0.isPayLater = true }]),
            CommandForms("8ba0282", "beginCheckout", checkout, { .beginPayment($0) })
                .only([
                    "expected amount": { $0.expectedAmount = -500 },
                    "inherited": { $0.inherited = Annotations(reference: "r") },
                ]),
            CommandForms("8ba0282", "bookPaid", booking, { .bookPaid($0) })
                .only([
                    "expected amount": { $0.expectedAmount = 500 },
                    "inherited": { $0.inherited = Annotations(reference: "r") },
                ]),
            CommandForms("772d743", "settlePayment", report, { .settlePayment($0) })
                .only(["method": { $0.method = "cash" }]),
            CommandForms("8ba0282", "settlePayment", report, { .settlePayment($0) })
                .only([
                    "expected amount": { $0.expectedAmount = 500 },
                    "inherited": { $0.inherited = Annotations(reference: "r") },
                ]),
            CommandForms(
                "8ba0282", "settleRefund",
                ObserveRefund(refund: id(2), reference: "r", status: .paidOut),
                { .observeRefund($0) }
            ).only(["method": { $0.method = "cash" }]),
            CommandForms(
                "9308924", "settleRefund",
                ObserveRefund(refund: id(2), reference: "r", status: .paidOut),
                { .observeRefund($0) }
            ).only(["expected amount": { $0.expectedAmount = 500 }]),
            CommandForms("6a18edf", "publishVenue", publication, system: { .publishVenue($0) })
                .only(["address": { $0.address = "a" }]),
            CommandForms(
                "6a18edf", "amendVenue", AmendVenue(venue: venue), system: { .amendVenue($0) }
            ).only(["address": { $0.address = "a" }]),
            CommandForms("6a18edf", "createEvent", event, { .createEvent($0) })
                .only(["description": { ($0.description, $0.imageURL) = ("d", "/i") }]),
            CommandForms("6a18edf", "amendEvent", AmendEvent(event: id(1)), { .amendEvent($0) })
                .only(["description": { ($0.description, $0.imageURL) = ("d", .some(nil)) }]),
            CommandForms(
                "6a18edf", "setAllotment", SetAllotment(event: id(1), name: "a"),
                { .setAllotment($0) }
            ).only([
                "then": { $0.afterClosing = .public },
                "then taken away": { $0.afterClosing = .some(nil) },
            ]),
        ]
        return forms.flatMap(\.self)
    }()
}
