package import HTTPProtocol

/// Names every route of the HTTP API. Its `Route` has the details. A case's name is its
/// `operationId` in `/openapi.json`, and its raw value is the route's index in metrics.
package enum Endpoint: Int, Hashable, Sendable, CaseIterable {
    case createVenue, readVenue, readLayout, createEvent, listEvents, readEvent, amendEvent
    case listVenues, amendVenue, setDrawing, readDrawing, readSeatingPlan
    case setBlocked, readSeatHistory, readSeatMap, followEvent
    case setAllotment, listAllotments
    case setShop, readShop
    case setQueue, readQueue, joinQueue, readTicket, listDrawEntries
    case setWishes, readWishes, makeWish, readWish, withdrawWish
    case listBallotEntries, listBallotResults, readBallotHall, listOpenWishes
    case hold, listUserHolds, readHold, amendHold, releaseHold
    case purchase, readPaymentForm
    case settlePayment, payOutRefund, reportPayout, reportDispute
    case webhook
    case readOrder, amendOrder, cancelOrder, listUserOrders, listEventOrders, listEventPayments
    case searchOrders, readEventTotals, suggestSeats
    case reissueOrder, refundOrder, bookOrders
    case readLedger, listOpenRefunds
    case erasePersonalData
    case beginSession, resendTickets
    case admitGuests, letOut, readAttendance, listTickets, searchTickets, readTicketEvent
    case issueCertificate, readCertificate
    case listChanges, readEventLog
    case issueKey, listKeys, revokeKey
    case listProblems, reportHealth
    case health, readiness, leadership, metrics, readLastDay, readDescription, listGroups
    case clusterStatus, addMember, removeMember, transferLeadership, flush, beginSnapshot, backup
    case acceptLoss
    case readLog, killNode
    case readBuyerPage, readOperatorPage, readOrganizerPage, readDoorPage, readPageFile
    case returnFromPayment
    /// Only `holdfast dev` has this call. It comes last, so metrics count it as `other`.
    case advanceClock

    /// The calls that every node has.
    package static let allCases = (0..<advanceClock.rawValue).compactMap(Endpoint.init)

    var route: Route { Route.withDevRoutes[rawValue] }

    /// The path, with its variable segments in braces. Also the route's label in metrics.
    package var path: StaticString { route.path }
    /// The method. HEAD is answered wherever GET is.
    package var method: HTTPMethod { route.method }
    /// Whether an answer may have megabytes. A connection gets only one of these at a time.
    package var mayHaveLargeResponse: Bool { route.traits.contains(.largeResponse) }
    /// Whether its requests can take long, so that a thread runs them in turns between other work.
    package var isScheduled: Bool { route.isScheduled }
    /// Whether it reads the replicated state.
    package var isRead: Bool { route.isRead }
    /// How many scheduled requests of this route a thread works on at once, if they are cheap.
    package var readsAtOnceMax: Int { route.isList ? 8 : 64 }
    /// Whether even a short request, or its answer, may name a million seats.
    package var mayCoverWholeVenue: Bool {
        self == .createVenue || self == .readSeatingPlan || self == .setDrawing
            || self == .amendVenue
    }
    /// Nil for calls without limits, which are those for the cluster and the payment program.
    package var callClass: CallClass? { route.limit }
}
