// Reads and plans wishes. A wish is a buyer's standing request for seats, as on a waiting list.
// When seats are free for it, the buyer gets a hold, called an offer. A ballot is the first round
// of offers, in an order that a draw decides.

package import Inventory
import Primitives

package enum WishRead: Sendable {
    case list
    case wish(WishID)
    /// A page of a ballot's public record, starting at a line.
    case lines(BallotList, from: Int)
    /// The seats and prices that were on sale when the ballot's list of wishes closed.
    case hall
    case openWishes(skipped: Int)
}

extension NodeCore {
    func read(_ operation: WishRead, at event: EventID) -> Answer {
        guard isOurs(event) else { return .outcome(.refused(.notFound(.event))) }
        do throws(Refusal) {
            switch operation {
            case .list: return .outcome(.wishes(.list(try inventory.wishes(of: event))))
            case .wish(let id):
                return .outcome(.wishes(.wish(try inventory.wish(id, of: event), .first)))
            case .hall: return .feature(.ballotHall(try inventory.ballotHall(of: event)))
            case .openWishes(let skipped):
                let page = try inventory.openWishes(of: event, skipping: skipped)
                return .feature(.openWishes(page.wishes, next: page.next))
            case .lines(let kind, let first):
                let (text, next) = try inventory.lines(of: kind, at: event, from: first)
                let rest = next.map {
                    ReadOperation.feature(.wishes(event, .lines(kind, from: $0)))
                }
                return .feature(.listPage(ListPage(lines: text, next: rest)))
            }
        } catch {
            return .outcome(.refused(error))
        }
    }

    /// Turns a new wish into a command, with section numbers in place of section names.
    ///
    /// The API sets `isBeyondQuota` if the sender may hold no more seats. Such a sender may still
    /// wait for seats. But an offer is a hold, so the wish is refused if it would get an offer at
    /// once.
    mutating func plan(_ wish: MakeWish) -> Plan {
        guard isOurs(wish.event), let layout = inventory.layout(ofEvent: wish.event) else {
            return .refuse(.notFound(.event))
        }
        var command = wish
        var sections = Set(wish.pick.sections)
        for (position, name) in wish.sectionNames.enumerated() {
            guard let section = layout.section(lookingLike: name) else {
                return .refuse(.optionRefused(.unknownSection(position)))
            }
            sections.insert(UInt32(section))
        }
        command.pick.sections = sections.sorted()
        command.sectionNames = []
        // Only the leader checks the quota, below, so the flag doesn't go into the log.
        command.isBeyondQuota = false
        let plan = proposal(.feature(.wishes(.make(command))), of: wish.event, .event)
        let stamp = clocks.log?.stamp(at: now.monotonic) ?? now.wall
        // A planted bug, which only the simulator can switch on.
        if Mutant.offerBeyondQuota.isPlanted { return plan }
        // A repeated wish isn't refused, because it must get its first answer again. But any wish
        // that goes into the log may turn out to be new.
        if wish.isBeyondQuota, case .propose(let proposed) = plan,
            knownOutcome(of: proposed) == nil,
            inventory.wouldServe(command, at: stamp, by: members.featureLevel)
        {
            return .refuse(.feature(.wishes(.beyondQuota)))
        }
        return plan
    }
}
