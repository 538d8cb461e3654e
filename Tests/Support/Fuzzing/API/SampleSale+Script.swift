// The requests that create the sample sale. `SampleSale.play` explains how they are written.
extension SampleSale {
    static let script = catalog + orders + crowds + keys

    /// Requests that would use up what the script has left for them, or that change nothing.
    static let furtherSamples = [
        hold(#""seat_ids":["STALLS-A-~"],"tickets":{"STALLS-A-~":"child"},\#(annotations)"#),
        hold(#""seat_ids":["STALLS-B-~"],\#(exchange("STALLS-A-1"))"#),
        hold(#""seat_ids":["STALLS-B-~"],\#(exchange("STALLS-A-1"))"#, at: "wished"),
        "hold $event as:nobody "
            + #"{"client_reservation_id":"h~","user_id":"u~","pick":{"quantity":1}}"#,
        #"amendHold $hold {"extend_seconds":60,"add_seat_ids":["STALLS-B-~"]}"#,
        #"amendHold $hold {"release_seat_ids":["STALLS-B-2"],"holder":{"name":"Ann"}}"#,
        #"purchase $hold {"payment_token":"tok_visa","idempotency_key":"k~"}"#,
        #"purchase $hold {"payment_token":"tok_3ds_5000","idempotency_key":"k~"}"#,
        #"purchase $hold {"paying":{"seconds":600},"idempotency_key":"k~"}"#,
        #"purchase $hold {"paid":\#(cash(9_000)),"idempotency_key":"k~"}"#,
        #"settlePayment $invoice {"status":"succeeded","reference":"R"}"#,
        #"payOutRefund $refund {"reference":"R"}"#,
        #"settlePayment $invoice {"status":"succeeded","reference":"~","refund_if_unused":true}"#,
        #"reportPayout $refund {"status":"failed","reference":"R"}"#,
        #"reportDispute $invoice {"status":"lost","reference":"D","amount":100}"#,
        "admitGuests $event "
            + #"{"admissions":[{"code":"$code","admitted_at":"2026-11-22T10:00:00Z"}]}"#,
        #"amendOrder $order {"user_id":"bob"}"#,
        #"resendTickets $event {"email":"ann@example.org"}"#, "beginSession",
        #"setShop {"name":"Globe ~","logo_url":"/logo.png"}"#, "readShop",
        #"refundOrder $order {"amount":100}"#,
        #"bookOrders $event {"orders":[{"user_id":"~","status":"cancelled","#
            + #""seats":[{"seat_id":"STALLS-A-1","amount":100}],"payments":[{"amount":100}],"#
            + #""refunds":[{"amount":60,"status":"due"}]}]}"#,
        #"reissueOrder $sold {"user_id":"bob","holder":{"name":"Bob"}}"#,
        #"cancelOrder $order {"seat_ids":["STALLS-A-1"],"refund":100}"#,
        #"amendEvent $event {"prices":{"*":4000},"ends_at":"2027-01-16T22:00:00Z"}"#,
        #"amendEvent $queued {"cancel_at":"2999-01-01T00:00:00Z"}"#,
        #"amendEvent $queued {"status":"cancelled"}"#,
        #"readSeatingPlan {"text":"Section,Row,Seat\nStalls,A,1-24"}"#,
        webhook("payment", #""status":"succeeded","amount_refunded":0"#),
        webhook("refund", #""status":"failed","refund_id":"re_1","holdfast_refund_id":"$refund""#),
        webhook("dispute", #""status":"open","dispute_id":"dp_1""#),
        "readLayout $layout", "readDrawing $small", "readSeatHistory $event STALLS-A-1",
        "listUserOrders ann",
        "readQueue $queued", "readTicket $queued $ticket", "listDrawEntries $queued",
        "readWishes $wished", "readWish $wished $wish", "listBallotEntries $wished",
        "listBallotResults $wished", "readBallotHall $wished", "withdrawWish $wished $wish",
        "readCertificate $closed $certificate", "letOut $event $code", "erasePersonalData ann",
        "readTicketEvent $event $code", "listOpenWishes $wished",
        "readLedger", "listOpenRefunds", "listChanges", "listChanges as:$ann",
        "listEventOrders $event", "searchOrders", "readEventTotals $event",
        "suggestSeats event_ids=$event,$event",
        "listEventOrders $event as:$till",
    ]

    private static let box = """
        {"id":"BOX","name":"Box",
        "rows":[{"id":"C","seats":["1",null,{"id":"2","accessible":true}]}]}
        """

    private static let hall = """
        {"name":"Hall ~","time_zone":"Europe/Berlin","sections":[{"id":"STALLS","name":"Stalls",
        "rows":[{"id":"A","seats":{"from":1,"to":300}},{"id":"B","seats":{"from":1,"to":300}}]},
        \(box),{"id":"PIT","name":"Pit","standing":40}]}
        """

    private static let catalog = [
        "createVenue \(hall) -> venue=venue_id layout=layout_hash",
        #"createVenue {"name":"Box","sections":[\#(box)]} -> small=venue_id"#,
        """
        setDrawing $small {"size":[400,300],"seats":{"BOX":{"C":[[1,2],[3,4]]}},
        "shapes":[{"points":[[80,20],[300,20],[300,90]],"text":"Stage"}]}
        """,
        event("event", #""ticket_types":[{"id":"adult","name":"Adult"},\#(child)]"#),
        event("queued", #""on_sale_at":"2026-11-22T10:36:30Z""#),
        event("wished", #""on_sale_at":"2026-11-22T10:36:30Z""#),
        event("closed", #""off_sale_at":"2026-11-22T10:36:30Z""#),
        #"setAllotment $event fans {"code":"F4N","closes_at":"2027-01-01T00:00:00Z"}"#,
        #"setBlocked $event {"seat_ids":["BOX-C-1"],"blocked":true,"allotment":"fans"}"#,
    ]

    private static let annotations =
        #""reference":"R","metadata":{"a":"b"},"holder":{"name":"Ann","email":"ann@example.org"}"#
    private static let child = #"{"id":"child","name":"Child","prices":{"*":1000}}"#

    private static let orders = [
        hold(#""seat_ids":["STALLS-B-1","STALLS-B-2"]"#) + " -> hold=hold_id",
        hold(#""seat_ids":["STALLS-A-1","STALLS-A-2","STALLS-A-3"],\#(annotations)"#)
            + " -> first=hold_id",
        #"purchase $first {"payment_token":"tok_visa","idempotency_key":"k~"}"#
            + " -> order=order_id code=code",
        "listEventPayments $event -> payment=payment_id",
        hold(#""seat_ids":["STALLS-A-~"],"amounts":{"STALLS-A-~":500}"#) + " -> second=hold_id",
        #"purchase $second {"paid":\#(cash(500)),"idempotency_key":"k~"} -> sold=order_id"#,
        "cancelOrder $sold {}", "listEventPayments $event -> refund=refund_id",
        hold(#""pick":{"quantity":2,"sections":["STALLS"]}"#)
            + " -> third=hold_id",
        #"purchase $third {"paying":{},"idempotency_key":"k~"} -> invoice=payment_id"#,
        hold(#""seat_ids":["STALLS-B-~"],\#(exchange("STALLS-A-2"))"#),
        hold(#""seat_ids":["STALLS-B-~"],\#(exchange("STALLS-A-3"))"#, at: "closed"),
        #"admitGuests $event {"code":"$code","gate":"North","scan_id":"s~"}"#,
    ]

    private static let crowds = [
        #"setQueue $queued {"state":"open","draw":true,"rate_per_second":5,"active_max":10}"#,
        #"joinQueue $queued {"user_id":"u~"} -> ticket=ticket"#,
        #"setWishes $wished {"state":"open","order":"lot","offer_seconds":900}"#,
        #"makeWish $wished {"user_id":"u~","pick":{"quantity":2}} -> wish=wish_id"#,
        "wait", "amendEvent $closed {\"status\":\"ended\"}", "wait", "wait", "wait", "wait", "wait",
        "issueCertificate $closed -> certificate=certificate_id",
    ]

    private static let keys = [
        #"issueKey {"name":"ann~","role":"admin","organization":"globe"} -> ann=key key=key_id"#,
        #"issueKey {"name":"till~","role":"seller","expires_at":"2027-01-01T00:00:00Z"}"#
            + " -> till=key",
        #"createVenue as:$ann \#(hall)"#,
    ]

    private static func event(_ name: String, _ fields: String) -> String {
        """
        createEvent {"name":"Show","venue_id":"$venue","starts_at":"2027-01-16T19:30:00Z",
        "currency":"EUR","prices":{"STALLS":4500,"*":3000},"max_seats_per_user":500,
        "hold_ttl_seconds":{"min":60,"default":900,"max":900},\(fields)} -> \(name)=event_id
        """
    }

    private static func hold(_ fields: String, at event: String = "event") -> String {
        #"hold $\#(event) {"client_reservation_id":"h~","user_id":"ann",\#(fields)}"#
    }

    private static func exchange(_ seat: String) -> String {
        #""exchange":{"order_id":"$order","seat_ids":["\#(seat)"]}"#
    }

    private static func cash(_ amount: Int) -> String {
        #"{"method":"cash","reference":"R","amount":\#(amount),"currency":"EUR"}"#
    }

    private static func webhook(_ object: String, _ fields: String) -> String {
        """
        webhook simulated {"id":"evt_~","type":"t","created":1795343730,
        "data":{"object":"\(object)","payment_id":"pi_1",
        "attempt_id":"$payment","amount":13500,"currency":"EUR",\(fields)}}
        """
    }
}
