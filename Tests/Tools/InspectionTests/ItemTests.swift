import HTTPProtocol
import Inventory
import Primitives
import Testing

@testable import Inspection

@Suite struct ItemTests {
    private let hold = Item("hold").with("hold_id", "hold_1").with("user_id", "ann \"the\" buyer")
        .with("seat_ids", ["A-1", "A-2"]).with("ttl_seconds", 60).with("order_id", nil as String?)

    @Test func itemIsPrintedAsAReadableLine() {
        #expect(
            hold.text
                == #"hold hold_id=hold_1 user_id="ann \"the\" buyer" seat_ids=A-1,A-2 "#
                + "ttl_seconds=60"
        )
        #expect(Item("term_begins").text == "term_begins")
    }

    /// A name that a client chose can't pass for another field.
    @Test(arguments: ["a b=c", "a\nb", "\"", "a\tb"])
    func itemStaysOnOneLineWhateverItsText(_ text: String) {
        let line = Item("hold").with("user_id", text).text
        #expect(line.hasPrefix(#"hold user_id=""#) && line.hasSuffix(#"""#))
        #expect(!line.contains("\n") && !line.contains("\t"))
    }

    @Test func anItemIsWrittenAsAJSONObject() {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { hold.writeItem(to: &$0) }
        #expect(
            String(decoding: bytes, as: UTF8.self)
                == #"{"what":"hold","hold_id":"hold_1","user_id":"ann \"the\" buyer","#
                + #""seat_ids":["A-1","A-2"],"ttl_seconds":60}"#)
    }

    @Test func anItemsDifferenceHasOnlyTheFieldsThatDiffer() {
        let other = Item("hold").with("hold_id", "hold_1").with("ttl_seconds", 90)
        #expect(other.differing(from: hold).values == "ttl_seconds=90")
        #expect(hold.name(fields: 1).text == "hold hold_id=hold_1")
    }
}

/// Programs read these with `log dump --json`, by the names that releases gave them.
@Suite struct CommandItemTests {
    private func text(_ command: Command) -> String { command.item(SeatNames(nil)).text }

    @Test func anImportsPartsAreCountedFromOne() {
        let part = ImportVenuePart(venue: .blank, part: 0, count: 2, bytes: [1, 2, 3])
        #expect(text(.system(.importVenuePart(part))).hasSuffix(" part=1 parts=2 bytes=3"))
    }

    @Test func aHashIsPrintedAsTheAPIWritesIt() {
        let venue = PublishVenue(
            venue: .blank, owner: "o", name: "n", partCount: 1, layoutHash: .max - 1, bodyHash: 0)
        let hash = String(repeating: "f", count: 31) + "e"
        #expect(text(.system(.publishVenue(venue))).contains(" layout_hash=\(hash)"))
    }

    /// `history` knows a command again by its first field.
    @Test func anItemBeginsWithTheIDThatItsCommandCreates() {
        let shard = ShardID(3)
        let hold = HoldSeats(
            event: .blank, hold: .blank, user: "u", key: "k", seats: [], ttlSeconds: 1)
        let sale = BookPaid(
            hold: .blank, key: "k", payment: .blank, order: .blank, method: "cash", reference: "",
            amount: 1, currency: "EUR")
        #expect(text(.shard(shard, .hold(hold))).hasPrefix("hold hold_id="))
        #expect(text(.shard(shard, .bookPaid(sale))).hasPrefix("sell payment_id="))
    }
}
