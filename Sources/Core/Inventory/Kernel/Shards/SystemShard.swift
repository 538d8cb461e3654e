import Primitives

/// A published venue, with the layout from its parts.
struct PublishedVenue: Sendable {
    var row: VenueRow
    var layout: Layout

    var view: VenueView { VenueView(content: row.content, layout: layout) }
}

/// The system shard has everything that belongs to no event: venues, the cluster's members and
/// feature level, and webhooks that match no payment. It calls its own features, such as API keys,
/// directly through `SystemFeatures`.
///
/// A venue's layout can be too large for one log entry. So it is imported in parts, and stays
/// invisible until a last command publishes the venue.
struct SystemShard: Sendable {
    var appliedIndex = LogIndex.zero
    var clock = WallTime.zero
    /// The sum of the rows' hashes, by which nodes compare their states.
    private(set) var digest: UInt64 = 0
    /// The same sum for everything that `digest` leaves out: parts of unpublished venues, the
    /// indexes at which venues were published, webhooks, and former histories.
    private(set) var sumOutsideDigest: UInt64 = 0
    private(set) var venues: [VenueID: PublishedVenue] = [:]
    /// By the entry that published them, then by id.
    private(set) var venueOrder: [VenueID] = []
    /// The latest entry that has changed a venue, so that readers of the feed needn't look at each.
    private(set) var lastAmendedIndex = LogIndex.zero
    private(set) var layouts: [UInt128: Layout] = [:]
    /// Venues that are not published yet, by rising id. There are few.
    private var imports: [VenueImport] = []
    /// By rising arrival, then hash.
    private(set) var webhooks: [WebhookRow] = []
    private var webhookHashes: Set<UInt128> = []
    /// The cluster's members, in bytes that only Raft reads. Nil until the log names them.
    private(set) var members: [UInt8]?
    /// The highest level of any applied entry, as far as the files or the log show it.
    private(set) var level = FeatureLevel.v1
    /// Oldest first.
    private(set) var formerHistories: [FormerHistory] = []
    private(set) var features = SystemFeatures()
    var changes = RowChanges()

    init() {}

    /// A layout that is being imported. It is not visible yet.
    private struct VenueImport: Sendable {
        let venue: VenueID
        /// The time of its first part.
        let startedAt: WallTime
        private(set) var parts: [UInt32: [UInt8]] = [:]
        /// The sum of the parts' hashes.
        private(set) var hash: UInt64 = 0
        /// The hash of the first parts, as far as they have arrived. Hashing and reading a large
        /// layout in one go would take longer than a node's step may.
        private var layoutHash = SHA256()
        private var layout = LayoutReader()
        /// How many parts have been read so far. Nil once a part was replaced. All parts are then
        /// read at the end instead.
        private var readParts: UInt32? = 0

        init(venue: VenueID, startedAt: WallTime) {
            self.venue = venue
            self.startedAt = startedAt
        }

        /// Replaces an earlier part with the same number.
        mutating func keep(_ part: ImportVenuePart) {
            let before = parts.updateValue(part.bytes, forKey: part.part)
            if let before { hash &-= hash(of: part.part, before) }
            hash &+= hash(of: part.part, part.bytes)
            // What was read so far may have come from the replaced part, so reading stops.
            if before != nil { readParts = nil }
            while let number = readParts, let next = parts[number] {
                layoutHash.update(next)
                layout.read(next)
                readParts = number + 1
            }
        }

        private func hash(of part: UInt32, _ bytes: [UInt8]) -> UInt64 {
            RowHash.part(part, of: venue, startedAt: startedAt, bytes)
        }

        /// The layout that this command publishes, if all of its parts are there and valid.
        func layout(publishedBy command: PublishVenue) -> Layout? {
            // An earlier import may have left more parts than this one has.
            guard readParts == command.partCount else { return wholeLayout(publishedBy: command) }
            guard layoutHash.finish().high == command.layoutHash else { return nil }
            return try? layout.layout(hash: command.layoutHash)
        }

