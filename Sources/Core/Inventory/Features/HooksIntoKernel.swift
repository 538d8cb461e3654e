import Primitives

// The other direction of `Hooks.swift`: what features ask of the kernel, and of each other.

extension EventShard: AllotmentKernel, CertificateKernel, DoorKernel, EventLogKernel,
    ResendingKernel, WaitingRoomKernel, WishKernel
{
    func allotment(named name: String?, ofEvent index: EventIndex) throws(Refusal) -> UInt8 {
        try features.allotments.allotment(named: name, ofEvent: index)
    }

    func isPresale(_ seats: [SeatIndex], of allotment: UInt8, ofEvent index: EventIndex) -> Bool {
        features.allotments.isPresale(seats, of: allotment, ofEvent: index, self)
    }

    func isSaleDelayed(atEvent index: EventIndex) -> Bool {
        features.wishes.isBallotPending(atEvent: index)
    }

    /// Whether buyers need a turn for the event's free seats.
    @inline(__always) func hasWaitingRoom(atEvent index: EventIndex) -> Bool {
        features.waitingRooms.requiresAdmission(atEvent: index)
    }

    func areBuyersAhead(of user: String, atEvent index: EventIndex, at now: WallTime) -> Bool {
        features.waitingRooms.areBuyersAhead(of: user, atEvent: index, at: now, self)
    }

    func turn(ofTicket bits: UInt128?, atEvent index: EventIndex) -> AdmissionBasis {
        let turn = features.waitingRooms.turn(atEvent: index) { bits.flatMap($0.place(ofTicket:)) }
        return AdmissionBasis(number: turn.number, serving: turn.serving)
    }

    func turn(ofUser user: String, atEvent index: EventIndex) -> AdmissionBasis {
        let digest = QueuePlaceRow.digest(ofUser: user)
        let turn = features.waitingRooms.turn(atEvent: index) { $0.place(ofUser: digest) }
        return AdmissionBasis(number: turn.number, serving: turn.serving)
    }

    mutating func startCountingByPrice(ofEvent index: EventIndex) {
        events[index].startCountingStock()
    }

    mutating func updateOrigin(ofOrder index: OrderIndex, _ change: (inout OrderOrigin) -> Void) {
        updateOrder(index) { change(&$0.origin) }
    }

    mutating func findSeats(
        ofEvent index: EventIndex, _ search: (inout EventState) -> [SeatIndex]?
    ) -> [SeatIndex]? { search(&events[index]) }

    mutating func holdFreeSeats(_ command: HoldSeats, _ plan: HoldPlan, at now: WallTime) {
        _ = performHold(command, plan, at: now, isRequested: false)
    }
}
