import Primitives

/// Rules for an organizer's changes to an event, such as a new date, new prices, a pause or a
/// cancellation. The change is first applied to a copy of the event's row. If the copy is no
/// different, the request is a repetition. If the copy is valid, it replaces the row.
extension EventShard {
    struct EventPlan {
        var index: EventIndex
        var row: EventRow
        /// Nil unless the event moves to another venue.
        var layout: Layout?
    }

    func decideEventChange(_ command: AmendEvent, at now: WallTime, _ scope: EntryScope)
        -> Decision<EventPlan>
    {
        guard let index = eventIndex(command.event), let view = view(ofEvent: index) else {
            return .refuse(.notFound(.event))
        }
        guard !events[index].isArchived else { return .refuse(.eventArchived) }
        var before = events[index].row
        if level.categoriesOwnSeats { before.keep(view.content.categories) }
        let terms = before.terms
        var row = before
        // From level 15 on, no hold needs a whole list, because `keepPrices` stores differences.
        let lastHold = level.keepsPriceDifferences ? 0 : holds.lastNumber
        if let types = command.ticketTypes, level.keepsTypePrices {
            row.keepTicketTypes(before: types, lastHold: lastHold)
        }
        command.apply(to: &row, lastHold: lastHold)
        var layout = view.content.layout
        do throws(Refusal) {
            if let venue = command.venue, venue != before.content.venue {
                layout = try move(&row, from: layout, to: venue, scope)
            }
            try row.changeCategories(by: command, from: view.content.categories, in: layout, level)
        } catch {
            return .refuse(error)
        }
        let hasGrown = row.content.venue != before.content.venue
        let types = hasGrown ? row.content.ticketTypes : command.ticketTypes
        let isBeyondRecall = before.isBeyondRecall(at: now)
        // If the scheduled time has passed, the organizer must not be told that the cancellation is
        // taken back.
        let takesCancellationBack = command.cancelAt == .some(nil) && command.status != .cancelled
        if isBeyondRecall, takesCancellationBack {
            return .refuse(.eventInvalid(.final(.cancelled)))
        }
        let changesSale = row.hasOtherSale(than: before, level)
        guard changesSale || row.scheduledCancellation != before.scheduledCancellation else {
            return .answer(.event(view, .replayed))
        }
        // Refuses the change if somebody else has changed the event since the organizer read it.
        if let seen = command.seen, let changedAt = terms?.revision, seen < changedAt {
            return .refuse(.eventInvalid(.changedSince))
        }
        if terms?.status == .cancelled || isBeyondRecall && command.status != .cancelled {
            return .refuse(.eventInvalid(.final(.cancelled)))
        }
        if terms?.status == .ended, changesSale, command.status != .cancelled {
            return .refuse(.eventInvalid(.final(.ended)))
        }
        if let error = row.cancellationError(at: now) ?? command.timeError(in: row, level)
            ?? types?.firstError(in: layout, by: level)
            ?? row.content.defaultTypeError
        {
            return .refuse(.eventInvalid(error))
        }
        var keepsSaleEnd = command.offSaleAt == nil && terms?.offSaleAt != nil
        // A planted bug, which only the simulator can switch on.
        plant(.saleEndLeftBehind) { keepsSaleEnd = false }
        if level.movesSaleEnds, keepsSaleEnd, row.content.startsAt != before.content.startsAt {
            return .refuse(.eventInvalid(.saleEndMissing))
        }
        if command.prices != nil || hasGrown,
            let error = row.content.prices.firstError(in: layout, by: max(level, .v7))
        {
            return .refuse(.pricesInvalid(error))
        }
        return .perform(EventPlan(index: index, row: row, layout: hasGrown ? layout : nil))
    }

    mutating func performEventChange(_ plan: EventPlan, at now: WallTime) -> Outcome {
        let index = plan.index
        prepareChange(ofEvent: index, at: now)
        let before = events[index].row
        var row = plan.row
        // The plan has a copy of the row from before `prepareChange`, which lets features react and
        // may set `closedLateAt`. That value must not be overwritten.
        row.closedLateAt = before.closedLateAt
        if level.keepsPriceDifferences, let content = events[index].content {
            row.keepPrices(of: content, in: plan.layout, lastHold: holds.lastNumber, level)
        }
        if level.storesDateHistory {
            row.dateHistory = dateHistory(ofEvent: index).recording(row, after: before, at: now)
        }
        if level.keepsShowsAfterPauses {
            row.endedPause = endedPause(ofEvent: index, becoming: row, at: now)
        }
        row.revision = row.revision.next
        row.terms?.revision = row.revision
        // The shard's digest is the sum of its rows' hashes, so the old hashes are swapped for the
        // new.
        digest &-= events[index].contentHash
        digest &-= RowHash.revision(eventNumber: before.number, before.revision)
        events[index].amend(row, in: plan.layout)
        digest &+= events[index].contentHash
        digest &+= RowHash.revision(eventNumber: before.number, row.revision)
        markEventDirty(index)
        if plan.layout != nil { didAddSeats(Int(row.seatCount - before.seatCount), toEvent: index) }
        finishChange(ofEvent: index, from: before, at: now)
        if before.content.maxSeatsPerUser != nil {
            // The event had a seat limit, so it has an index of each user's holds. The index stays
            // even if the limit goes, because rebuilding it is slow for an event with many buyers.
            events[index].indexesHoldsByUser = true
        } else if row.content.maxSeatsPerUser != nil, !events[index].indexesHoldsByUser {
            rebuildClaims(ofEvent: index)
        }
        indexScheduledCancellation(ofEvent: index)
        movePayLaterOrders(ofEvent: index, from: before, at: now)
        if events[index].isCancelled { startWindingUp(ofEvent: index) }
        let hasMoved = level.reportsFormerStarts && row.content.hasMoved(since: before.content)
        let hasNewEnd = level.reportsEndsAndVenues && row.content.endsAt != before.content.endsAt
        // Tells the readers of `GET /changes` whether the end has changed, and the former start.
        let details = EventDetails.change(
            hasNewEnd ? .endChanged : nil, formerStart: hasMoved ? before.content.startsAt : nil)
        appendToFeed(ofEvent: index, .eventChanged, details: details, at: now)
        return view(ofEvent: index).map { .event($0, .first) } ?? .refused(.notFound(.event))
    }
}

