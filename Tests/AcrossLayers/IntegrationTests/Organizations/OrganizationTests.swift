import HTTPProtocol
import Testing

/// One of everything that an organization can have.
private struct Belongings {
    let tenant: Tenant
    let layout, hold, order, lost, payment, refund, ticket, code, wish: String

    init(_ tenant: Tenant) throws {
        self.tenant = tenant
        let event = "/events/\(tenant.event)"
        layout = try #require(try tenant.ask(.get(event + "/seatmap"))["layout"]?["hash"]?.text)
        hold = try tenant.text("hold_id", tenant.hold(1))
        order = try tenant.sell(2)
        lost = try tenant.sell(7)
        code = try tenant.code(of: order)
        try tenant.ask(.post("/orders/\(try tenant.sell(3))/cancel")).expect(200)
        refund = try tenant.lastRefund()
        let invoiced = try tenant.text("hold_id", tenant.hold(4))
        payment = try tenant.text(
            "payment_id",
            .post("/reservations/\(invoiced)/commit", #"{"idempotency_key":"i","paying":{}}"#))
        try tenant.ask(Call(.put, event + "/queue", #"{"state":"paused"}"#)).expect(200)
        ticket = try tenant.text("ticket", .post(event + "/queue", #"{"user_id":"u"}"#))
        try tenant.ask(Call(.put, event + "/wishes", #"{"state":"open"}"#)).expect(200)
        wish = try tenant.text("wish_id", Self.wish(of: "u", at: event))
    }

    private static func wish(of user: String, at event: String) -> Call {
        .post(event + "/wishes", #"{"user_id":"\#(user)","pick":{"quantity":1,"price_max":0}}"#)
    }

    /// For each route with an id, a request that the owner may make. Destructive requests come
    /// last.
    var calls: [(route: String, call: Call)] {
        let event = "/events/\(tenant.event)"
        let hold = "/reservations/\(hold)"
        let paid = #""paid":{"method":"cash","reference":"r","amount":1000,"currency":"EUR"}"#
        let seats = Array(repeating: "[1,1]", count: 20).joined(separator: ",")
        let imported = #"{"orders":[{"user_id":"w","status":"cancelled","seats":[]}]}"#
        let drawing = "/venues/\(tenant.venue)/drawing"
        return [
            ("setDrawing", Call(.put, drawing, #"{"size":[9,9],"seats":{"S":{"A":[\#(seats)]}}}"#)),
            ("readDrawing", .get(drawing + "?consistency=linearizable")),
            ("admitGuests", .post(event + "/admissions", #"{"code":"\#(code)","scan_id":"1"}"#)),
            ("letOut", .delete(event + "/admissions/\(code)")),
            ("readAttendance", .get(event + "/admissions")),
            ("listTickets", .get(event + "/admissions/list")),
            ("searchTickets", .get(event + "/admissions/search?q=S-A-1")),
            ("readTicketEvent", .get(event + "/admissions/\(code)")),
            ("readVenue", .get("/venues/\(tenant.venue)")),
            ("amendVenue", Call(.patch, "/venues/\(tenant.venue)", #"{"name":"Ours"}"#)),
            ("readLayout", .get("/layouts/\(layout)")),
            ("createEvent", Tenant.newEvent(at: tenant.venue).with("Idempotency-Key", "other")),
            ("readEvent", .get(event)), ("amendEvent", Call(.patch, event, #"{"name":"Mine"}"#)),
            ("setBlocked", .post(event + "/blocks", #"{"seat_ids":["S-A-9"],"blocked":true}"#)),
            ("readSeatHistory", .get(event + "/seats/S-A-2/history")),
            ("readSeatMap", .get(event + "/seatmap")),
            ("followEvent", Call(.head, event + "/stream", "")),
            ("setAllotment", Call(.put, event + "/allotments/fans", #"{"code":"c"}"#)),
            ("listAllotments", .get(event + "/allotments")),
            ("setQueue", Call(.put, event + "/queue", #"{"state":"paused"}"#)),
            ("readQueue", .get(event + "/queue")),
            ("joinQueue", .post(event + "/queue", #"{"user_id":"v"}"#)),
            ("readTicket", .get(event + "/queue/\(ticket)")),
            ("listDrawEntries", .get(event + "/queue/entries")),
            ("setWishes", Call(.put, event + "/wishes", #"{"offer_seconds":9}"#)),
            ("readWishes", .get(event + "/wishes")), ("makeWish", Self.wish(of: "v", at: event)),
            ("readWish", .get(event + "/wishes/\(wish)")),
            ("withdrawWish", .delete(event + "/wishes/\(wish)")),
            ("listBallotEntries", .get(event + "/wishes/entries")),
            ("listBallotResults", .get(event + "/wishes/results")),
            ("listOpenWishes", .get(event + "/wishes/open")),
            ("readBallotHall", .get(event + "/wishes/hall")),
            ("hold", tenant.hold(5)), ("listUserHolds", .get(event + "/reservations?user_id=u")),
            ("readHold", .get(hold)), ("amendHold", Call(.patch, hold, #"{"extend_seconds":9}"#)),
            ("purchase", .post(hold + "/commit", #"{"idempotency_key":"p",\#(paid)}"#)),
            ("releaseHold", .delete(hold)),
            ("settlePayment", .post("/payments/\(payment)", #"{"status":"succeeded"}"#)),
            ("payOutRefund", .post("/payments/\(refund)/refunded", "{}")),
            (
                "reportPayout",
                .post("/payments/\(refund)/payout", #"{"status":"failed","reference":""}"#)
            ),
            (
                "reportDispute",
                .post(
                    "/payments/\(payment)/disputes",
                    #"{"status":"won","reference":"d","amount":1}"#)
            ),
            ("readOrder", .get("/orders/\(order)")),
            (
                "amendOrder",
                Call(.patch, "/orders/\(order)", #"{"user_id":"v","keep_tickets":true}"#)
            ),
            (
                "refundOrder",
                .post("/orders/\(order)/refunds", #"{"amount":1}"#).with("Idempotency-Key", "k")
            ),
            ("reissueOrder", .post("/orders/\(lost)/reissue").with("Idempotency-Key", "k")),
            ("cancelOrder", .post("/orders/\(order)/cancel")),
            ("bookOrders", .post(event + "/orders", imported).with("Idempotency-Key", "k")),
            ("listEventOrders", .get(event + "/orders")),
            ("listEventOrders", .get(event + "/orders").with("Accept", "text/csv")),
            ("suggestSeats", .get("/seat-suggestions?quantity=1&event_ids=\(tenant.event)")),
            ("readEventTotals", .get(event + "/totals")),
            ("listEventPayments", .get(event + "/payments")),
            ("listEventPayments", .get(event + "/payments").with("Accept", "text/csv")),
            ("resendTickets", .post(event + "/resend", #"{"email":"a@example.org"}"#)),
            ("readEventLog", .get(event + "/log")),
            ("readShop", .get("/shop?event_id=\(tenant.event)")),
            ("issueCertificate", .post(event + "/certificates")),
            ("readCertificate", .get(event + "/certificates/cert_\(tenant.event.dropFirst(4))")),
            ("revokeKey", .delete("/keys/\(tenant.admin.id)")),
        ]
    }

    /// For each list, one of the owner's ids that it contains.
    var lists: [(route: String, path: String, id: String)] {
        [
            ("listEvents", "/events", tenant.event), ("listUserOrders", "/users/u/orders", order),
            ("listVenues", "/venues", tenant.venue), ("searchOrders", "/orders/search?q=u", order),
            ("readLedger", "/ledger", tenant.event),
            ("listOpenRefunds", "/ledger/owed", tenant.event),
            ("listChanges", "/changes", tenant.event), ("listKeys", "/keys", tenant.admin.id),
        ]
    }
}

extension ClusterTests {
    @Suite struct OrganizationTests {
        /// Routes that reveal nothing about any organization, or only create something.
        private static let harmless: Set = [
            "createVenue", "issueKey", "readPaymentForm", "webhook", "health", "readiness",
            "leadership", "readDescription", "readBuyerPage", "readOperatorPage", "readPageFile",
            "readSeatingPlan", "beginSession", "setShop",
            "readOrganizerPage", "readDoorPage", "listGroups", "returnFromPayment",
            // test_health.py tries these with the keys of two organizations.
            "listProblems", "reportHealth",
        ]

        /// Every route that the node describes.
        private func routes(_ cluster: TestCluster) throws -> [(name: String, call: Call)] {
            guard case .object(let paths)? = try cluster.persist(.get("/openapi.json"))["paths"]
            else { return [] }
            return paths.flatMap { path in
                HTTPMethod.allCases.compactMap { method in
                    path.value["\(method.name)".lowercased()]?["operationId"]?.text.map {
                        ($0, Call(method, path.key.replacing("{id}", with: "2"), ""))
                    }
                }
            }
        }

        @Test func organizationsCannotReachEachOtherByAnyRoute() throws {
            try withCluster(.three, .late) { cluster in
                let follower = try cluster.awaitReady() % 3 + 1
                let globe = try Belongings(Tenant("globe", in: cluster))
                let rose = try Tenant("glob", seats: 21, in: cluster)
                #expect(rose.venue != globe.tenant.venue && rose.event != globe.tenant.event)
                let sold = try rose.sell(2)
                try rose.ask(.post("/orders/\(try rose.sell(9))/cancel")).expect(200)
                func ask(_ call: Call, _ tenant: Tenant) throws -> Answer {
                    try cluster.persist(call.key(tenant.admin.text), startingAt: follower)
                }
                var tried = Self.harmless
                for (route, call) in try routes(cluster)
                where call.path.hasPrefix("/cluster") || call.path.hasPrefix("/metrics") {
                    #expect(try ask(call, rose).status == 403, "\(route)")
                    tried.insert(route)
                }
                for (route, path, id) in globe.lists {
                    let separator = path.contains("?") ? "&" : "?"
                    let list = Call.get(path + separator + "consistency=linearizable")
                    #expect(try ask(list, globe.tenant).text.contains(id), "\(route)")
                    #expect(try cluster.persist(list.asAdmin).text.contains(id), "\(route)")
                    let foreign = try ask(list, rose)
                    #expect(!foreign.elements.isEmpty && !foreign.text.contains(id), "\(route)")
                    tried.insert(route)
                }
                try ask(rose.hold(6, exchanging: (globe.order, 2)), rose).expect(422)
                try ask(rose.hold(6, exchanging: (sold, 2)), rose).expect(201)
                let order = "/orders/\(globe.order)"
                try ask(Call(.patch, order, #"{"holder":{"name":"N"}}"#), globe.tenant).expect(200)
                for tenant in [rose, globe.tenant] {
                    #expect(try ask(.get(order), globe.tenant)["holder"] != nil)
                    try ask(.delete("/users/u/personal-data"), tenant).expect(204)
                }
                #expect(try ask(.get(order), globe.tenant)["holder"] == nil)
                tried.insert("erasePersonalData")
                try cluster.persist(rose.hold(7, exchanging: (globe.order, 2)).asAdmin).expect(422)
                let intruder = #"{"name":"n","role":"admin","organization":"globe"}"#
                try ask(.post("/keys", intruder), rose).expect(403)
                let own = try ask(.post("/keys", #"{"name":"n","role":"admin"}"#), rose)
                #expect(own["organization"]?.text == "glob")
                for (route, call) in globe.calls {
                    // The owner's read fills the caches.
                    if call.method == .get { _ = try ask(call, globe.tenant) }
                    let foreign = try ask(call, rose)
                    #expect(foreign.status == 404, "\(route): \(foreign.text)")
                    let answer = try ask(call, globe.tenant)
                    #expect(answer.header("Idempotent-Replayed") == nil, "\(route)")
                    // This event has no draw, is still on sale, and its hold is booked by now.
                    let isRefused =
                        ["listDrawEntries", "releaseHold"].contains(route)
                        || route.contains("Ballot") || route.contains("Certificate")
                    #expect(
                        isRefused ? answer["detail"] != foreign["detail"] : answer.status < 300,
                        "\(route): \(answer.text)")
                    tried.insert(route)
                }
                #expect(tried.symmetricDifference(try routes(cluster).map(\.name)) == [])
                #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
            }
        }
    }
}
