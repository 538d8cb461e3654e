import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes about money over all events. `GET /ledger` lists every payment and refund that
    /// has moved, and `GET /ledger/owed` lists the refunds that haven't reached their buyers.
    static let ledger = RouteGroup(
        routes: [
            Route(
                .readLedger, .get, "/ledger", for: .organizer, "List all movements of money",
                [.read, .largeResponse],
                query: [
                    DescribedParameter("from", .time), DescribedParameter("to", .time),
                    .limit(QueryParameters.pageSizes), .cursor,
                ], answers: [.json(.ok, .ledgerEntries).or("text/csv")]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let first = LedgerPosition(at: try query.time("from") ?? .zero)
                let page = LedgerPage(
                    from: max(first, try query.cursor(LedgerPosition.init(cursor:)) ?? first),
                    to: try query.time("to"),
                    limit: try query.limit(QueryParameters.pageSizes) ?? 1_000)
                return try request.read(.feature(.ledger(page)), query, byDefault: .linearizable)
            },
            Route(
                .listOpenRefunds, .get, "/ledger/owed", for: .seller,
                "List the refunds that haven't reached their buyers", [.read, .largeResponse],
                query: [
                    DescribedParameter("event_id", .string), .orderFilter,
                    .limit(QueryParameters.pageSizes), .cursor,
                ], answers: [.json(.ok, .owedRefunds)]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let last = try query.cursor { text in
                    CursorFormat.owed.position(text) { reader throws(ByteReaderError) in
                        (ShardID(try reader.u8()), try reader.u64())
                    }
                }
                let limit = try query.limit(QueryParameters.pageSizes) ?? .max
                // Organizers see all open refunds, and a seller only those of their own sales.
                var page = OpenRefundQuery(
                    after: last, limit: min(limit, OpenRefundPage.countMax),
                    seller: request.incoming.isByOrganizer ? nil : request.incoming.owner)
                page.event = try query.filter("event_id")
                page.order = try query.filter("order_id")
                return try request.read(
                    .feature(.openRefunds(page)), query, byDefault: .linearizable)
            },
        ],
        documents: [
            .ledgerEntry, .ledgerEntries, .creditor, .openRefund, .owedRefund, .owedRefunds,
        ],
        response: { answer, rendering in
            if case .feature(.ledger(let page)) = answer {
                return rendering.uncached(.ledgerEntries, (page.entries, page.next?.cursor))
            }
            guard case .feature(.openRefunds(let page)) = answer else { return nil }
            let next = page.next.map { last in
                CursorFormat.owed.text { writer in
                    writer.u8(last.shard.rawValue)
                    writer.u64(last.number)
                }
            }
            return rendering.uncached(.owedRefunds, (page.rows, next), isForSeller: true)
        })
}

extension CursorFormat {
    fileprivate static let ledger = CursorFormat(number: 12)
    fileprivate static let owed = CursorFormat(number: 13)
}

extension LedgerPosition {
    fileprivate var cursor: String {
        CursorFormat.ledger.text { writer in
            writer.i64(at.rawValue)
            writer.u64(entry)
            writer.u8(shard.rawValue)
            writer.u64(payment)
            writer.u32(serial)
        }
    }

    fileprivate init?(cursor: String) {
        let found = CursorFormat.ledger.position(cursor) { reader throws(ByteReaderError) in
            var position = LedgerPosition(at: WallTime(try reader.i64()))
            position.entry = try reader.u64()
            position.shard = ShardID(try reader.u8())
            position.payment = try reader.u64()
            position.serial = try reader.u32()
            return position
        }
        guard let found else { return nil }
        self = found
    }
}
