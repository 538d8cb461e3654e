// The features that belong to no event: API keys, shops, and the drawings of venues. They live in
// the system shard, and this file passes each of their commands to the right one.

import Primitives

package enum SystemFeatureCommand: Hashable, Sendable {
    case keys(KeyCommand)
    case setShop(Shop)
    case drawingPart(DrawingPart)
}

extension SystemCommand {
    package static func keys(_ command: KeyCommand) -> Self { .feature(.keys(command)) }
    package static func setShop(_ shop: Shop) -> Self { .feature(.setShop(shop)) }
    package static func drawingPart(_ part: DrawingPart) -> Self { .feature(.drawingPart(part)) }
}

/// The state of these features. They see only the venues of the system shard.
struct SystemFeatures: Sendable {
    private(set) var keyring = Keyring()
    private(set) var drawings = Drawings()
    private(set) var shops = Shops()

    init() {}

    init(_ image: FeatureImage) throws(InventoryRestoreError) {
        keyring = Keyring(image.keys)
        drawings = try Drawings(image.drawings)
        shops = Shops(image.shops)
    }

    var digest: UInt64 { keyring.digest &+ drawings.digest &+ shops.digest }

    func dryRun(_ command: SystemFeatureCommand, _ venues: [VenueID: PublishedVenue]) -> Outcome? {
        switch command {
        case .keys(let command): keyring.dryRun(command)
        case .setShop(let shop): shops.dryRun(shops.row(after: shop))
        case .drawingPart(let part):
            venues[part.venue] == nil ? .refused(.notFound(.venue)) : drawings.dryRun(part)
        }
    }

    mutating func apply(
        _ command: SystemFeatureCommand, at now: WallTime, _ venues: [VenueID: PublishedVenue],
        _ changes: inout FeatureChanges
    ) -> Outcome {
        switch command {
        case .keys(let command): return keyring.apply(command, at: now, &changes.keys)
        case .setShop(let command):
            let shop = shops.row(after: command)
            if let answer = shops.dryRun(shop) { return answer }
            shops.put(shop)
            changes.shops.append(shop)
            return .feature(.shop(shop))
        case .drawingPart(let part):
            guard venues[part.venue] != nil else { return .refused(.notFound(.venue)) }
            return drawings.apply(part, &changes.drawings)
        }
    }
}
