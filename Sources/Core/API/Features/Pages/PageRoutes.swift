import HTTPProtocol

extension RouteGroup {
    /// Pages for browsers.
    static let pages = RouteGroup(
        routes: [
            Route(
                .readBuyerPage, .get, "/", for: .open, "Load the page for buyers",
                [.long, .tagged], answers: [.other("text/html")]
            ) { _, _ in .page },
            Route(
                .readOperatorPage, .get, "/operate", for: .open, "Load the page for operators",
                [.tagged], answers: [.other("text/html")]
            ) { _, _ in .page },
            Route(
                .readOrganizerPage, .get, "/organize", for: .open, "Load the page for organizers",
                [.tagged], answers: [.other("text/html")]
            ) { _, _ in .page },
            Route(
                .readDoorPage, .get, "/door", for: .open, "Load the page that scans tickets",
                [.tagged], answers: [.other("text/html")]
            ) { _, _ in .page },
            Route(
                .readPageFile, .get, "/pages/{folder}/{file}",
                [.text().such(as: "buyer"), .text().such(as: "app.js")], for: .open,
                "Load a part of these pages", [.long, .tagged],
                answers: [.other("text/javascript").or("text/css")]
            ) { _, _ in .page },
            // The page finds its purchase by itself, and the provider is asked for the result.
            Route(
                .returnFromPayment, .post, "/payments/window/return", for: .open,
                "Lead a buyer from the provider's page back to the page for buyers", [.anyNode],
                answers: [DescribedAnswer(status: .seeOther, contents: [])]
            ) { request, _ in
                .respond(
                    request.incoming.response(.seeOther) { $0.add("Location", "/?payment_intent") })
            },
        ],
        documents: [])
}
