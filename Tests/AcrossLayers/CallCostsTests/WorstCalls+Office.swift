import API
import Inventory
import Primitives

// Calls about orders, and operators' calls.
extension WorstCalls {
    private var seasonsSuggestion: String {
        let dates = repeatElement(path(.sold, "").dropFirst("/events/".count), count: 30)
        return "/seat-suggestions?quantity=2&event_ids=" + dates.joined(separator: ",")
    }

    /// As many orders as a request may have, at seats that no other call takes.
    var statedOrders: [Call] {
        let orders = (10..<10 + BookOrders.ordersMax).map { number in
            let seats = [0, 1].map {
                #"{"seat_id":"S-A-7\#(number % 100 + 100 * $0 + 100)@","amount":5}"#
            }
            return #"{"user_id":"u\#(number)","status":"confirmed","payments":[{"amount":10}],"#
                + #""seats":[\#(seats.joined(separator: ","))]}"#
        }
        let body = #"{"orders":[\#(orders.joined(separator: ","))]}"#
        return [Call(.bookOrders, "100 orders", path(.plain, "/orders"), body)]
    }

    func orders(_ endpoint: Endpoint) -> [Call] {
        let plain = Show.plain.id(8)
        let table = ["Accept: text/csv"]
        func hold(_ repetition: Int) -> String {
            "/reservations/\(Fixture.hold(20 + 2 * repetition, of: plain).text)"
        }
        func order(_ repetition: Int) -> String {
            "/orders/\(Fixture.order(2 * repetition + 1, of: plain).text)"
        }
        let payment = PaymentID(beside: plain, bits: 1).text
        let refund = RefundID(beside: plain, bits: 1).text
        func report(_ path: String, _ fields: String) -> [Call] {
            let body = Self.unknownFields(behind: fields)
            return [Call(endpoint, "unknown fields", "/payments/" + path, body)]
        }
        return switch endpoint {
        case .readHold: [Call(endpoint, "100 seats", hold)]
        case .releaseHold: [Call(endpoint, "100 seats", hold)]
        case .readOrder: [Call(endpoint, "100 seats", order)]
        case .cancelOrder: [Call(endpoint, "100 seats", { order($0) + "/cancel" })]
        case .reissueOrder: [Call(endpoint, "100 seats", { order($0) + "/reissue" }, "{}")]
        case .refundOrder:
            [Call(endpoint, "100 seats", { order($0) + "/refunds" }, #"{"amount":999}"#)]
        case .amendOrder: [Call(endpoint, "100 seats", order, #"{"user_id":"v@"}"#)]
        case .erasePersonalData: [Call(endpoint, "of many orders", "/users/box/personal-data")]
        case .listVenues: [Call(endpoint, "a full page", "/venues?limit=200")]
        case .amendVenue:
            [
                Call(
                    endpoint, "an unknown zone",
                    "/venues/\(VenueID(group: .first, shard: .system, bits: 1).text)",
                    Self.unknownFields(behind: #""time_zone":"Atlantis""#))
            ]
        case .listUserOrders: [Call(endpoint, "a full page", "/users/box/orders")]
        case .searchOrders: [Call(endpoint, "a full page", "/orders/search?q=box&limit=1000")]
        case .suggestSeats: [Call(endpoint, "thirty dates", seasonsSuggestion)]
        case .readEventTotals: [Call(endpoint, "a stadium", path(.sold, "/totals?latest=100"))]
        case .listUserHolds:
            [Call(endpoint, "of many", path(.sold, "/reservations?user_id=box"))]
        case .listEventOrders:
            [
                Call(endpoint, "a full page", path(.sold, "/orders")),
                Call(endpoint, "100 seats each", path(.plain, "/orders")),
                Call(endpoint, "a search", path(.sold, "/orders?q=nobody")),
                Call(endpoint, "a rare status", path(.sold, "/orders?status=failed")),
                Call(endpoint, "a table", path(.sold, "/orders"), headers: table),
            ]
        case .listEventPayments:
            [
                Call(endpoint, "a full page", path(.sold, "/payments")),
                Call(endpoint, "a table", path(.sold, "/payments"), headers: table),
            ]
        case .settlePayment: report(payment, #""status":"failed""#)
        case .payOutRefund: report("\(refund)/refunded", #""reference":"r""#)
        case .reportPayout: report("\(refund)/payout", #""status":"pending","reference":"r""#)
        case .reportDispute:
            report("\(payment)/disputes", #""status":"open","reference":"r","amount":1"#)
        case .listChanges: [Call(endpoint, "a full page", "/changes?limit=1000")]
        case .webhook:
            [
                Call(
                    endpoint, "unknown fields", "/payments/webhooks/simulated",
                    Self.unknownFields(behind: #""id":"@""#))
            ]
        default: []
        }
    }

    func operation(_ endpoint: Endpoint) -> [Call] {
        let path = "\(endpoint.path)"
        return switch endpoint {
        case .addMember:
            [
                Call(
                    endpoint, "unknown fields", path,
                    Self.unknownFields(behind: #""node_id":"1""#))
            ]
        case .transferLeadership:
            [Call(endpoint, "unknown fields", path, Self.unknownFields(behind: #""to":"9""#))]
        case .removeMember: [Call(endpoint, "no member", "/cluster/members/9")]
        case .readPageFile: [Call(endpoint, "a large one", "/pages/buyer/style.css")]
        case .health, .readiness, .leadership, .metrics, .clusterStatus, .flush, .beginSnapshot,
            .acceptLoss,
            .backup, .readLog, .readDescription, .killNode, .readBuyerPage, .readOperatorPage,
            .readLastDay, .listGroups, .listProblems, .reportHealth,
            .readPaymentForm, .readOrganizerPage, .readDoorPage:
            [Call(endpoint, "plain", path)]
        default: []
        }
    }
}
