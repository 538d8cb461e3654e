import Inventory
import Primitives
import Testing

@testable import SeatStore

/// Real files in which the orders of every kind of past event are shelved.
@Suite struct ColdOrderLifeTests {
    private let stage: Stage
    private var whole: Inventory { stage.repertoire.sale.inventory }
    private var pastShows: [Show] { stage.repertoire.shows.filter(\.phase.isPast) }

    init() throws { stage = try Stage(level: .current) }

    /// Expects the same answer from a node that has just started, once it has asked its file.
    private func expectSame<Value>(
        _ read: (Inventory) -> Value, needs: (Inventory) -> [ColdOrderQuery],
        sourceLocation: SourceLocation = #_sourceLocation
    ) throws {
        var inventory = stage.restarted
        while let query = needs(inventory).first {
            inventory.load(try stage.coldFiles.shard.answer(query))
        }
        #expect("\(read(inventory))" == "\(read(whole))", sourceLocation: sourceLocation)
    }

    @Test func aStartLeavesShelvedOrdersInTheFile() throws {
        let started = stage.restarted
        #expect(started.coldOrderCount > 10)
        #expect(started.orderCountInMemory + started.coldOrderCount == whole.orderCountInMemory)
        #expect(started.digest == whole.digest && started.ledger() == whole.ledger())
        let inPieces = try stage.coldFiles.shard.loadInPieces(rowsMax: 3).get()
        var other = Inventory(shardCount: 1)
        other.adopt(inPieces)
        #expect(other.orderCountInMemory == started.orderCountInMemory)
        #expect(try stage.coldFiles.flaw() == stage.flaw)
    }

    @Test func everyReadAnswersAsIfAllOrdersWereInMemory() throws {
        for event in pastShows.map(\.event) {
            for (skipped, status) in [(0, nil), (3, OrderStatus.cancelled), (1_000, nil)] {
                try expectSame {
                    $0.orders(ofEvent: event, skipping: skipped, status: status, limit: 2)
                } needs: {
                    $0.queries(forOrdersOf: event, skipping: skipped, status: status, limit: 2)
                }
            }
        }
        let orders = pastShows.flatMap {
            whole.orders(ofEvent: $0.event, skipping: 0, status: nil, limit: 1_000)?.orders ?? []
        }
        for money in orders {
            let order = money.order
            let event = money.order.event.content.event.event
            try expectSame {
                $0.order(order.id)
            } needs: {
                $0.queries(for: order.id)
            }
            try expectSame {
                $0.refusal(ofMissing: order.hold)
            } needs: {
                $0.queries(for: order.hold)
            }
            try expectSame {
                $0.orders(ofUser: order.user, limit: 2)
            } needs: {
                $0.queries(forOrdersOf: order.user, in: nil, after: nil, limit: 2)
            }
            for id in order.payments.map(\.id) {
                try expectSame {
                    $0.payment(id)
                } needs: {
                    $0.queries(for: id)
                }
            }
            for id in money.refunds.map(\.id) {
                try expectSame {
                    $0.refund(id)
                } needs: {
                    $0.queries(for: id)
                }
            }
            for seat in money.seats.map(\.index) {
                try expectSame {
                    $0.history(of: seat, at: event)
                } needs: {
                    $0.queries(forHistoryOf: seat, at: event)
                }
            }
        }
        try expectSame {
            $0.changes(after: nil, limit: 100_000)?.changes.map { $0.order?.id }
        } needs: {
            $0.queries(forChangesAfter: nil, limit: 100_000, in: nil)
        }
    }

