extension Endpoint {
    /// How a call treats a key of an organization.
    enum Scope {
        /// The core limits the call to what belongs to the organization.
        case sale
        /// The call is about the whole cluster, so the key is refused, whatever its role.
        case cluster
        /// The answer is the same for everybody, and says nothing about any organization.
        case common
    }

    var scope: Scope {
        switch self {
        case .createVenue, .readVenue, .readLayout, .createEvent, .listEvents, .readEvent,
            .amendEvent, .setBlocked, .readSeatHistory, .readSeatMap, .followEvent, .setAllotment,
            .listAllotments, .setQueue, .readQueue, .joinQueue, .readTicket, .listDrawEntries,
            .hold, .listUserHolds, .readHold, .amendHold, .releaseHold, .purchase, .settlePayment,
            .payOutRefund, .readOrder, .amendOrder, .cancelOrder, .reissueOrder, .refundOrder,
            .listUserOrders, .resendTickets, .setShop, .readShop,
            .listEventOrders, .listEventPayments, .listChanges, .readEventLog, .issueKey,
            .listKeys, .revokeKey, .listVenues, .amendVenue, .erasePersonalData, .setDrawing,
            .issueCertificate, .readCertificate,
            .readDrawing, .admitGuests, .letOut, .readAttendance, .listTickets, .searchTickets,
            .readTicketEvent, .readLedger, .listOpenRefunds,
            .setWishes, .readWishes, .makeWish, .readWish, .withdrawWish, .listBallotEntries,
            .listBallotResults, .readBallotHall, .listOpenWishes, .listProblems, .reportHealth:
            .sale
        case .metrics, .clusterStatus, .addMember, .removeMember, .transferLeadership, .flush,
            .beginSnapshot, .backup, .readLog, .killNode, .readLastDay:
            .cluster
        case .readPaymentForm, .webhook, .health, .readiness, .leadership, .readDescription,
            .readBuyerPage, .readOperatorPage, .readOrganizerPage, .readDoorPage, .readPageFile,
            .readSeatingPlan, .beginSession, .listGroups, .returnFromPayment:
            .common
        }
    }
}
