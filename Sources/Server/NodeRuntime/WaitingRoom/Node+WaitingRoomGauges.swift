import Inventory
import Telemetry

extension Node {
    func updateWaitingRoomGauges(_ inventory: Inventory) {
        let people = inventory.queueCounts
        metrics.waitingRooms[.waiting].set(Int64(people.waiting))
        metrics.waitingRooms[.admitted].set(Int64(people.admitted))
        metrics.pendingDraws.set(Int64(people.pendingDraws))
    }
}
