/// A shard's terms by hold number.
///
/// The rows are boxed. A dictionary doubles in one allocation, which for rows of 216 bytes would be
/// larger than a node's reserve of memory.
struct HoldTermsTable: Sendable {
    private enum Box {
        indirect case of(HoldTermsRow)

        var row: HoldTermsRow {
            switch self {
            case .of(let row): row
            }
        }
    }

    private var boxes: [UInt64: Box] = [:]

    var isEmpty: Bool { boxes.isEmpty }

    subscript(number: UInt64) -> HoldTermsRow? {
        get { boxes[number]?.row }
        set { boxes[number] = newValue.map(Box.of) }
    }

    mutating func removeValue(forKey number: UInt64) -> HoldTermsRow? {
        boxes.removeValue(forKey: number)?.row
    }
}
