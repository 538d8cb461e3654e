package import Inventory

extension ReadOperation {
    package static func allotments(_ event: EventID) -> Self { .feature(.allotments(event)) }
}

extension WriteOperation {
    package static func setAllotment(_ command: SetAllotment) -> Self {
        .feature(.allotments(command))
    }
}

extension NodeCore {
    func read(allotmentsOf event: EventID) -> Answer {
        found(event, .event) { inventory.allotments(of: event).map { .feature(.allotments($0)) } }
    }

    /// The seat map for a buyer who names an allotment.
    func seatMap(of event: EventID, named allotment: AllotmentKey) -> Answer? {
        do throws(Refusal) {
            return try inventory.seatMap(event, for: allotment).map { .seatMap($0) }
        } catch {
            return .outcome(.refused(error))
        }
    }
}
