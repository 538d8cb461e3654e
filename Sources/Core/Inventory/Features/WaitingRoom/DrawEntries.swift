// The public list of everybody who took part in a waiting room's draw. The draw orders the people
// who joined before the sale opened, and anybody can use this list to check its result.

import Primitives

/// One page of the list of a draw's entries.
package struct DrawEntries: Sendable {
    package var event: EventID
    /// In order of arrival. The public list shows only each ticket's `publicHash`.
    package var tickets: [TicketID]
    /// The position in order of arrival at which the next page begins. Nil at the end of the list.
    package var next: UInt32?
    package init(event: EventID, tickets: [TicketID], next: UInt32?) {
        self.event = event
        self.tickets = tickets
        self.next = next
    }

    /// The most entries that are read in one step, because the leader's thread has other work, too.
    static let countMax: UInt32 = 1_024
}

extension DrawEntries {
    /// One line for each ticket, with the ticket's SHA-256.
    package var lines: [UInt8] {
        // Each line has 64 hexadecimal digits and a newline.
        [UInt8](unsafeUninitializedCapacity: tickets.count * 65) { text, count in
            for ticket in tickets {
                Hex.writeHex(ticket.publicHash, to: text.extracting(count..<count + 64))
                text[count + 64] = UInt8(ascii: "\n")
                count += 65
            }
        }
    }
}

extension Inventory {
    /// The page of the draw's list that begins at `place`. Nil while the list may still grow.
    package func drawEntries(of id: EventID, from place: UInt32) -> DrawEntries? {
        guard let (shard, index) = locate(id),
            let queue = eventShards[shard].features.waitingRooms.position(ofEvent: index),
            eventShards[shard].features.waitingRooms.rooms[queue].entriesDigest != nil
        else { return nil }
        // The entries are the room's first `lobbyCount` places, which count arrivals from 0.
        let count = eventShards[shard].features.waitingRooms.rooms[queue].row.lobbyCount
        let first = min(place, count)
        let end = min(count, first + DrawEntries.countMax)
        return DrawEntries(
            event: id,
            tickets: (first..<end).map {
                TicketID(
                    beside: id,
                    bits: eventShards[shard].features.waitingRooms.rooms[queue].ticketBits(at: $0))
            }, next: end < count ? end : nil)
    }

    /// The refusal to answer with when `drawEntries` has returned nil.
    package func refusal(ofMissingEntries id: EventID) -> Refusal {
        guard let event = event(id)?.content.event else { return .notFound(.event) }
        guard stage(of: id) == .live else { return .eventArchived }
        guard let queue = queue(of: id), queue.draw?.isOfEntries == true else {
            return .notFound(.draw)
        }
        // The only reason left is that people can still join, because the sale hasn't opened.
        return .notOnSale(opensAt: event.onSaleAt ?? .zero)
    }
}
