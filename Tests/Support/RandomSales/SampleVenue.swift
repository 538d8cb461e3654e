package import Inventory

extension VenueID {
    /// The commands that import and publish a venue with this layout.
    package func publication(of sections: [LayoutSection], by owner: String) -> [Command] {
        let layout = LayoutCodec.encode(sections)
        let parts = ImportVenuePart.cut(layout, of: self)
        let venue = PublishVenue(
            venue: self, owner: owner, name: "Arena", partCount: UInt32(parts.count),
            layoutHash: LayoutCodec.hash(ofEncoded: layout), bodyHash: 1)
        return parts.map { .system(.importVenuePart($0)) } + [.system(.publishVenue(venue))]
    }
}

extension [LayoutSection] {
    /// One section with the single row `A`.
    package static func row(of seats: Int, in section: String = "S") -> Self {
        let row = LayoutRow(id: "A", seats: .range(first: 1, last: UInt32(seats)))
        return [LayoutSection(id: section, name: "Stalls", color: nil, rows: [row])]
    }
}
