import Inventory
import Primitives
import Testing

@Suite struct DoorTests {
    private var world: World
    private let event: EventID
    private let order: OrderView
    private let code: String

    init() throws {
        (world, event) = World.withEvent()
        let hold = try world.held(event, [0, 10])
        order = try #require(world.sell(hold.id, for: hold.amount).order)
        code = order.tickets[0].code.text
    }

    private mutating func admit(_ scans: Scan..., at other: EventID? = nil) -> String {
        let command = AdmitGuests(event: other ?? event, scans: scans, isBatch: true)
        let outcome = world.apply(.shard(command.event.shard, .feature(.door(.admit(command)))))
        guard case .feature(.door(.verdicts(let all))) = outcome else { return outcome.tag }
        return all.map { _, verdict in
            switch verdict {
            case .admitted(let seat, _, _, _): seat
            case .alreadyAdmitted(_, let first): "in at \(first.gate ?? "-")"
            case .cancelled: "cancelled"
            case .unknown: "unknown"
            }
        }.joined(separator: ", ")
    }

    private mutating func letOut(after seconds: Int64 = 60) {
        world.now = world.now + .seconds(seconds)
        world.apply(.shard(event.shard, .feature(.door(.letOut(LetOut(event: event, code: code))))))
    }

    /// Guests and tickets by section, and the gates of each duplicate.
    private func attendance(in inventory: Inventory? = nil) -> String {
        guard let found = (inventory ?? world.inventory).attendance(at: event) else { return "" }
        let gates = found.duplicates.map {
            $0.conflicting.compactMap(\.gate).joined(separator: "+")
        }
        return (found.sections.map { "\($0.admitted)/\($0.tickets)" } + gates)
            .joined(separator: " ")
    }

    /// Tickets are printed long before the show, so every version must produce the same codes.
    @Test func ticketCodesNeverChange() {
        let id = OrderID(
            group: .first, shard: ShardID(3), bits: 0x0123_4567_89AB_CDEF_0011_2233_4455_6677)
        let code = TicketCode(order: id, number: 5_000_001, seat: SeatIndex(999_999))
        #expect(code.text == "JS59EQ0KFZ1HGS4G9FVD")
        #expect(code.digest == "40dedf3864169ee4")
    }

