// What clients see of a waiting room, which the API calls a queue: its progress, and the state of
// each buyer's ticket. The leader's check for rooms that can admit more people is here too.
//
// Each buyer has a *number*, their rank in the order of admission. People who join before the sale
// opens may wait in the *lobby* until a draw gives them their numbers.

package import Primitives

/// An event's waiting room as clients see it.
package struct QueueView: Hashable, Sendable {
    package var event: EventID
    package var state: QueueState
    /// Whether every seat is booked or blocked, so no hold can expire and free one. A cancelled
    /// order still can.
    package var isSoldOut: Bool
    /// Everybody up to this number has been admitted.
    package var serving: UInt32
    package var joined: Int
    /// How many people may buy now.
    package var active: Int
    package var ratePerSecond: UInt32
    /// 0 means no limit.
    package var activeMax: UInt32
    package var sessionSeconds: UInt32
    /// How many seats can be held now.
    package var remaining: Int
    package var draw: DrawView?
    package var allowsRejoin = false
    /// How many seats are left at each price, cheapest first. Empty in tickets and seat maps, which
    /// are read very often. While a view shares the event's array, the next hold has to copy it.
    package var prices: [PriceCount] = []
    package init(
        event: EventID, state: QueueState, isSoldOut: Bool, serving: UInt32, joined: Int,
        active: Int, ratePerSecond: UInt32, activeMax: UInt32, sessionSeconds: UInt32,
        remaining: Int, draw: DrawView?
    ) {
        self.event = event
        self.state = state
        self.isSoldOut = isSoldOut
        self.serving = serving
        self.joined = joined
        self.active = active
        self.ratePerSecond = ratePerSecond
        self.activeMax = activeMax
        self.sessionSeconds = sessionSeconds
        self.remaining = remaining
        self.draw = draw
    }
}

/// A place in a waiting room as its user sees it.
package struct TicketView: Hashable, Sendable {
    package enum State: Hashable, Sendable {
        /// The user joined before the sale, and their number hasn't been drawn yet. Becomes
        /// `waiting`.
        case lobby
        /// `ahead` people are in front of the user. `seconds` is nil if the wait can't be
        /// estimated. Becomes `admitted`.
        case waiting(number: UInt32, ahead: UInt32, seconds: ClosedRange<Int64>?)
        /// The user may hold seats until this time. Becomes `over`.
        case admitted(number: UInt32, until: WallTime)
        /// The user has their order, or their turn has expired.
        case over(number: UInt32)
    }
    /// The place's id, which also proves the right to buy during its turn.
    package var ticket: TicketID
    package var state: State
    package var queue: QueueView
    package init(ticket: TicketID, state: State, queue: QueueView) {
        self.ticket = ticket
        self.state = state
        self.queue = queue
    }
}

extension WaitingRooms {
    /// Nil if the event has no waiting room.
    func queueView(ofEvent index: EventIndex, _ kernel: some WaitingRoomKernel) -> QueueView? {
        position(ofEvent: index).map { queueView(ofEvent: index, $0, kernel) }
    }

    /// The same with what is left at each price.
    func pricedQueueView(ofEvent index: EventIndex, _ kernel: some WaitingRoomKernel) -> QueueView?
    {
        var view = queueView(ofEvent: index, kernel)
        view?.prices = kernel.events[index].stock?.prices ?? []
        return view
    }

    private func queueView(
        ofEvent index: EventIndex, _ queue: QueueIndex, _ kernel: some WaitingRoomKernel
    ) -> QueueView {
        let row = rooms[queue].row
        let counts = kernel.events[index].counts
        var view = QueueView(
            event: kernel.events[index].row.content.event, state: row.state,
            isSoldOut: counts.available == 0 && counts.held == 0, serving: row.serving,
            joined: rooms[queue].joinedCount,
            active: rooms[queue].admissions.activeCount,
            ratePerSecond: row.ratePerSecond, activeMax: row.activeMax,
            sessionSeconds: row.sessionSeconds, remaining: counts.available,
            draw: drawView(queue))
        view.allowsRejoin = row.allowsRejoin == true
        return view
    }

    private func drawView(_ queue: QueueIndex) -> DrawView? {
        let row = rooms[queue].row
        guard let commitment = rooms[queue].commitment else { return nil }
        var draw = DrawView(
            commitment: commitment, secret: row.drawnAt == nil ? nil : row.secret,
            beacon: row.terms?.draw?.beacon)
        draw.isOfEntries = row.terms?.draw != nil
        draw.entries = rooms[queue].entriesDigest.map {
            LobbyView(
                count: row.lobbyCount, digest: $0, closedAt: row.terms?.draw?.closedAt ?? .zero)
        }
        return draw
    }

    func ticketView(
        at place: UInt32, ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime,
        _ kernel: some WaitingRoomKernel
    ) -> TicketView {
        let view = queueView(ofEvent: index, queue, kernel)
        let number = rooms[queue].number(ofPlace: place)
        let state: TicketView.State =
            if let number {
                if number > view.serving, !rooms[queue].isForfeited(number) {
                    .waiting(
                        number: number, ahead: number - view.serving - 1,
                        seconds: view.wait(
                            behind: number - view.serving - 1,
                            untilSale: untilSale(index, from: now, kernel)))
                } else if let end = rooms[queue].admissions.until(
                    number, at: turnTime(ofEvent: index, queue, at: now, kernel))
                {
                    .admitted(
                        number: number,
                        until: wallTime(ofTurnEnd: end, ofEvent: index, queue, at: now, kernel))
                } else {
                    .over(number: number)
                }
            } else {
                .lobby
            }
        return TicketView(
            ticket: TicketID(
                beside: kernel.events[index].row.content.event,
                bits: rooms[queue].ticketBits(at: place)),
            state: state,
            queue: view)
    }

