package import Primitives

// Says which cold orders a node must load before a read or a command. A *cold order* is an order of
// an archived event that may only be in its shard's file. The rules don't know about that, so they
// only give the right answer if every order that they need is in memory.
//
// Each function returns queries for the files. The caller loads the answers and asks again, until
// there are no more queries. For example, a cancellation names order 7, which isn't in memory. The
// first call returns a search for that id. Once its answer is loaded, the second call returns
// nothing, and the command can be applied.
extension Inventory {
    package func queries(for id: OrderID) -> [ColdOrderQuery] {
        queries(in: id.shard) { $0.rawIndex(of: id) == nil ? $0.query(ColdOrderKey(id)) : nil }
    }

    package func queries(for id: PaymentID) -> [ColdOrderQuery] {
        queries(in: id.shard) { $0.paymentIndex(id) == nil ? $0.query(ColdOrderKey(id)) : nil }
    }

    package func queries(for id: RefundID) -> [ColdOrderQuery] {
        queries(in: id.shard) { $0.refundIndex(id) == nil ? $0.query(ColdOrderKey(id)) : nil }
    }

    package func queries(for id: HoldID) -> [ColdOrderQuery] {
        queries(in: id.shard) { shard in
            shard.holds.slot(ofID: id) == nil && shard.order(ofArchivedHold: id) == nil
                ? shard.query(ColdOrderKey(id)) : nil
        }
    }

    /// For the hold, and the order in another event whose seats it replaces.
    package func queries(forChanging id: HoldID) -> [ColdOrderQuery] {
        let source = read(id.shard) { shard -> OrderID? in
            guard !shard.holdTerms.isEmpty, let slot = shard.findHold(id) else { return nil }
            return shard.moveSource(ofHold: shard.holds.row(at: slot).number)?.order.id
        }
        return source.map { queries(for: $0) } ?? queries(for: id)
    }

    /// For `order(_:)`, which also looks at the orders of other events that moves connect it with.
    package func queries(forReading id: OrderID) -> [ColdOrderQuery] {
        let successor = order(id)?.successor.map { queries(for: $0.order) } ?? []
        // Follows the moves back to the earliest order that is known. That one may still be cold.
        var last = id
        while let source = read(last.shard, { $0.moveSource(behind: last) }) { last = source }
        let passed = read(id.shard) { shard in
            shard.rawIndex(of: id).map { shard.openRefunds(passedOnTo: $0) }
        }
        return queries(for: last) + successor
            + (passed ?? []).flatMap { queries(forCreditorOf: $0, in: id.shard) }
    }

    /// For `orders(ofUser:in:after:limit:)`.
    package func queries(
        forOrdersOf user: String, in organization: String?, after: OrderPosition?, limit: Int
    ) -> [ColdOrderQuery] {
        let key = ColdOrderKey(holder: user)
        let first = after?.createdAt.rawValue ?? .min
        return queriesInEachShard { shard in
            shard.query(key, in: organization, from: first, count: limit) { rank in
                shard.orders(ofUser: user, in: organization, after: after, limit: limit)
                    .count { $0.position.createdAt.rawValue < rank } >= limit
            }
        }
    }

    /// For a page of the event's orders, which ends at the `limit`th that matches.
    /// - Parameters:
    ///   - status: nil if every order matches.
    ///   - mayEndEarly: whether the page also ends at `coldBytesScannedMax`.
    package func queries(
        forOrdersOf id: EventID, skipping skipped: Int, status: OrderStatus? = nil, limit: Int,
        mayEndEarly: Bool = true
    ) -> [ColdOrderQuery] {
        queries(in: id.shard) { shard in
            // Pending orders are never cold.
            guard let event = shard.eventIndex(id), status != .pending else { return nil }
            let count = shard.events[event].orderCount
            let first = min(skipped, count)
            let end = min(count, first + max(limit, EventShard.ordersScannedMax))
            return shard.query(
                ofEvent: event, first..<end, status: status, limit: limit,
                bytesMax: mayEndEarly ? EventShard.coldBytesScannedMax : .max)
        }
    }

    /// For `history(of:at:)`.
    package func queries(forHistoryOf seat: SeatIndex, at id: EventID) -> [ColdOrderQuery] {
        queries(in: id.shard) { shard in
            guard let event = shard.eventIndex(id), shard.events[event].isArchived else {
                return nil
            }
            return shard.query(ColdOrderKey(event: event.number, seat: seat))
        }
    }

