import Inventory
import Primitives
import SeatStore
import TestSupport
import Testing

@Suite struct LoadTests {
    @Test(arguments: UInt64(1)...24)
    func loadedImageMatchesModelAfterRandomSale(_ seed: UInt64) throws {
        let directory = try TemporaryDirectory()
        var model = SaleModel(seed: seed)
        var random = PRNG(seed: seed &+ 1_000)
        var store = try openShard(directory)
        for _ in 0..<25 {
            try store.write((0...random.next(below: 4)).map { _ in model.nextDelta() })
            switch random.next(below: 6) {
            case 0: _ = try store.checkpoint()
            case 1: store = try openShard(directory, mode: .existing)
            default: break
            }
            #expect(try store.load().differences(from: model.image) == [], "seed \(seed)")
        }
        #expect(model.image.holds.count + model.image.orders.count > 0, "seed \(seed) did nothing")
        let shell = try SQLShell(directory.file("shard.sqlite"))
        #expect(try shell.rows("PRAGMA integrity_check") == ["ok"])
        #expect(try shell.rows("PRAGMA foreign_key_check") == [])
    }

    @Test func batchingDoesNotChangeTheLoadedImage() throws {
        let one = try TemporaryDirectory()
        let many = try TemporaryDirectory()
        var model = SaleModel(seed: 99)
        let deltas = (0..<120).map { _ in model.nextDelta() }
        let together = try openShard(one)
        try together.write(deltas)
        let apart = try openShard(many)
        for delta in deltas { try apart.write([delta]) }
        #expect(try together.load().differences(from: apart.load()) == [])
        #expect(try together.load().differences(from: model.image) == [])
    }
}

@Suite struct EditedFileTests {
    /// Each case edits the file of a sale by hand.
    @Test(arguments: [
        ("DELETE FROM seat_blocks", "but not booked"),
        (edit(seat: 10, to: "a00000100000000"), "seat 10 of event number 1 belongs to no event"),
        ("INSERT INTO seat_blocks SELECT 2 << 32, images FROM seat_blocks", "to no event"),
        ("UPDATE seat_blocks SET first_seat_key = first_seat_key + 1", "first_seat_key"),
        (edit(seat: 3, to: "q00000100000000"), "images: seat 3 of event number 1"),
        (edit(seat: 3, to: "ao0000000000000"), "images: seat 3"),
        (edit(seat: 8, to: "b00000100000001"), "not in booked_seats"),
        (edit(seat: 1, to: "h00000100000001"), "but not booked"),
        ("DELETE FROM booked_seats WHERE seat_no = 0", "not in booked_seats"),
        ("UPDATE booked_seats SET order_no = 2", "does not own"),
        ("UPDATE orders SET status = 'cancelled'", "has no order"),
        (edit("[0,1]", to: "'0,1'"), "hold number 1"),
        (edit("hold_", to: "held_"), "hold number 1"),
        (edit("booked", to: "available"), "hold number 1"),
        (edit(",0]", to: ",256]"), "hold number 1"),
        (edit(",0]", to: ",0,null,null,null,null,'0011']"), "hold number 1"),
        (edit(",0]", to: ",0,null,null,null,null,null,null]"), "hold number 1"),
        ("UPDATE hold_blocks SET holds = json_array(json_array())", "no lines of holds"),
        ("UPDATE hold_blocks SET first_hold_no = 1", "first_hold_no"),
        ("UPDATE orders SET seats = '[0,10]'", "does not own"),
        ("UPDATE events SET seat_count = 4000000000", "4000000000 seats"),
        ("UPDATE meta SET digest = 'x'", "digest"),
        ("UPDATE meta SET applied_index = -1", "out of range"),
    ])
    func loadingAnEditedFileReportsDamage(_ edit: String, _ reason: String) throws {
        let directory = try TemporaryDirectory()
        let store = try openShard(directory)
        try store.write([
            delta(1) {
                $0.events = [event(1, seats: 10)]
                $0.holds = [hold(1, seats: [0, 1], status: .booked)]
                $0.orders = [order(1, hold: 1, seats: [0, 1], status: .confirmed)]
                $0.payments = [payment(1, order: 1, status: .succeeded)]
                $0.refunds = [refund(1, payment: 1)]
                $0.seats = [
                    change(0, .initial, SeatImage(.booked, 1, hold: 1)),
                    change(1, .initial, SeatImage(.booked, 1, hold: 1)),
                ]
            }
        ])
        _ = try store.load()
        let shell = try SQLShell(directory.file("shard.sqlite"))
        #expect(shell.run(edit) == 0)
        let error = thrown { () throws(StoreError) in _ = try store.load() }
        let inPieces = thrown { () throws(StoreError) in _ = try store.findDamage(rowsMax: 1) }
        #expect("\(inPieces as Any)" == "\(error as Any)")
        guard case .damaged(let file) = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(file.reason.contains(reason), "\(file.reason)")
        #expect(file.file == directory.file("shard.sqlite"))
    }
}
