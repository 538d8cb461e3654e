import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Raft
import Testing

@testable import API

/// A request for the endpoint that is admitted and decoded.
func sampleTarget(of endpoint: Endpoint) -> String {
    let id =
        switch endpoint {
        case .createVenue, .createEvent, .listEvents, .health, .readiness, .leadership, .metrics,
            .clusterStatus, .addMember, .transferLeadership, .flush, .beginSnapshot, .acceptLoss,
            .backup, .readLog, .listChanges, .readDescription, .killNode, .readBuyerPage,
            .readOperatorPage,
            .readSeatingPlan, .readLastDay, .listProblems, .reportHealth,
            .readPageFile, .readPaymentForm, .issueKey, .listKeys, .readOrganizerPage,
            .readDoorPage, .readLedger, .listOpenRefunds, .returnFromPayment, .searchOrders,
            .suggestSeats:
            ""
        case .removeMember: "2"
        case .listVenues, .beginSession, .setShop, .readShop, .listGroups, .advanceClock: ""
        case .admitGuests, .letOut, .readAttendance, .listTickets: Sample.eventText
        case .searchTickets, .readTicketEvent: Sample.eventText
        case .readVenue, .amendVenue, .setDrawing, .readDrawing: Sample.venueText
        case .readEvent, .amendEvent, .setBlocked, .readSeatMap, .hold, .listEventOrders,
            .listEventPayments, .followEvent, .listUserHolds, .readSeatHistory, .readEventTotals:
            Sample.eventText
        case .setAllotment, .listAllotments, .readEventLog, .bookOrders: Sample.eventText
        case .issueCertificate, .readCertificate, .resendTickets: Sample.eventText
        case .revokeKey: sampleKey.content.id.text
        case .setQueue, .readQueue, .joinQueue, .readTicket, .listDrawEntries: Sample.eventText
        case .setWishes, .readWishes, .makeWish, .readWish, .withdrawWish, .listBallotEntries,
            .listBallotResults, .readBallotHall, .listOpenWishes:
            Sample.eventText
        case .settlePayment, .reportDispute: Sample.paymentText
        case .payOutRefund, .reportPayout: Sample.refundText
        case .readLayout: Sample.layoutHashText
        case .readHold, .amendHold, .releaseHold, .purchase: Sample.holdText
        case .readOrder, .cancelOrder, .amendOrder, .reissueOrder, .refundOrder: Sample.orderText
        case .listUserOrders, .erasePersonalData: "user-1"
        case .webhook: "simulated"
        }
    let path = "\(endpoint.path)".replacing("{ticket}", with: Sample.ticketText)
        .replacing("{wish}", with: WishID(beside: Sample.event, bits: 1).text)
        .replacing("{name}", with: "fans").replacing("{seat}", with: "P-A-1")
        .replacing("{folder}", with: "buyer").replacing("{file}", with: "app.js")
        .replacing(/\{\w+\}/, with: id)
    if endpoint == .readCertificate {
        return path.replacing("fans", with: CertificateID(beside: Sample.event, bits: 1).text)
    }
    if endpoint == .suggestSeats { return path + "?quantity=2&event_ids=\(Sample.eventText)" }
    if endpoint == .searchOrders { return path + "?q=u" }
    return endpoint == .listUserHolds ? path + "?user_id=u" : path
}

/// A call whose body can take more fields.
struct OpenCall: Sendable, CustomTestStringConvertible {
    let method: String
    let path: String
    /// The fields that the call needs, each followed by a comma.
    var fields = ""

    var testDescription: String { "\(method) \(path)" }

    private static let eventPath = "/events/\(Sample.eventText)"
    private static let buyer = #""client_reservation_id":"k","user_id":"u","#
    static let noSeats = OpenCall(method: "POST", path: eventPath + "/reservations", fields: buyer)
    static let hold = OpenCall(
        method: "POST", path: noSeats.path, fields: buyer + #""seat_ids":["P-A-1"],"#)
    static let holdChange = OpenCall(
        method: "PATCH", path: "/reservations/\(Sample.holdText)", fields: #""extend_seconds":9,"#)
    static let commit = OpenCall(
        method: "POST", path: holdChange.path + "/commit", fields: #""payment_token":"t","#)
    static let orderChange = OpenCall(
        method: "PATCH", path: "/orders/\(Sample.orderText)", fields: #""user_id":"v","#)
    static let cancel = OpenCall(method: "POST", path: orderChange.path + "/cancel")
    static let event = OpenCall(
        method: "POST", path: "/events",
        fields: #""name":"N","venue_id":"\#(Sample.venueText)","currency":"EUR","#
            + #""starts_at":"2026-11-22T12:35:30Z","prices":{"*":1},"#)
    static let eventChange = OpenCall(method: "PATCH", path: eventPath, fields: #""name":"N","#)
    static let queue = OpenCall(
        method: "PUT", path: eventPath + "/queue", fields: #""state":"open","#)
    static let wish = OpenCall(
        method: "POST", path: eventPath + "/wishes", fields: #""user_id":"u","#)
    static let key = OpenCall(
        method: "POST", path: "/keys", fields: #""name":"n","role":"seller","#)

    /// Nil if the request is accepted with these further fields.
    func refusal(_ more: String) throws -> Received? {
        var client = Client()
        return try client.refusal(
            method, path, headers: [("Idempotency-Key", "k")], "{\(fields)\(more)}")
    }
}

let sampleKey = KeyRow(
    content: IssueKey(digest: .zero, name: "till", role: "seller", issuer: "root"), createdAt: .zero
)