    /// The seconds until the sale opens. Nil if the sale is paused or over.
    private func untilSale(
        _ index: EventIndex, from now: WallTime, _ kernel: some WaitingRoomKernel
    ) -> Int64? {
        let hours = SaleHours(kernel.events[index].row, kernel.level)
        let opensAt = max(now, hours.opensAt ?? now)
        return hours.areOpen(at: opensAt) ? (opensAt - now).rawValue / 1_000 : nil
    }
}

extension QueueView {
    /// The estimated wait in seconds. The lower bound assumes admission at the full rate. The upper
    /// bound assumes that everybody who is admitted uses their whole turn.
    fileprivate func wait(behind ahead: UInt32, untilSale: Int64?) -> ClosedRange<Int64>? {
        guard state == .open, !isSoldOut, let untilSale else { return nil }
        let fastest = Int64(ahead) / Int64(ratePerSecond)
        // The rounds of turns that must end before this user can be admitted. With 100 people at a
        // time, 100 active and 250 ahead, that is 3.
        let rounds = activeMax == 0 ? 0 : (Int64(active) + Int64(ahead)) / Int64(activeMax)
        let slowest = rounds * Int64(sessionSeconds)
        return untilSale + fastest...untilSale + max(fastest, slowest)
    }
}

extension Inventory {
    /// Nil if the event has no waiting room.
    package func queue(of id: EventID) -> QueueView? {
        read(live: id) { shard, index, _ in
            shard.features.waitingRooms.pricedQueueView(ofEvent: index, shard)
        }
    }

    /// The ticket's place, as of the log's clock. Nil if the event has no such ticket.
    package func ticket(_ ticket: TicketID, of id: EventID) -> TicketView? {
        read(id.shard) { shard in
            guard ticket.shard == id.shard, let index = shard.eventIndex(id),
                let queue = shard.features.waitingRooms.position(ofEvent: index),
                let found = shard.features.waitingRooms.rooms[queue].place(ofTicket: ticket.bits)
            else { return nil }
            let now = shard.clock
            return shard.features.waitingRooms.ticketView(
                at: found, ofEvent: index, queue, at: now, shard)
        }
    }

    /// The next step for each waiting room in which a turn is due to begin or end.
    /// - Parameters:
    ///   - percent: how much of the rate the cluster can serve.
    ///   - slice: the rooms to look at, counted through all shards.
    package mutating func dueAdmissions(
        at now: WallTime, percent: UInt32, by level: FeatureLevel,
        in slice: Range<Int> = 0..<Int.max
    ) -> [Command] {
        var due: [Command] = []
        var roomsBefore = 0
        for shard in eventShards.indices {
            let count = eventShards[shard].features.waitingRooms.rooms.count
            let rooms = roomsBefore..<roomsBefore + count
            roomsBefore = rooms.upperBound
            for room in rooms.clamped(to: slice) {
                let queue = QueueIndex(position: room - rooms.lowerBound)
                let row = eventShards[shard].features.waitingRooms.rooms[queue].row
                let event = eventShards[shard].events[EventIndex(number: row.eventNumber)].row
                    .content.event
                let step = AdmitNext(event: event, limit: row.limit(ofStep: percent))
                let command = Command.shard(event.shard, .admitNext(step))
                // A dry run has no answer if the command would change something.
                if dryRun(command, at: now, by: level) == nil { due.append(command) }
            }
        }
        return due
    }

    package var waitingRoomCount: Int {
        eventShards.indices.reduce(0) { $0 + eventShards[$1].features.waitingRooms.rooms.count }
    }

    /// The totals over all events.
    package var queueCounts: QueueCounts {
        eventShards.indices.reduce(into: QueueCounts()) { counts, shard in
            for queue in eventShards[shard].features.waitingRooms.rooms.indices {
                counts.add(eventShards[shard].features.waitingRooms.rooms[queue])
            }
        }
    }
}

extension QueueRow {
    /// The most people that one `AdmitNext` may admit, if the cluster can serve `percent` of the
    /// rate. The leader proposes four steps a second, so this is a quarter of that share, rounded
    /// up. For example, 60 % of 50 people a second allows 8 in a step.
    fileprivate func limit(ofStep percent: UInt32) -> UInt32 {
        percent >= 100 ? .max : (ratePerSecond * percent + 399) / 400
    }
}

/// How many people are in a node's waiting rooms.
package struct QueueCounts: Hashable, Sendable {
    /// Includes people in lobbies.
    package var waiting = 0
    package var admitted = 0
    /// Closed lobbies whose draws are waiting for a public value.
    package var pendingDraws = 0
    package init() {}

    mutating func add(_ room: WaitingRoom) {
        waiting += room.joinedCount - Int(room.row.serving)
        admitted += room.admissions.activeCount
        if room.isDrawPending { pendingDraws += 1 }
    }
}