    @Test mutating func doorAdmitsEachTicketOnce() throws {
        let typed = code.lowercased().replacing("0", with: "o").replacing("1", with: "l")
        #expect(admit(Scan(code: " \(typed)-", gate: "north", id: "1")) == "S-A-1")
        #expect(admit(Scan(code: code, gate: "north", id: "1")) == "S-A-1")
        #expect(
            admit(Scan(code: code, gate: "north", id: "2"), Scan(code: code)).starts(with: "in"))
        #expect(admit(Scan(code: code, gate: "south", id: "1")) == "in at north")
        let other = order.tickets[1].code.text
        #expect(admit(Scan(code: other), Scan(code: other)) == "T-Z-x, in at -")
        #expect(try [attendance(), attendance(in: world.restored())] == ["1/1 1/1", "1/1 1/1"])
    }

    @Test mutating func ticketCodeWithAWrongCharacterIsUnknown() {
        for index in code.indices {
            var wrong = code
            wrong.replaceSubrange(index...index, with: code[index] == "7" ? "8" : "7")
            #expect(admit(Scan(code: wrong)) == "unknown")
        }
        let other = world.newEvent("other")
        _ = world.apply(other)
        #expect(admit(Scan(code: code), at: other.event) == "unknown")
    }

    @Test mutating func doorRecordsATicketThatTwoScannersAdmitted() throws {
        let north = Scan(code: code, gate: "north", at: world.now)
        let south = Scan(code: code, gate: "south", at: world.now + .seconds(-5))
        for _ in 1...2 { #expect(admit(north, south) == "S-A-1, in at north") }
        #expect(attendance() == "1/1 0/1 north+south")
        #expect(attendance(in: try world.restored()) == attendance())
    }

    @Test mutating func guestWhoWasLetOutCanReenter() throws {
        let first = Scan(code: code, gate: "north", id: "1", at: world.now)
        _ = admit(first)
        letOut()
        #expect(admit(first) == "S-A-1" && attendance() == "0/1 0/1")
        // This gate's clock is slow.
        #expect(
            admit(Scan(code: code, gate: "east", at: world.now + .seconds(-1))) == "S-A-1")
        #expect(admit(Scan(code: code, gate: "south", at: world.now)) == "in at east")
        letOut()
        _ = admit(Scan(code: code, gate: "west"))
        #expect(attendance() == "1/1 0/1 east+south")
        letOut()
        for visit in 1...20 {
            #expect(
                admit(Scan(code: code, gate: "\(visit)"), Scan(code: code)).hasSuffix("\(visit)"))
            letOut()
        }
        try world.expectSameAfterRestart()
    }

    @Test mutating func aResoldSeatHasANewTicket() throws {
        _ = admit(Scan(code: code))
        _ = world.cancel(order.id, seats: [0])
        let hold = try world.held(event, [0])
        let resold = try #require(world.sell(hold.id, for: hold.amount, key: "again").order)
        #expect(try [attendance(), attendance(in: world.restored())] == ["0/1 0/1", "0/1 0/1"])
        let list = try #require(world.inventory.tickets(of: event, from: 0, limit: 1))
        #expect(list.tickets.map(\.code) == [resold.tickets[0].code] && list.next == 10)
        #expect(list.tickets[0].inside == nil)
        let new = Scan(code: resold.tickets[0].code.text)
        #expect(admit(Scan(code: code), new) == "cancelled, S-A-1")
    }

    @Test mutating func visitStaysOnRecordAfterTheGuestLeaves() throws {
        let time = world.now
        _ = admit(Scan(code: code))
        for _ in 1...20 { letOut() }
        let inventory = try world.restored()
        #expect(inventory.attendance(at: event)?.sections.map(\.checkedOut) == [1, 0])
        let ticket = inventory.tickets(of: event, from: 0, limit: 1)?.tickets[0]
        #expect(ticket?.inside == nil && ticket?.lastVisit?.at == time)
    }

    @Test(arguments: [FeatureLevel.v9, .v10])
    mutating func guestWhoLeftBeforeTheirEntryWasReportedCanReenter(level: FeatureLevel) throws {
        world.level = level
        let offline = Scan(code: code, gate: "north", id: "1", at: world.now)
        letOut()
        #expect(world.inventory.attendance(at: event)?.sections[0].checkedOut == 0)
        for _ in 1...2 { #expect(admit(offline) == "S-A-1") }
        #expect(admit(Scan(code: code)) == (level == .v10 ? "S-A-1" : "in at north"))
        try world.expectSameAfterRestart()
    }

    @Test mutating func exitDoesNotEndALaterVisit() {
        letOut()
        _ = admit(Scan(code: code, gate: "north", at: world.now + .seconds(1)))
        #expect(admit(Scan(code: code)) == "in at north")
    }

    @Test mutating func repeatedExitDoesNotHideASecondUse() {
        let offline = Scan(code: code, gate: "south", at: world.now)
        _ = admit(Scan(code: code, gate: "north"))
        letOut()
        letOut(after: 3)
        _ = admit(Scan(code: code, gate: "north"))
        #expect(admit(offline) == "in at north")
    }

    @Test mutating func guestCanReenterAfterTwoUnreportedVisits() {
        let first = Scan(code: code, gate: "north", at: world.now)
        letOut()
        let second = Scan(code: code, gate: "north", at: world.now + .seconds(1))
        letOut()
        #expect(admit(first, second, Scan(code: code)) == "S-A-1, S-A-1, S-A-1")
    }

    @Test mutating func conflictOutlastsManyVisits() {
        _ = admit(Scan(code: code, gate: "north"), Scan(code: code, gate: "south", at: world.now))
        for _ in 1...20 {
            letOut()
            _ = admit(Scan(code: code))
        }
        #expect(attendance() == "1/1 0/1 north+south")
    }

    @Test(arguments: [FeatureLevel.v9, .v10])
    mutating func cancelledTicketThatGotInStaysOnRecord(level: FeatureLevel) throws {
        world.level = level
        _ = world.cancel(order.id, seats: [0])
        let offline = Scan(code: code, gate: "north", at: world.now)
        #expect(admit(Scan(code: code), offline, offline) == "cancelled, cancelled, cancelled")
        try world.expectSameAfterRestart()
        let hold = try world.held(event, [0])
        let resold = try #require(world.sell(hold.id, for: hold.amount, key: "again").order)
        #expect(admit(Scan(code: resold.tickets[0].code.text)) == "S-A-1")
        let gates = try world.restored().attendance(at: event)?.voids.flatMap(\.voids).map(\.gate)
        #expect(gates == (level == .v10 ? ["north"] : []))
    }

    @Test(arguments: [EventStatus.paused, .ended, .cancelled])
    mutating func onlyACancellationClosesTheDoor(status: EventStatus) {
        var change = AmendEvent(event: event)
        change.status = status
        world.apply(.shard(event.shard, .amendEvent(change)))
        #expect(admit(Scan(code: code)) == (status == .cancelled ? "cancelled" : "S-A-1"))
        #expect(world.inventory.order(order.id)?.tickets.isEmpty == (status == .cancelled))
    }

    @Test mutating func archivingAnEventClosesTheDoor() throws {
        _ = admit(Scan(code: code))
        world.now = world.now + .seconds(400 * 86_400)
        _ = world.archive(event)
        #expect(admit(Scan(code: code)).contains("rchived") && attendance() == "")
        try world.expectSameAfterRestart()
        _ = world.purge(event)
        try world.expectSameAfterRestart()
    }
}
