/// The known name that `name` is probably a misspelling of, or nil. Case and separators don't
/// matter, and one typing error is allowed: a letter wrong, missing, added, or swapped with its
/// neighbour. Names of 12 letters or more may have two errors, names of three letters none.
///
/// A client may send thousands of names, so most are ruled out by the number of their letters and
/// by which letters they have.
package func similarName(to name: String, among known: [StaticString]) -> StaticString? {
    var name = name
    return name.withUTF8 { name in
        let sent = LetterCount(of: name)
        return known.first { candidate in
            candidate.withUTF8Buffer { text in
                let own = LetterCount(of: text)
                let distanceMax = if own.count < 4 { 0 } else if own.count < 12 { 1 } else { 2 }
                return own.mayBe(sent, within: distanceMax)
                    && editDistance(from: letters(of: name), to: letters(of: text)) <= distanceMax
            }
        }
    }
}

/// The number of letters in a name, and a bit for each letter that occurs.
private struct LetterCount {
    private(set) var count = 0
    private var letterBits: UInt64 = 0

    init(of name: UnsafeBufferPointer<UInt8>) {
        for byte in name where !byte.isSeparator {
            count += 1
            letterBits |= 1 << UInt64(byte.lowercased & 63)
        }
    }

    /// A quick test that rules out most pairs of names. A typing error changes the count by at most
    /// one, and affects at most two different letters.
    func mayBe(_ other: LetterCount, within distance: Int) -> Bool {
        abs(count - other.count) <= distance
            && (letterBits ^ other.letterBits).nonzeroBitCount <= 2 * distance
    }
}

extension UInt8 {
    fileprivate var isSeparator: Bool {
        switch self {
        case UInt8(ascii: " "), UInt8(ascii: "-"), UInt8(ascii: "_"), UInt8(ascii: "."): true
        default: false
        }
    }
}

/// The name without its separators, in lower case.
private func letters(of name: UnsafeBufferPointer<UInt8>) -> [UInt8] {
    name.filter { !$0.isSeparator }.map(\.lowercased)
}

/// The optimal string alignment distance: insertions, deletions, substitutions and transpositions
/// of neighbours.
package func editDistance(from one: [UInt8], to other: [UInt8]) -> Int {
    var (rowBeforeLast, lastRow) = ([Int](), Array(0...other.count))
    for row in one.indices {
        var currentRow = [row + 1]
        for column in other.indices {
            let isSame = one[row] == other[column]
            // The cheapest of an insertion, a deletion and a substitution.
            var least = min(
                currentRow[column] + 1, lastRow[column + 1] + 1, lastRow[column] + (isSame ? 0 : 1))
            // Two neighbours are swapped.
            if row > 0, column > 0, one[row] == other[column - 1], one[row - 1] == other[column] {
                least = min(least, rowBeforeLast[column - 1] + 1)
            }
            currentRow.append(least)
        }
        (rowBeforeLast, lastRow) = (lastRow, currentRow)
    }
    return lastRow[other.count]
}
