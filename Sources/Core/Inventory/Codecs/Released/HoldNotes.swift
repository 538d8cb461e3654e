// Extra facts about a hold that are stored in its list of amendments.
//
// A hold's row can't gain fields, because millions of them are packed in memory. But it has a list
// of `AmendmentRecord`s, each with the hash of an idempotency key and the hash of a request. No
// real key hashes to 0…4, so a record with such a `keyHash` carries an extra fact in its
// `bodyHash`. For example, `keyHash` 1 with `bodyHash` 2 says that the hold was created with two
// seats and has grown since.

package import Primitives

extension AmendmentRecord {
    /// The kind of an extra fact. The raw value is stored as the record's `keyHash`.
    fileprivate enum Extra: UInt8 {
        /// The digest of the `HoldOptions` that the hold was created with.
        case options = 0
        /// How many of its `requestedSeats` the hold was created with, once it has grown.
        case firstSeatCount = 1
        /// The digest of the user whose seats the hold will replace.
        case formerHolder = 2
        /// Why the hold could take its seats, such as a turn in the waiting room: a packed
        /// `AdmissionBasis`.
        case admissionBasis = 3
        /// What the hold cost when it was created, once that has changed.
        case firstAmount = 4
    }

    fileprivate init(_ kind: Extra, _ value: UInt128) {
        self.init(keyHash: UInt128(kind.rawValue), bodyHash: value)
    }

    init(optionsDigest: UInt128) { self.init(.options, optionsDigest) }
    init(formerHolder: UInt128) { self.init(.formerHolder, formerHolder) }

    fileprivate var isExtra: Bool { keyHash <= UInt128(Extra.firstAmount.rawValue) }
}

extension HoldRow {
    /// The digest of the `HoldOptions` that the hold was created with.
    package var optionsDigest: UInt128? { extra(.options) }
    /// The digest of the user whose seats the hold will replace.
    var formerHolder: UInt128? { extra(.formerHolder) }
    var amendmentCount: Int { amendments.count { !$0.isExtra } }

    fileprivate func extra(_ kind: AmendmentRecord.Extra) -> UInt128? {
        amendments.first { $0.keyHash == UInt128(kind.rawValue) }?.bodyHash
    }

    /// The seats that the hold was created with. A repeated request for the hold must name the same
    /// ones.
    package var firstSeats: [SeatIndex] {
        extra(.firstSeatCount).map { Array(requestedSeats.prefix(Int($0))) } ?? requestedSeats
    }

    /// Whether the hold costs more than at first. A payment must then name its amount, because its
    /// buyer may not have seen the change.
    var hasRisen: Bool { extra(.firstAmount).map { $0 < amountToPay } ?? false }

    /// Call this before the amount changes.
    mutating func recordFirstAmount() {
        guard extra(.firstAmount) == nil else { return }
        amendments.append(AmendmentRecord(.firstAmount, UInt128(amountToPay)))
    }

    /// Remembers seats that were added later. If there are too many, only the last ones are kept.
    mutating func recordRequest(forMore seats: [SeatIndex]) {
        guard !seats.isEmpty else { return }
        let firstCount = firstSeats.count
        if extra(.firstSeatCount) == nil {
            amendments.append(AmendmentRecord(.firstSeatCount, UInt128(firstCount)))
        }
        let all = requestedSeats + seats
        requestedSeats =
            all.prefix(firstCount) + all.dropFirst(firstCount).suffix(Self.furtherSeatsMax)
    }

    private static let furtherSeatsMax = 1_000
}

extension AdmissionBasis {
    /// The basis, packed for the hold's own row, which is written anyway. From the highest bits
    /// down, it has the kind's position, the buyer's number and the highest admitted number.
    var featureRecord: AmendmentRecord {
        let position = UInt128(Kind.allCases.firstIndex(of: kind) ?? 0)
        return AmendmentRecord(
            .admissionBasis, position << 64 | UInt128(number) << 32 | UInt128(serving))
    }

    init?(of hold: HoldRow) {
        guard let bits = hold.extra(.admissionBasis), bits >> 64 < Kind.allCases.count else {
            return nil
        }
        kind = Kind.allCases[Int(bits >> 64)]
        number = UInt32(truncatingIfNeeded: bits >> 32)
        serving = UInt32(truncatingIfNeeded: bits)
    }
}

extension HoldRow {
    /// Replaces or removes the record of the hold's `AdmissionBasis`.
    mutating func setFeatureRecord(_ new: AmendmentRecord?) {
        guard new?.bodyHash != extra(.admissionBasis) else { return }
        amendments.removeAll {
            $0.keyHash == UInt128(AmendmentRecord.Extra.admissionBasis.rawValue)
        }
        if let new { amendments.append(new) }
    }
}