        private func wholeLayout(publishedBy command: PublishVenue) -> Layout? {
            command.bytes(in: parts).flatMap {
                try? LayoutCodec.decode($0, hash: command.layoutHash)
            }
        }
    }

    /// The command's answer if it changes nothing, and otherwise nil. Whether a venue can be
    /// published is only decided when the command is applied, because its parts may still be on
    /// their way in the log.
    func dryRun(_ command: SystemCommand, at now: WallTime) -> Outcome? {
        switch command {
        case .importVenuePart(let part): decidePart(part).answer
        case .publishVenue(let command): venues[command.venue].map { replay(command, $0) }
        case .amendVenue(let command): decideVenueChange(command).answer
        case .keepWebhook(let command): decideWebhook(command).answer
        case .feature(let command): features.dryRun(command, venues)
        case .expireDue: if let due = nextDue(), due <= now { nil } else { .done }
        }
    }

    mutating func apply(_ command: SystemCommand, at now: WallTime, index: LogIndex) -> Outcome {
        switch command {
        case .importVenuePart(let part):
            if let answer = decidePart(part).answer { return answer }
            keep(part, at: now)
            return .done
        case .publishVenue(let command): return publish(command, at: now, index: index)
        case .amendVenue(let command):
            switch decideVenueChange(command) {
            case .answer(let outcome): return outcome
            case .perform(var venue):
                if level.reportsEndsAndVenues {
                    venue.row.amendment = VenueAmendment(index: index, at: now)
                    lastAmendedIndex = index
                }
                return .venue(replace(venue).view, .first)
            }
        case .keepWebhook(let command):
            if let answer = decideWebhook(command).answer { return answer }
            keep(WebhookRow(content: command, receivedAt: now))
            return .done
        case .expireDue(let command): return expireDue(command, at: now)
        case .feature(let command):
            digest &-= features.digest
            defer { digest &+= features.digest }
            return features.apply(command, at: now, venues, &changes.features)
        }
    }

    // MARK: venues

    private func decidePart(_ part: ImportVenuePart) -> Decision<Void> {
        if venues[part.venue] != nil { return .answer(.done) }
        guard part.part < ImportVenuePart.countMax, part.bytes.count <= ImportVenuePart.bytesMax
        else { return .refuse(.layoutIncomplete) }
        guard let pending = imports.first(where: { $0.venue == part.venue }) else {
            return imports.count < VenueLimits.unpublishedMax
                ? .perform(())
                : .refuse(
                    .limitExceeded(.unpublishedVenues(max: UInt32(VenueLimits.unpublishedMax))))
        }
        return pending.parts[part.part] == part.bytes ? .answer(.done) : .perform(())
    }

    private mutating func keep(_ part: ImportVenuePart, at now: WallTime) {
        let index = imports.partitionIndex { $0.venue >= part.venue }
        if index == imports.count || imports[index].venue != part.venue {
            imports.insert(VenueImport(venue: part.venue, startedAt: now), at: index)
        }
        sumOutsideDigest &-= imports[index].hash
        imports[index].keep(part)
        sumOutsideDigest &+= imports[index].hash
        var row = part
        row.receivedAt = imports[index].startedAt
        changes.venueParts.append(row)
    }

    private func replay(_ command: PublishVenue, _ venue: PublishedVenue) -> Outcome {
        venue.row.content.bodyHash == command.bodyHash
            ? .venue(venue.view, .replayed) : .refused(.idempotencyKeyReused)
    }

    private mutating func publish(
        _ command: PublishVenue, at now: WallTime, index: LogIndex
    ) -> Outcome {
        if let venue = venues[command.venue] { return replay(command, venue) }
        guard let importIndex = imports.firstIndex(where: { $0.venue == command.venue }),
            let layout = imports[importIndex].layout(publishedBy: command)
        else { return .refused(.layoutIncomplete) }
        sumOutsideDigest &-= imports.remove(at: importIndex).hash
        let row = VenueRow(content: command, createdAt: now, publishedIndex: index)
        let venue = add(row, layout)
        changes.venues.append(row)
        return .venue(venue.view, .first)
    }

