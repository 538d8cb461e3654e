import HTTPProtocol
import Inventory
import Primitives

/// How a hold is stored in SQLite: as a JSON array with a fixed meaning for each position, inside a
/// `HoldBlock`. The hold's number isn't stored, because it follows from the slot in the block.
extension HoldRow {
    /// The columns of the view `holds`, in the order of the array.
    static let columns = [
        "hold_id",
        "event_no",  // which an ended hold may outlive
        "user_id",
        "client_reservation_id",  // the idempotency key
        "seats",  // list of seat_no, in the requested order
        "created_at_ms",
        "expires_at_ms",
        "amount",  // minor units of the event's currency
        "status",
        "extensions",
        "ended_at_ms",  // null while it lives, and for booked holds
        "order_no",
        "requested_ttl_s",  // null: the event's default
        "requested_seats",  // all seats ever requested, if they differ from `seats`
        "amendments",  // in hexadecimal, a key's and a body's 16-byte hash for each
    ]

    var json: [UInt8] {
        withStrings { user, key in
            withSeats { requestedSeats, seats in
                // An upper bound of the size. There are eight numbers. The id and the status
                // together are shorter than three more, so they are counted as those. An amendment
                // has 64 hexadecimal digits.
                let sizeMax =
                    JSONTupleWriter.sizeMax(strings: 2, ofBytes: user.count + key.count)
                    + JSONTupleWriter.sizeMax(lists: 2, ofSeats: requestedSeats.count + seats.count)
                    + JSONTupleWriter.sizeMax(numbers: 11)
                    + JSONTupleWriter.sizeMax(strings: 1, ofBytes: 64 * amendments.count)
                return JSONTupleWriter.writeTuple(sizeMax: sizeMax) { json in
                    json.add(id)
                    json.add(Int64(eventNumber))
                    json.add(text: user)
                    json.add(text: key)
                    json.add(seats)
                    json.add(createdAt.rawValue)
                    json.add(expiresAt.rawValue)
                    json.add(amount)
                    json.add(status)
                    json.add(Int64(extensions))
                    json.add(endedAt?.rawValue)
                    json.add(orderNumber.map { Int64($0) })
                    json.add(requestedTTLSeconds.map { Int64($0) })
                    // The last two values are stored only for a hold that has changed or has
                    // amendments.
                    guard isAmended else { return }
                    if requestedSeats.elementsEqual(seats) {
                        json.addNull()
                    } else {
                        json.add(requestedSeats)
                    }
                    guard !amendments.isEmpty else { return }
                    AmendmentRecord.text(of: amendments).withUnsafeBytes { json.add(text: $0) }
                }
            }
        }
    }

    /// Parses a hold's array. Nil if the text is not one that `json` could have written.
    init?(json: [UInt8], number: UInt64) {
        do throws(JSONError) {
            var values = try JSONTupleReader(json)
            guard let id = HoldID(try values.text() ?? ""),
                let eventNumber: UInt32 = try values.number(),
                let user = try values.text(),
                let key = try values.text(),
                let seats = try values.seats(),
                let createdAt: Int64 = try values.number(),
                let expiresAt: Int64 = try values.number(),
                let amount: Int64 = try values.number(),
                let status = HoldStatus(name: try values.text() ?? ""),
                let extensions: UInt8 = try values.number()
            else { return nil }
            let endedAt: Int64? = try values.number()
            let orderNumber: UInt64? = try values.number()
            let requestedTTLSeconds: UInt32? = try values.number()
            let requestedSeats = try values.seats()
            guard let amendments = AmendmentRecord.list(in: try values.text() ?? ""),
                try values.readEnd()
            else { return nil }
            self.init(
                number: number, id: id, eventNumber: eventNumber, user: user, key: key,
                requestedSeats: requestedSeats ?? seats, seats: seats,
                requestedTTLSeconds: requestedTTLSeconds, status: status,
                createdAt: WallTime(createdAt), expiresAt: WallTime(expiresAt),
                endedAt: endedAt.map { WallTime($0) }, extensions: extensions, amount: amount,
                orderNumber: orderNumber, amendments: amendments)
        } catch {
            return nil
        }
    }
}

extension AmendmentRecord {
    fileprivate static func text(of amendments: [AmendmentRecord]) -> [UInt8] {
        var writer = ByteWriter(capacity: amendments.count * 32)
        for amendment in amendments {
            writer.u128(amendment.keyHash)
            writer.u128(amendment.bodyHash)
        }
        return Array(Hex.encode(writer.bytes).utf8)
    }

    fileprivate static func list(in text: String) -> [AmendmentRecord]? {
        guard let bytes = Hex.decode(text.utf8) else { return nil }
        var reader = ByteReader(bytes)
        var amendments: [AmendmentRecord] = []
        while reader.remaining > 0 {
            guard let keyHash = try? reader.u128(), let bodyHash = try? reader.u128() else {
                return nil
            }
            amendments.append(AmendmentRecord(keyHash: keyHash, bodyHash: bodyHash))
        }
        return amendments
    }
}
