import API
import Inventory
import Primitives
import SystemIO

/// Finds shows whose venue's clocks no longer show the hour that was meant, because the venue has
/// another time zone now, or its zone has new rules.
struct HourCheck {
    private var checked: [Hall: [InventoryTotals.MeantStart]] = [:]
    private var validUntil = MonotonicTime.zero
    private var found: [Finding] = []

    private struct Hall: Hashable {
        let id: VenueID
        let name, zone: String
        let organization: String?
    }

    /// How long a result counts for the same shows. A check reads the zones' files.
    private static let lifetime = Milliseconds.seconds(60)

    mutating func findings(
        about starts: [InventoryTotals.MeantStart], at now: MonotonicTime,
        venue: (VenueID) -> PublishVenue?
    ) -> [Finding] {
        var halls: [Hall: [InventoryTotals.MeantStart]] = [:]
        for (id, starts) in Dictionary(grouping: starts, by: \.venue) {
            guard let venue = venue(id), let zone = venue.timeZone else { continue }
            let organization = Owner(starts[0].owner).organization
            halls[Hall(id: id, name: venue.name, zone: zone, organization: organization)] = starts
        }
        guard halls != checked || validUntil <= now else { return found }
        (checked, validUntil) = (halls, now + Self.lifetime)
        found = halls.sorted { $0.key.id < $1.key.id }.compactMap(Self.finding)
        return found
    }

    private static func finding(_ hall: Hall, _ starts: [InventoryTotals.MeantStart]) -> Finding? {
        guard let shown = LocalTime.all(starts.map(\.time), in: hall.zone),
            zip(starts, shown).contains(where: { $0.utcOffsetSeconds != $1.offsetSeconds })
        else { return nil }
        return Finding(
            code: HealthCode.showHourDiffers.rawValue, organization: hall.organization,
            detail: "Shows in \"\(hall.name)\" no longer start at the hour that was meant, because "
                + "its time zone or that zone's rules have changed. Save the hall again on the "
                + "organizer's page, or run `holdfast venue edit \(hall.id.text) --time-zone "
                + "\(hall.zone)`.", gracePeriod: Finding.shortGracePeriod)
    }
}