    /// For `changes(after:limit:in:)`.
    package func queries(
        forChangesAfter position: FeedPosition?, limit: Int, in organization: String?
    ) -> [ColdOrderQuery] {
        var absent = [Set<UInt64>](repeating: [], count: shardCount)
        var ofCreditors: [ColdOrderQuery] = []
        _ = walkFeed(after: position, limit: limit, in: organization) { shardNumber, change, at in
            let order = change.row.orderNumber
            if !change.row.kind.isOfEvent,
                eventShards[shardNumber].isAbsent(order, of: change.event)
            {
                absent[shardNumber].insert(order)
            } else if [.refundDue, .refundSucceeded, .refundFailed].contains(change.row.kind) {
                let refund = RefundIndex(number: change.row.subjectNumber)
                ofCreditors += queries(forCreditorOf: refund, in: at.shard)
            }
            // `walkFeed` asks how much the change adds to the response, and this walk makes none.
            return 0
        }
        return ofCreditors
            + absent.indices.filter { !absent[$0].isEmpty }.map { shardNumber in
                let numbers = absent[shardNumber].sorted().prefix(ColdOrderQuery.ordersMax)
                return ColdOrderQuery(eventShards[shardNumber].id, .orders(Array(numbers)))
            }
    }

    /// For `nextStep(of:)`.
    package func queries(for erasure: ErasePersonalData) -> [ColdOrderQuery] {
        queriesInEachShard { $0.query(erasure, reach: 1) }
    }

    /// For applying these commands in one entry.
    /// - Parameter index: the entry's. Shards that are past it need nothing.
    package mutating func queries(for commands: [Command], at index: LogIndex) -> [ColdOrderQuery] {
        var found: [ColdOrderQuery] = []
        for command in commands where command.mayNeedColdOrders {
            guard case .shard(let id, let command) = command.unattributed,
                eventShards[shardIndex(id)].appliedIndex < index
            else { continue }
            found += queries(for: command, in: id, among: commands)
        }
        return found
    }

    /// Loads what the commands need, for callers that can wait for the files.
    /// - Returns: false if the files gave no answer.
    package mutating func loadColdOrders(
        for commands: [Command], at index: LogIndex,
        asking files: (ColdOrderQuery) -> ColdOrderAnswer?
    ) -> Bool {
        while hasColdOrders {
            let queries = queries(for: commands, at: index)
            if queries.isEmpty { break }
            for query in queries {
                guard let answer = files(query) else { return false }
                load(answer)
            }
        }
        return true
    }

    /// The queries for the rows that one command names. Other commands need no file to tell that a
    /// new id is unused, because new ids are random, or derived from those of the same order.
    private func queries(
        for command: ShardCommand, in id: ShardID, among commands: [Command]
    ) -> [ColdOrderQuery] {
        switch command {
        // None of these needs a cold order. Orders only become cold once their event is fully
        // archived, and a hold only reads orders of its own event, which isn't archived.
        case .hold, .createEvent, .amendEvent, .setBlocked, .feature, .archiveEvent: []
        case .amendHold(let command): queries(for: command.hold)
        case .releaseHold(let hold): queries(for: hold)
        case .beginPayment(let command): queries(for: command.hold)
        case .bookPaid(let command): queries(for: command.hold)
        case .trackPayment(let command): queries(for: command.payment)
        case .observePayment(let command): queries(for: command.payment)
        case .observeDispute(let command): queries(for: command.payment)
        case .settlePayment(let command): queries(for: command.payment)
        case .cancelOrder(let command): queries(for: command.order)
        case .cancelSeats(let command): queries(for: command.order)
        case .giveOrder(let command): queries(for: command.order)
        case .correctOrder(let command): queries(for: command.order)
        // The caller chooses these ids, so a cold order may have any of them.
        case .bookOrders(let command):
            command.orders.flatMap { order -> [ColdOrderQuery] in
                let ofMoney: [[ColdOrderQuery]] =
                    order.statedPayments.map { queries(for: $0.id) }
                    + order.refunds.map { queries(for: $0.id) }
                let ofHolds = [order.hold, order.spareHold].flatMap { queries(for: $0) }
                return queries(for: order.id) + ofHolds + ofMoney.joined()
            }
        case .moveStep(let step): queries(for: step.order)
        case .observeRefund(let command): queries(for: command.refund)
        case .erasePersonalData(let erasure):
            queries(in: id) { $0.query(erasure, reach: commands.affectedOrdersMax(in: id)) }
        case .purgeEvent(let step):
            queries(in: id) { shard in
                shard.eventIndex(step.event).flatMap {
                    shard.query(purging: $0, reach: commands.affectedOrdersMax(in: id))
                }
            }
        // An expiry step only needs orders if it also deletes forgotten events.
        case .expireDue(let step) where !step.purges(at: .current): []
        case .expireDue:
            queries(in: id) { shard in
                shard.forgottenEvents.numbers.compactMap {
                    shard.query(purging: $0, reach: commands.affectedOrdersMax(in: id))
                }.first
            }
        }
    }

