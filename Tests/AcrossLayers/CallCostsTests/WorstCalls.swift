import API
import Inventory
import NodeCore
import Primitives

/// For each endpoint, the most expensive requests that its limits allow.
struct WorstCalls {
    let size: Fixture.Size
    let shardCount: Int

    init(_ size: Fixture.Size, shardCount: Int = 8) {
        self.size = size
        self.shardCount = shardCount
    }

    /// The baseline for all other calls, a hold for two named seats.
    static var hold: Call {
        Call(
            .hold, "plain", "/events/\(Show.plain.id(8).text)/reservations",
            #"{"client_reservation_id":"plain @","user_id":"u","seat_ids":["S-A-1@","S-A-2@"]}"#)
    }

    /// The exhaustive switch ensures that every endpoint has some calls.
    func of(_ endpoint: Endpoint) -> [Call] {
        switch endpoint {
        case .createVenue: newVenues
        case .readSeatingPlan: seatingPlans
        case .createEvent: newEvents
        case .amendEvent: changedEvents
        case .hold: holds + chosen
        case .setBlocked: blocks
        case .readSeatMap: seatMaps
        case .amendHold: changedHolds
        case .purchase: purchases
        case .listEvents, .readVenue, .readEvent, .readLayout, .followEvent, .readSeatHistory:
            catalog(endpoint)
        case .listAllotments: [Call(endpoint, "all", path(.great, "/allotments"))]
        case .readEventLog: [Call(endpoint, "a page", path(.great, "/log?limit=1000"))]
        case .issueKey:
            [Call(endpoint, "unknown fields", "/keys", Self.unknownFields(behind: #""name":"n""#))]
        case .readLedger, .listOpenRefunds, .returnFromPayment:
            [Call(endpoint, "a full page", "\(endpoint.path)")]
        case .listKeys: [Call(endpoint, "a page", "/keys")]
        case .advanceClock: []
        case .revokeKey: [Call(endpoint, "no key", "/keys/\(KeyID(digest: .zero).text)")]
        case .setAllotment:
            [Call(endpoint, "one", path(.great, "/allotments/a1"), #"{"code":"c@"}"#)]
        case .readHold, .releaseHold, .readOrder, .cancelOrder, .amendOrder, .reissueOrder,
            .refundOrder, .listUserOrders, .reportPayout, .reportDispute,
            .listUserHolds, .listEventOrders, .listEventPayments, .settlePayment, .payOutRefund,
            .listChanges, .webhook, .erasePersonalData, .listVenues, .amendVenue, .searchOrders,
            .readEventTotals, .suggestSeats:
            orders(endpoint)
        case .bookOrders: statedOrders
        case .beginSession: [Call(endpoint, "one", "/sessions")]
        case .setShop: [Call(endpoint, "one", "/shop", #"{"name":"n@"}"#)]
        case .readShop: [Call(endpoint, "one", "/shop")]
        case .resendTickets:
            [Call(endpoint, "one", path(.great, "/resend"), #"{"email":"a@@example.org"}"#)]
        case .issueCertificate, .readCertificate: certificates(endpoint)
        case .setDrawing, .readDrawing: drawings(endpoint)
        case .admitGuests, .letOut, .readAttendance, .listTickets, .searchTickets, .readTicketEvent:
            door(endpoint)
        case .setQueue, .readQueue, .joinQueue, .readTicket, .listDrawEntries:
            waitingRoom(endpoint)
        case .setWishes, .readWishes, .makeWish, .readWish, .withdrawWish, .listBallotEntries,
            .listBallotResults, .readBallotHall, .listOpenWishes:
            wishes(endpoint)
        case .health, .readiness, .leadership, .metrics, .clusterStatus, .addMember,
            .removeMember, .transferLeadership, .flush, .beginSnapshot, .backup, .readLog,
            .readDescription, .listGroups, .acceptLoss,
            .killNode, .readBuyerPage, .readOperatorPage, .readPageFile, .readPaymentForm,
            .readLastDay, .listProblems, .reportHealth,
            .readOrganizerPage, .readDoorPage:
            operation(endpoint)
        }
    }

    func path(_ show: Show, _ rest: String = "") -> String {
        "/events/\(show.id(shardCount).text)\(rest)"
    }

    /// A seat of the odd row, typed without one of its spaces.
    static func misspelt(_ seat: Int) -> String { "\"S-A-Süd -\(seat)\"" }

    /// A body with the required fields, followed by unknown ones.
    static func unknownFields(behind known: String) -> String {
        Call.repeated("{" + known, "}", separator: "") { #","field\#($0)":1"# }
    }

    /// A body with many fields, each nested as deeply as the parser allows.
    static func deepFields(behind known: String) -> String {
        Call.repeated("{" + known, "}", separator: "") {
            ",\"f\($0)\":" + String(repeating: "[", count: 31) + String(repeating: "]", count: 31)
        }
    }
}
