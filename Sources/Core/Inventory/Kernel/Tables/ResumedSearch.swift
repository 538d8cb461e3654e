/// A search that continues where it stopped. A stadium has a million seats, so starting from the
/// first seat each time would take minutes.
package struct ResumedSearch: Sendable {
    /// No position before this one matches.
    private var place: Int

    /// - Parameter place: where the search begins. Use `.max` if nothing matches yet.
    package init(from place: Int = 0) { self.place = place }

    /// The first position that matches. Returns the same one again until it no longer matches.
    package mutating func next(upTo end: Int, where matches: (Int) -> Bool) -> Int? {
        while place < end {
            if matches(place) { return place }
            place += 1
        }
        return nil
    }

    /// Called when this position may match again.
    package mutating func goBack(to place: Int) { self.place = min(self.place, place) }
}