    @discardableResult
    private mutating func add(_ row: VenueRow, _ layout: Layout) -> PublishedVenue {
        sumOutsideDigest &+= RowHash.publishing(row)
        digest &+= RowHash.venue(row)
        // Venues with equal layouts share one.
        let shared = layouts[layout.hash] ?? layout
        layouts[layout.hash] = shared
        let venue = PublishedVenue(row: row, layout: shared)
        venues[row.content.venue] = venue
        lastAmendedIndex = max(lastAmendedIndex, row.amendment?.index ?? .zero)
        let index = venueOrder.partitionIndex { id in
            (venues[id]?.row.publishedIndex ?? .zero, id) > (row.publishedIndex, row.content.venue)
        }
        venueOrder.insert(row.content.venue, at: index)
        return venue
    }

    private mutating func replace(_ venue: PublishedVenue) -> PublishedVenue {
        let before = venues.updateValue(venue, forKey: venue.row.content.venue)
        digest &+= RowHash.venue(venue.row) &- (before.map { RowHash.venue($0.row) } ?? 0)
        changes.venues.append(venue.row)
        return venue
    }

    // MARK: restart

    /// Restores the shard from its file. Throws if a layout doesn't match its venue.
    init(restoring image: ShardImage) throws(InventoryRestoreError) {
        appliedIndex = image.appliedIndex
        clock = image.clock
        let areOwn =
            image.venueParts.allSatisfy { $0.venue.isOf(.system, in: image.group) }
            && image.venues.allSatisfy { $0.content.venue.isOf(.system, in: image.group) }
        guard areOwn else { throw .inconsistent("an id of another shard") }
        // There may be tens of thousands of parts, so no venue may look at or move those of others.
        let parts = Dictionary(grouping: image.venueParts, by: \.venue)
        for row in image.venues.sorted(by: { $0.publishedIndex < $1.publishedIndex }) {
            guard let layout = layout(of: row.content, parts[row.content.venue] ?? []) else {
                throw .inconsistent("venue \(row.content.venue.text) has no such layout")
            }
            add(row, layout)
        }
        for part in image.venueParts where venues[part.venue] == nil {
            keep(part, at: part.receivedAt)
        }
        if let members = image.members { keep(members: members) }
        if let level = image.level { raiseLevel(level) }
        features = try SystemFeatures(image.features)
        digest &+= features.digest
        for row in image.formerHistories { keep(row) }
        for row in image.webhooks where !webhookHashes.contains(row.content.bodyHash) { keep(row) }
        changes = RowChanges()
        try image.check(digest: digest, sumOutsideDigest: sumOutsideDigest)
    }

    /// If another venue has the same layout, it isn't read again.
    private func layout(of venue: PublishVenue, _ parts: [ImportVenuePart]) -> Layout? {
        let pieces = Dictionary(parts.map { ($0.part, $0.bytes) }) { first, _ in first }
        guard let bytes = venue.bytes(in: pieces) else { return nil }
        return layouts[venue.layoutHash]
            ?? (try? LayoutCodec.decode(bytes, hash: venue.layoutHash))
    }

    // MARK: members

    mutating func keep(members bytes: [UInt8]) {
        digest &-= members.map(RowHash.members) ?? 0
        digest &+= RowHash.members(bytes)
        members = bytes
        changes.members.append(bytes)
    }

    /// Called when an entry of this level is applied. Earlier versions of Holdfast apply the same
    /// entries, but store no row for their level, and all nodes must have the same rows. So a level
    /// is only stored if those versions can't read its entries.
    mutating func raiseLevel(_ new: FeatureLevel) {
        guard new > level else { return }
        digest &-= RowHash.level(level)
        level = new
        digest &+= RowHash.level(level)
        if level.isStored { changes.level = level }
    }

