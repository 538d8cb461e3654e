extension [UInt8] {
    /// A file's text in UTF-8. Editors, spreadsheets and other systems also save UTF-16, which
    /// begins with a byte-order mark. UTF-16 without that mark is recognised by the zero byte next
    /// to its first letter. Nil if the file is not text.
    package var decodedText: [UInt8]? {
        // A file shorter than two bytes can't be UTF-16.
        switch count < 2 ? (0x7F, 0x7F) : (self[0], self[1]) {
        case (0xFF, 0xFE): return utf16 { UInt16($0) | UInt16($1) << 8 }
        case (0xFE, 0xFF), (0, 1...0x7F): return utf16 { UInt16($0) << 8 | UInt16($1) }
        case (1...0x7F, 0): return utf16 { UInt16($0) | UInt16($1) << 8 }
        default:
            let text = starts(with: [0xEF, 0xBB, 0xBF]) ? Array(dropFirst(3)) : self
            return String(validating: text, as: UTF8.self) == nil ? nil : text
        }
    }

    private func utf16(_ unit: (UInt8, UInt8) -> UInt16) -> [UInt8]? {
        guard count.isMultiple(of: 2) else { return nil }
        let units = stride(from: 0, to: count, by: 2).map { unit(self[$0], self[$0 + 1]) }
        let text = units.drop { $0 == 0xFEFF }
        return String(validating: text, as: UTF16.self).map { Array($0.utf8) }
    }
}
