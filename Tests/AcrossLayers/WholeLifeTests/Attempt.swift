import Inventory
import Primitives

/// One way to use a command. It applies to any event, and to all of its holds, orders and so on.
struct Attempt: Sendable {
    let name: String
    var commands: @Sendable (Show, inout Sale) -> [Command]

    init(_ name: String, _ commands: @escaping @Sendable (Show, inout Sale) -> [ShardCommand]) {
        self.name = name
        self.commands = { show, sale in commands(show, &sale).map { .shard(Sale.shard, $0) } }
    }

    /// An attempt that concerns no event.
    init(_ name: String, _ command: SystemCommand...) {
        self.name = name
        commands = { show, _ in
            show.phase == .onSale && show.setting == .plain ? command.map { .system($0) } : []
        }
    }
}

extension CommandName {
    /// Every way to use the command.
    var attempts: [Attempt] {
        switch self {
        case .importVenuePart: Attempt.imports
        case .publishVenue: Attempt.publications
        case .amendVenue:
            [Attempt("", .amendVenue(AmendVenue(venue: Sale.venue, name: "Hall", timeZone: "UTC")))]
        case .setShop: [Attempt("", .setShop(Shop(of: "globe")))]
        case .keepWebhook:
            [Attempt("", .keepWebhook(KeepWebhook(provider: "card", bodyHash: 1, body: [1])))]
        case .expireSystem: [Attempt("", .expireDue(ExpireDue(limit: 9)))]
        case .createEvent: Attempt.creations
        case .amendEvent: Attempt.changes
        case .setBlocked: Attempt.blocks
        case .setAllotment: Attempt.allotments
        case .issueKey: Attempt.issuedKeys
        case .revokeKey: Attempt.revokedKeys
        case .signed: Attempt.signed
        case .drawingPart: Attempt.drawings
        case .admitGuests: Attempt.checkIns
        case .letOut: Attempt.exits
        case .setWishes: Attempt.wishSettings
        case .makeWish: Attempt.newWishes
        case .withdrawWish: Attempt.withdrawals
        case .issueCertificate: Attempt.certificates
        case .resendTickets: Attempt.resendings
        case .setQueue: Attempt.queues
        case .joinQueue: Attempt.joins
        case .admitNext: Attempt.admissions
        case .hold: Attempt.holds + Attempt.exchanges + Attempt.detailedHolds
        case .amendHold: Attempt.holdChanges + Attempt.detailChanges
        case .releaseHold: [Attempt("") { show, _ in show.holds.map { .releaseHold($0.hold) } }]
        case .beginPayment: Attempt.purchases
        case .bookPaid: Attempt.sales
        case .trackPayment: Attempt.tracks
        case .observePayment: Attempt.observations
        case .observeDispute: Attempt.disputes
        case .settlePayment: Attempt.settlements + Attempt.unusedMoney
        case .cancelOrder: Attempt.cancellations + Attempt.cancellationsWithFees
        case .cancelSeats: Attempt.partialCancellations
        case .correctOrder: Attempt.corrections
        case .bookOrders: Attempt.statedOrders
        case .giveOrder: Attempt.gifts + Attempt.annotations
        case .moveStep: Attempt.moves
        case .erasePersonalData: Attempt.erasures
        case .observeRefund: Attempt.refunds + Attempt.payouts
        case .expireDue: Attempt.expiries
        case .archiveEvent: Attempt.retirements { .archiveEvent($0) }
        case .purgeEvent: Attempt.retirements { .purgeEvent($0) }
        }
    }
}

// The catalog.
extension Attempt {
    fileprivate static let imports = [
        Attempt("again", .importVenuePart(part(of: Sale.venue, Sale.layout))),
        Attempt(
            "of another",
            .importVenuePart(part(of: .derived(owner: "o", key: "new", in: Sale.group), [1]))),
    ]

    private static func part(of venue: VenueID, _ bytes: [UInt8]) -> ImportVenuePart {
        ImportVenuePart(venue: venue, part: 0, count: 1, bytes: bytes)
    }

    fileprivate static var publications: [Attempt] {
        var other = Sale.publication
        other.venue = .derived(owner: "o", key: "other", in: Sale.group)
        return [
            Attempt("again", .publishVenue(Sale.publication)),
            Attempt("without parts", .publishVenue(other)),
            Attempt(
                "of another", .importVenuePart(part(of: other.venue, Sale.layout)),
                .publishVenue(other)),
        ]
    }