    /// Records a history that a restore has ended. It is left out of the digest, because members
    /// with an earlier version don't have it.
    mutating func keep(_ row: FormerHistory) {
        formerHistories.append(row)
        sumOutsideDigest &+= RowHash.formerHistory(row)
        changes.formerHistories.append(row)
    }

    // MARK: webhooks

    private func decideWebhook(_ command: KeepWebhook) -> Decision<Void> {
        let isNew = !webhookHashes.contains(command.bodyHash)
        // At newer feature levels, the oldest webhook makes room for the new one.
        let fits = level.evictsWebhooks || webhooks.count < WebhookLimits.countMax
        return isNew && fits ? .perform(()) : .answer(.done)
    }

    private mutating func keep(_ row: WebhookRow) {
        if webhooks.count >= WebhookLimits.countMax { forgetWebhooks(oldest: 1) }
        let index = webhooks.partitionIndex {
            ($0.receivedAt, $0.content.bodyHash) > (row.receivedAt, row.content.bodyHash)
        }
        webhooks.insert(row, at: index)
        webhookHashes.insert(row.content.bodyHash)
        sumOutsideDigest &+= RowHash.webhook(row)
        changes.webhooks.append(row)
    }

    // MARK: time

    /// When something must next be forgotten.
    func nextDue() -> WallTime? {
        let abandoned = imports.map { $0.startedAt + VenueLimits.unpublishedAgeMax }.min()
        let old = webhooks.first.map { $0.receivedAt + WebhookLimits.ageMax }
        return [abandoned, old].compactMap(\.self).min()
    }

    private mutating func expireDue(_ command: ExpireDue, at now: WallTime) -> Outcome {
        var remaining = command.limit
        for pending in imports
        where remaining > 0 && pending.startedAt + VenueLimits.unpublishedAgeMax <= now {
            remaining -= 1
            imports.removeAll { $0.venue == pending.venue }
            sumOutsideDigest &-= pending.hash
            // A write to the file deletes rows before it adds new ones. So parts that are still
            // unwritten must be dropped here, or they would be added after the deletion.
            changes.venueParts.removeAll { $0.venue == pending.venue }
            changes.forgottenVenueParts.append(pending.venue)
        }
        let old = webhooks.prefix(Int(remaining)).prefix {
            $0.receivedAt + WebhookLimits.ageMax <= now
        }
        if !old.isEmpty { forgetWebhooks(oldest: old.count) }
        return .done
    }

    private mutating func forgetWebhooks(oldest count: Int) {
        for row in webhooks.prefix(count) { sumOutsideDigest &-= RowHash.webhook(row) }
        let hashes = webhooks.prefix(count).map(\.content.bodyHash)
        webhooks.removeFirst(count)
        webhookHashes.subtract(hashes)
        changes.webhooks.removeAll { !webhookHashes.contains($0.content.bodyHash) }
        changes.forgottenWebhooks += hashes
    }
}

extension PublishVenue {
    /// The encoded layout, if these are all of its parts. An earlier import may have left more
    /// parts.
    fileprivate func bytes(in parts: [UInt32: [UInt8]]) -> [UInt8]? {
        var bytes: [UInt8] = []
        for part in 0..<partCount {
            guard let piece = parts[part] else { return nil }
            bytes += piece
        }
        return LayoutCodec.hash(ofEncoded: bytes) == layoutHash ? bytes : nil
    }
}

enum VenueLimits {
    static let unpublishedMax = 32
    /// The time from the first part until an unpublished import is forgotten.
    static let unpublishedAgeMax = Milliseconds.seconds(3_600)
}

enum WebhookLimits {
    static let ageMax = Milliseconds.seconds(30 * 86_400)
    static let countMax = 10_000
}