    /// Files that 0.6.0 wrote are searched as they are, and again after their conversion.
    @Test func backOfficeReadsEqualAPlainScanAcrossAnUpgrade() throws {
        let stage = try Stage(level: .v14)
        let files = stage.coldFiles
        func compare(oneTextIn step: Int) throws {
            var reads = BackOfficeReads(
                try files.started(), like: stage.repertoire.sale.inventory,
                events: stage.repertoire.shows.map(\.event), files: files)
            let texts = reads.texts.sorted()
            try reads.expectSearches(
                for: stride(from: 0, to: texts.count, by: step).map { texts[$0] })
            try reads.expectTotalsAndFilters()
        }
        try compare(oneTextIn: 40)
        #expect(files.format < ColdOrderLookupKeys.format)
        var node = try files.started()
        node.beginEntry(stage.repertoire.sale.index.next, stamp: node.clock, level: .current)
        node.endEntry()
        try files.write(node.shards.compactMap { node.takeDelta(of: $0, idle: .writePosition) })
        #expect(files.shard.format == ColdOrderLookupKeys.format)
        #expect(try files.shard.findDamage() == nil)
        try compare(oneTextIn: 5)
    }

    @Test func aSearchLeavesOutOtherOrganizations() throws {
        let user = try #require(
            pastShows.lazy.flatMap(\.holds).first { hold in
                !stage.restarted.queries(for: hold.hold).isEmpty
                    && !whole.orders(ofUser: hold.user).isEmpty
            }
        ).user
        func found(in organization: String?) throws -> Int {
            try stage.restarted.queries(forOrdersOf: user, in: organization, after: nil, limit: 9)
                .reduce(0) { $0 + (try stage.coldFiles.shard.answer($1)).orders.count }
        }
        #expect(try found(in: nil) > 0 && found(in: "b") == 0)
        try stage.coldFiles.shard.connection.execute(
            "UPDATE events SET owner = 'b' || char(31) || owner")
        #expect(try found(in: "b") == found(in: nil) && found(in: "bb") == 0)
    }

    private static let first = "(SELECT min(order_no) FROM shelved_orders)"

    @Test(arguments: [
        "UPDATE orders SET amount = amount + 1 WHERE order_no = \(first)",
        "UPDATE payments SET reference = 'other' WHERE order_no = \(first)",
        "DELETE FROM payments WHERE order_no = \(first)",
        "DELETE FROM orders WHERE order_no = \(first)",
        "DELETE FROM shelved_orders WHERE order_no = \(first)",
        "UPDATE shelved_orders SET linked = '[]'",
        "DELETE FROM shelved_keys WHERE kind = 4 AND order_no = \(first)",
        "DELETE FROM shelved_keys WHERE kind = 9 AND order_no = \(first)",
        "UPDATE shelved_events SET order_count = order_count + 1",
    ])
    func bothChecksFindDamage(_ statement: String) throws {
        let files = stage.coldFiles
        let coldOrders = ColdOrderStore(directory: stage.coldFiles.path)
        func checkInSteps() throws {
            var check = ColdOrderCheck()
            while try coldOrders.advance(&check, in: Sale.shard) {}
        }
        try checkInSteps()
        #expect(try files.shard.findDamage() == nil)
        try files.shard.connection.execute(statement)
        #expect(throws: StoreError.self, performing: checkInSteps)
        #expect(throws: StoreError.self) { try files.shard.findDamage() }
    }

    @Test func purgingEverythingEmptiesTheShelf() throws {
        var sale = stage.repertoire.sale
        var inventory = stage.restarted
        let files = stage.coldFiles
        sale.commands = []
        sale.finish(stage.repertoire.shows.map(\.event))
        for (index, stamp, command) in sale.commands {
            let isLoaded = inventory.loadColdOrders(for: [command], at: index) {
                try? files.shard.answer($0)
            }
            try #require(isLoaded)
            inventory.beginEntry(index, stamp: stamp, level: .current)
            _ = inventory.apply(command)
            inventory.endEntry()
            let madeOrdersCold = inventory.makeOrdersCold(in: Sale.shard, atMost: 7)
            try files.write(
                inventory.shards.compactMap { inventory.takeDelta(of: $0, idle: .skip) })
            if madeOrdersCold { inventory.didWriteColdOrders(in: Sale.shard) }
            inventory.evict(atMost: 5)
        }
        #expect(inventory.digest == sale.inventory.digest)
        for table in ["present_rows", "shelved_orders", "shelved_keys", "shelved_events"] {
            #expect(try files.shard.connection.value("SELECT count(*) FROM \(table)") == "0")
        }
    }
}