    private func queries(
        in id: ShardID, _ subject: (EventShard) -> ColdOrderQuery.Subject?
    ) -> [ColdOrderQuery] {
        read(id) { $0.coldOrders.events.isEmpty ? nil : subject($0) }.map {
            [ColdOrderQuery(id, $0)]
        } ?? []
    }

    func queriesInEachShard(_ subject: (EventShard) -> ColdOrderQuery.Subject?) -> [ColdOrderQuery]
    {
        shards.dropLast().flatMap { queries(in: $0, subject) }
    }
}

extension Command {
    /// False for a new hold, which never needs a cold order. Holds come by the thousand, so they
    /// skip the other checks.
    @inline(__always) package var mayNeedColdOrders: Bool {
        if case .shard(_, .hold) = self { false } else { true }
    }
}

extension [Command] {
    /// The most orders of a shard that these commands can erase or purge together. Nothing can be
    /// loaded between two commands of an entry. For example, if an entry has two purge steps of 100
    /// orders, the second needs orders 101 to 200, so all 200 are loaded first.
    fileprivate func affectedOrdersMax(in shard: ShardID) -> Int {
        reduce(0) { sum, command in
            switch command.unattributed {
            case .shard(shard, .erasePersonalData): sum + ErasePersonalData.holdsMax
            case .shard(shard, .purgeEvent(let step)): sum + Int(step.limit)
            case .shard(shard, .expireDue(let step)): sum + Int(step.limit)
            case .shard(shard, .giveOrder): sum + 1
            case .shard, .system, .attributed: sum
            }
        }
    }
}

extension EventShard {
    /// The next search for orders with this key. Nil if earlier searches have loaded all of them,
    /// or enough.
    /// - Parameter isEnough: gets the rank up to which the orders are loaded, and says whether
    ///   those suffice. A *rank* sorts the orders that share a key, for example by creation.
    func query(
        _ key: ColdOrderKey, in organization: String? = nil, from rank: Int64 = .min,
        count: Int = ColdOrderQuery.ordersMax, isEnough: (Int64) -> Bool = { _ in false }
    ) -> ColdOrderQuery.Subject? {
        let first = ColdOrderCursor(rank: rank)
        var search = ColdOrderSearch(key, from: first, count: min(count, ColdOrderQuery.ordersMax))
        search.organization = organization
        // Skips the searches that are already loaded. Each says where the next one begins, or nil
        // if there are no more orders.
        while let answer = coldOrders.completedSearches[search] {
            guard let next = answer else { return nil }
            (search.first, search.count) = (next, ColdOrderQuery.ordersMax)
        }
        let hasLoadedSome = search.first != first
        return hasLoadedSome && isEnough(search.first.rank) ? nil : .search(search)
    }

    /// The next search for orders with the user's personal data, until `reach` of them are loaded.
    fileprivate func query(_ erasure: ErasePersonalData, reach: Int) -> ColdOrderQuery.Subject? {
        query(ColdOrderKey(.subject, erasure.user), in: erasure.organization, count: reach) {
            rank in
            personalHolds[erasure.user].lazy.prefix { $0 < rank }.count { hold in
                guard let copy = coldOrders.copies[hold] else { return false }
                return Owner.isVisible(owner(ofOrder: copy.order), to: erasure.organization)
            } >= reach
        }
    }

    /// The query for the event's newest `reach` orders, which a purge removes first.
    fileprivate func query(purging event: EventIndex, reach: Int) -> ColdOrderQuery.Subject? {
        let count = events[event].orderCount
        return query(ofEvent: event, max(0, count - reach)..<count, status: nil, limit: reach)
    }

    /// The query for the orders at these positions in the event's list that aren't in memory. If
    /// the list itself is incomplete, asks for that first.
    fileprivate func query(
        ofEvent event: EventIndex, _ positions: Range<Int>, status: OrderStatus?, limit: Int,
        bytesMax: Int = .max
    ) -> ColdOrderQuery.Subject? {
        guard coldOrders.events[event.number] != nil else { return nil }
        guard events[event].unlistedOrderCount == 0 else { return .list(event: event.number) }
        var left = limit
        var bytesLeft = bytesMax
        var absent = [UInt64]()
        for order in events[event].orders[positions] {
            guard left > 0, bytesLeft > 0, absent.count < ColdOrderQuery.ordersMax else { break }
            let isPresent = orders.contains(order)
            if !isPresent { absent.append(order.number) }
            bytesLeft -= isPresent ? bytes(ofOrder: order) : ColdOrder.bytesMin
            if status == nil || isPresent && orders[order].row.status == status { left -= 1 }
        }
        return absent.isEmpty ? nil : .orders(absent)
    }
}