    fileprivate static let creations = [
        Attempt("again") { show, _ in [.createEvent(show.creation)] },
        Attempt("otherwise") { show, _ in
            var other = show.creation
            other.bodyHash += 1
            return [.createEvent(other)]
        },
    ]

    private static func change(
        _ name: String, _ change: @escaping @Sendable (inout AmendEvent, Sale) -> Void
    ) -> Attempt {
        Attempt(name) { show, sale in
            var command = AmendEvent(event: show.event)
            change(&command, sale)
            return [.amendEvent(command)]
        }
    }

    fileprivate static let changes = [
        change("name") { change, _ in change.name = "Tea" },
        // Equal to the old name as a string, but with different bytes.
        change("spelling") { change, _ in change.name = "Caf\u{E9}" },
        change("start") { change, sale in change.startsAt = sale.now + .seconds(90_000) },
        change("end") { change, sale in change.endsAt = .some(sale.now + .seconds(100_000)) },
        change("ticket types") { change, _ in
            let prices = [SectionPrice(section: "*", amount: 400)]
            change.ticketTypes = [
                TicketType(id: "adult", name: "Adult"),
                TicketType(id: "child", name: "Child", prices: prices),
            ]
        },
        change("opening") { change, sale in change.onSaleAt = .some(sale.now + .seconds(60)) },
        change("closing") { change, sale in change.offSaleAt = .some(sale.now + .seconds(60)) },
        change("prices") { change, _ in change.prices = [SectionPrice(section: "*", amount: 900)] },
        change("prices of seats") { change, _ in
            change.prices = zip(["*", "S-3-1..2", "S-3-2"], [900, 300, 0]).map(SectionPrice.init)
        },
        change("limit") { change, _ in change.maxSeatsPerUser = .some(1) },
        change("listing") { change, _ in change.isListed = false },
        change("description") { change, _ in change.description = "A play." },
        change("to paused") { change, _ in change.status = .paused },
        change("to on sale") { change, _ in change.status = .onSale },
        change("to ended") { change, _ in change.status = .ended },
        change("to cancelled") { change, _ in change.status = .cancelled },
        change("to cancelled later") { change, sale in change.cancelAt = sale.now + .seconds(60) },
        Attempt("to cancelled later, and back") { show, sale in
            [sale.now + .seconds(60), nil].map { time in
                var command = AmendEvent(event: show.event)
                command.cancelAt = .some(time)
                return .amendEvent(command)
            }
        },
    ]

    private static func block(
        _ name: String, _ target: SetBlocked.Target, allotment: String? = nil,
        _ seats: @escaping @Sendable () -> [SeatIndex]
    ) -> Attempt {
        Attempt(name) { show, _ in
            [
                .setBlocked(
                    SetBlocked(
                        event: show.event, seats: seats(), target: target, allotment: allotment))
            ]
        }
    }

    fileprivate static let blocks = [
        block("free seats", .blocked) { spare(2) },
        block("seats that are kept", .available) { Role.kept.seats([2, 3]) },
        block("for some", .blocked, allotment: "press") { spare(2) },
        block("lapsed seats", .blocked) { Role.lapsed.seats([0]) },
        block("sold seats", .blocked) { Role.booked.seats([0]) + spare(1) },
    ]

    /// Free seats at every event that has any.
    static func spare(_ count: Int, from offset: Int = 0) -> [SeatIndex] {
        Show.spareSeats.dropFirst(offset).prefix(count).map { SeatIndex($0) }
    }
}

// Commands that are triggered by time.
extension Attempt {
    /// Once for all events of the shard.
    fileprivate static let expiries = [
        ExpireDue(limit: 10_000), ExpireDue(limit: 3, feedSeconds: 86_400),
        ExpireDue(limit: 10_000, replayWindowSeconds: 0, feedSeconds: 0),
    ].map { step in
        Attempt(step.feedSeconds.map { "after \($0) s" } ?? "") { show, _ in
            show.phase == .onSale && show.setting == .plain ? [.expireDue(step)] : []
        }
    }

    fileprivate static func retirements(
        _ command: @escaping @Sendable (RetireEvent) -> ShardCommand
    ) -> [Attempt] {
        [2, 1_000].map { limit in
            Attempt("by \(limit)") { show, _ in
                [command(RetireEvent(event: show.event, ageMinSeconds: 0, limit: limit))]
            }
        }
    }
}
