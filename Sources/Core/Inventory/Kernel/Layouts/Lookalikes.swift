package import Primitives

// Finds seats, rows and sections by ids that only look the same as the layout's. People type ids,
// so a request may differ from the layout in ways that nobody can see, such as another encoding of
// `ü`, or a blank beside a dash. An id's *appearance* is its bytes without such differences.
//
// A new layout can't have two ids with the same appearance, but a layout that an earlier version
// has stored can.

extension String {
    /// The form in which ids are compared: normalized, and without blanks beside dashes, because
    /// the parts of a seat's name may have had blanks at their ends.
    var appearance: [UInt8] {
        if isPlain { return Array(utf8) }
        var bytes: [UInt8] = []
        for byte in normalized.utf8 {
            if byte == UInt8(ascii: "-"), bytes.last == UInt8(ascii: " ") { bytes.removeLast() }
            if byte == UInt8(ascii: " "), bytes.last == UInt8(ascii: "-") { continue }
            bytes.append(byte)
        }
        return bytes
    }

    /// The same, if it differs from the text's bytes. Nil for nearly every text.
    var appearanceIfDifferent: [UInt8]? {
        if isPlain { return nil }
        let bytes = appearance
        return utf8.elementsEqual(bytes) ? nil : bytes
    }

    /// A quick test for texts that equal their appearance. It is true if the text has only ASCII
    /// and Latin letters, and no blank that would be removed.
    private var isPlain: Bool {
        var last = UInt8(ascii: "-")
        for byte in utf8 {
            guard 0x20...0x7E ~= byte || byte.isLatin else { return false }
            if byte == UInt8(ascii: " "), last == byte || last == UInt8(ascii: "-") { return false }
            if byte == UInt8(ascii: "-"), last == UInt8(ascii: " ") { return false }
            last = byte
        }
        return last != UInt8(ascii: " ")
    }
}

extension LayoutSection {
    /// The same section, with its name, ids and labels as people see them.
    package var normalized: LayoutSection {
        var section = self
        section.id = id.normalized
        section.name = name.visible
        section.rows = rows.map { row in
            LayoutRow(id: row.id.normalized, seats: row.seats.normalized, marks: row.marks)
        }
        return section
    }
}

extension RowSeats {
    fileprivate var normalized: RowSeats {
        switch self {
        case .range: self
        case .labels(let labels): .labels(labels.map(\.normalized))
        }
    }
}

extension Layout {
    /// The one seat whose name looks like this one. Nil if there is none, or more than one.
    package func seat(lookingLike name: String) -> SeatIndex? {
        let appearance = name.appearance
        var found: SeatIndex?
        for dash in prefixLengths
        where dash < appearance.count && appearance[dash] == UInt8(ascii: "-") {
            let label = Array(appearance[(dash + 1)...])
            for row in rows(lookingLike: Array(appearance[..<dash])) {
                let positions = positions(lookingLike: label, inRow: row)
                guard let position = positions.first else { continue }
                guard positions.count == 1, found == nil else { return nil }
                found = SeatIndex(rows[row].start + UInt32(position))
            }
        }
        return found
    }

    /// The rows whose seats' names look like this before the last dash. A layout may have 20,000
    /// that differ only in the blanks around their dashes. Searching them for each seat of a
    /// request would stop the node, so such rows are found only by their exact spelling.
    private func rows(lookingLike prefix: [UInt8]) -> [Int] {
        let alikeCountMax = 16
        let alike =
            rowsByAppearance.isEmpty ? [] : rowsByAppearance[SeatPrefix(bytes: prefix)] ?? []
        return alike.count > alikeCountMax ? [] : rows(withPrefix: prefix) + alike
    }

    private func positions(lookingLike label: [UInt8], inRow row: Int) -> [Int] {
        switch seats(of: rows[row]) {
        case .labels(let labels): rows[row].labels.positions(lookingLike: label, in: labels)
        case .range:
            label.withUnsafeBufferPointer { label in
                rows[row].position(of: label, in: seats(of: rows[row])).map { [$0] } ?? []
            }
        }
    }

    /// The id of the one section, or otherwise the one row, seat or run, that looks like this id.
    /// Nil if the id already has the right spelling, or if there is no match.
    fileprivate func spelling(ofPriced id: String) -> String? {
        let bytes = Array(id.utf8)
        guard !isPriced(asSection: bytes), rows(withPrefix: bytes).isEmpty else { return nil }
        let appearance = id.appearance
        // Two matches are enough to show that the id is ambiguous. `*`, which means all sections,
        // counts like a section's id.
        let sections =
            (sectionsByAppearance[SeatPrefix(bytes: appearance)] ?? []).prefix(2).map {
                self.sections[$0].id
            }
            + (appearance == PriceList.all ? [String(decoding: appearance, as: UTF8.self)] : [])
        let alike =
            sections.isEmpty
            ? rows(lookingLike: appearance).map { String(decoding: rows[$0].prefix, as: UTF8.self) }
            : sections
        if alike.isEmpty, seatKey(bytes) == nil { return spelling(ofSeats: id) }
        return alike.count == 1 ? alike[0] : nil
    }

    private func spelling(ofSeats id: String) -> String? {
        if let seat = seat(lookingLike: id) { return seatName(seat) }
        let bytes = Array(id.utf8)
        guard let dots = bytes.positionsOfTwoDots.first,
            let first = seat(lookingLike: String(decoding: bytes[..<dots], as: UTF8.self))
        else { return nil }
        let label = String(decoding: bytes[(dots + 2)...], as: UTF8.self).appearance
        let positions = positions(lookingLike: label, inRow: row(of: first))
        guard positions.count == 1 else { return nil }
        return "\(seatName(first))..\(location(of: first).row.label(positions[0]))"
    }
}

extension CreateEvent {
    /// The same command, with the venue's spelling in its prices.
    package func spelled(as layout: Layout) -> CreateEvent {
        var event = self
        event.prices = prices.spelled(as: layout)
        event.ticketTypes = ticketTypes.map { $0.spelled(as: layout) }
        event.categories = categories?.map { $0.spelled(as: layout) }
        return event
    }
}

extension AmendEvent {
    /// The same command, with the venue's spelling in its prices.
    package func spelled(as layout: Layout) -> AmendEvent {
        var change = self
        change.prices = prices?.spelled(as: layout)
        change.ticketTypes = ticketTypes?.map { $0.spelled(as: layout) }
        change.categories = categories?.map { $0.spelled(as: layout) }
        return change
    }
}

extension SeatCategory {
    fileprivate func spelled(as layout: Layout) -> SeatCategory {
        var category = self
        category.seats = seats?.map { layout.spelling(ofPriced: $0) ?? $0 }
        return category
    }
}

extension TicketType {
    fileprivate func spelled(as layout: Layout) -> TicketType {
        TicketType(id: id, name: name, prices: prices.spelled(as: layout))
    }
}

extension [SectionPrice] {
    /// The same prices, with the venue's spelling of their ids.
    package func spelled(as layout: Layout) -> [SectionPrice] {
        map { price in
            layout.spelling(ofPriced: price.section).map {
                SectionPrice(section: $0, amount: price.amount)
            } ?? price
        }
    }
}