extension EventStatus {
    /// Whether the only possible next status is `cancelled`.
    var isFinal: Bool {
        switch self {
        case .onSale, .paused: false
        case .ended, .cancelled: true
        }
    }
}

extension EventRow {
    /// Whether clients see a difference, apart from a scheduled cancellation.
    fileprivate func hasOtherSale(than before: EventRow, _ level: FeatureLevel) -> Bool {
        var row = self
        row.scheduledCancellation = before.scheduledCancellation
        // `==` treats two names that look the same as equal, even if their bytes differ.
        let isSame =
            level.storesLookalikes
            ? RowHash.event(row) == RowHash.event(before) : content == before.content
        return !isSame || terms?.isOther(than: before.terms) == true
    }
}

extension EventTerms {
    /// Whether the terms differ in a way that clients can see.
    fileprivate func isOther(than before: EventTerms?) -> Bool {
        status != before?.status ?? .onSale || offSaleAt != before?.offSaleAt
            || isListed != before?.isListed ?? true
    }
}

extension AmendEvent {
    /// Copies the command's fields to the row.
    /// - Parameter lastHold: the latest hold that needs the whole former price list, or 0.
    func apply(to row: inout EventRow, lastHold: UInt64) {
        var terms = row.terms ?? EventTerms(revision: .zero)
        terms.status = status ?? terms.status
        terms.offSaleAt = offSaleAt ?? terms.offSaleAt
        terms.isListed = isListed ?? terms.isListed
        if let prices, prices != row.content.prices {
            // The old prices are kept only if a hold may have been made at those prices.
            if lastHold > terms.formerPrices.last?.lastHold ?? 0 {
                terms.formerPrices.append(
                    FormerPrices(lastHold: lastHold, prices: row.content.prices))
            }
            row.content.prices = prices
        }
        row.terms = terms
        row.content.name = name ?? row.content.name
        row.content.description = description ?? row.content.description
        row.content.imageURL = imageURL ?? row.content.imageURL
        if let priceCategories {
            row.content.categories = nil
            row.content.priceCategories = priceCategories.isEmpty ? nil : priceCategories
        }
        if let startsAt {
            row.content.startsAt = startsAt
            row.content.utcOffsetSeconds = utcOffsetSeconds
        }
        row.content.endsAt = endsAt ?? row.content.endsAt
        row.content.ticketTypes = ticketTypes ?? row.content.ticketTypes
        // The ticket types for sellers only: the earlier ones and the newly marked ones, without
        // those that were removed or made public.
        let marked = (row.content.sellersTypes ?? []) + (sellersTypes ?? [])
        let kept = row.content.ticketTypes.map(\.id)
            .filter { marked.contains($0) && publicTypes?.contains($0) != true }
        row.content.sellersTypes = kept.isEmpty ? nil : kept
        row.content.onSaleAt = onSaleAt ?? row.content.onSaleAt
        row.content.ttl = ttl ?? row.content.ttl
        row.content.maxSeatsPerUser = maxSeatsPerUser ?? row.content.maxSeatsPerUser
        applyCancellation(to: &row)
    }

    /// Checks the times only if one of them changes, because an event may have been created with
    /// times that break these rules.
    fileprivate func timeError(in row: EventRow, _ level: FeatureLevel) -> EventChangeError? {
        if row.content.endsTooEarly { return endsAt == nil ? .startAfterEnd : .endBeforeStart }
        guard startsAt != nil || onSaleAt != nil || offSaleAt != nil else { return nil }
        return row.content.timeError(endingAt: row.terms?.offSaleAt, level)
    }
}

extension CreateEvent {
    var endsTooEarly: Bool { endsAt.map { $0 <= startsAt } ?? false }

    /// Whether the show starts at another moment, or at another hour of the venue's clocks.
    fileprivate func hasMoved(since before: CreateEvent) -> Bool {
        startsAt != before.startsAt
            || before.utcOffsetSeconds != nil && utcOffsetSeconds != before.utcOffsetSeconds
    }

    func timeError(endingAt end: WallTime?, _ level: FeatureLevel) -> EventChangeError? {
        if let onSaleAt, let end, onSaleAt >= end { return .saleWithoutTime }
        if let onSaleAt, onSaleAt > lastsUntil { return .saleAfterStart }
        if let end, end > startsAt, !level.letsSellersGoOn { return .offSaleAfterStart }
        return nil
    }
}

extension EventContent {
    /// Whether the request may take seats although the sale is closed. Sellers may go on after
    /// the public sale's end. But a pause stops them, too, because a restore from a backup pauses
    /// all events to keep seats from being sold twice.
    func staysOpen(isBySeller: Bool, _ level: FeatureLevel) -> Bool {
        isBySeller && status == .onSale && level.letsSellersGoOn
    }

    /// Whether an organizer may exchange seats although the sale is closed. During a pause they
    /// may move guests, but not sell them more seats.
    func allowsExchange(of givenBack: Int, for taken: Int) -> Bool {
        // A planted bug, which only the simulator can switch on.
        if Mutant.pausedExchangeGrows.isPlanted { return status == .paused }
        return status == .paused && taken <= givenBack
    }
}
