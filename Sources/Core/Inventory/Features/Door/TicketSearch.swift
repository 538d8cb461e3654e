import Primitives

// Searches that help the door's staff with a guest who has lost their ticket code, or whose code is
// for another event.

extension Inventory {
    /// The valid tickets of the orders that match, after the event's first `skipped` orders. Nil if
    /// the event is unknown or archived.
    package func tickets(
        of id: EventID, matching search: OrderSearch, skipping skipped: Int
    ) -> TicketPage? {
        read(live: id) { shard, event, layout in
            shard.features.doors.tickets(
                ofEvent: event, layout, matching: search, skipping: skipped, shard)
        }
    }

    /// The event that a ticket code was made for. Only the unarchived events of the organization
    /// that owns event `id` are searched.
    package func event(ofCode text: String, near id: EventID) -> EventView? {
        guard let code = TicketCode(text), let owner = owner(of: id) else { return nil }
        // Names are compared as bytes, because Swift's `==` treats some different names as equal.
        let organization = Owner(owner).organization.map { Array($0.utf8) }
        for shard in eventShards.indices {
            guard let found = eventShards[shard].liveEvent(of: code).flatMap({ event($0) }),
                Owner(found.content.event.owner).organization.map({ Array($0.utf8) })
                    == organization
            else { continue }
            return found
        }
        return nil
    }
}

extension Doors {
    /// A page ends with the order that reaches this many tickets.
    private static let foundTicketsMax = 50

    fileprivate func tickets(
        ofEvent index: EventIndex, _ layout: Layout, matching search: OrderSearch,
        skipping skipped: Int, _ kernel: some DoorKernel
    ) -> TicketPage {
        var page = TicketPage(layout: layout, tickets: [], next: nil)
        let all = kernel.events[index].isCancelled ? [] : kernel.events[index].orders
        // `matcher` compares each order with the search. Its `effortLeft` limits the work for one
        // page.
        var matcher = search.pass(overEvent: index, in: kernel)
        for offset in all.indices.dropFirst(skipped) {
            guard page.tickets.count < Self.foundTicketsMax, matcher.effortLeft > 0 else {
                page.next = offset
                break
            }
            let order = all[offset]
            guard matcher.findsGuest(ofOrder: order, in: kernel) else { continue }
            let row = kernel.orders[order].row
            for seat in row.seats where kernel.order(booking: seat, ofEvent: index) == order {
                var ticket = listedTicket(for: seat, inOrder: order, kernel)
                ticket.name = kernel.annotations(ofHold: row.holdNumber).holder?.name
                page.tickets.append(ticket)
            }
        }
        return page
    }

}

extension KernelView {
    /// The event of this shard that the code belongs to, unless it is archived.
    fileprivate func liveEvent(of code: TicketCode) -> EventID? {
        guard let order = order(with: code), !isArchived(order: order) else { return nil }
        return events[orders[order].row.eventIndex].row.content.event
    }
}
