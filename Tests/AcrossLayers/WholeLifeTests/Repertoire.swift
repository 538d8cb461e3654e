import Inventory
import Primitives

/// A sale with an event in every phase and setting, each with buyers in every role.
struct Repertoire {
    var sale: Sale
    var shows: [Show] = []

    init(level: FeatureLevel, phases: [Phase] = Phase.allCases) {
        sale = Sale(level: level)
        sale.abandonVenue()
        sale.publishVenue()
        for phase in phases {
            for setting in Setting.allCases where setting.isPossible(in: phase) {
                shows.append(Show(phase, setting, number: shows.count))
            }
        }
        for show in shows { sale.apply(.createEvent(show.creation)) }
        cast { $0.takesTime }
        sale.pass(.seconds(20))
        sale.expire()
        cast { !$0.takesTime && $0 != .lapsed }
        openWaitingRooms()
        reprice()
        let ended = shows.indices.filter { shows[$0].phase.isPast || shows[$0].phase == .woundUp }
        makeWishes(at: ended)
        for index in ended { sale.enter(&shows[index]) }
        // These come last, because the steps that end other holds would end them too.
        let others = shows.indices.filter { !ended.contains($0) }
        for index in others { sale.cast(.lapsed, &shows[index]) }
        makeWishes(at: others)
        for index in others { sale.enter(&shows[index]) }
        sale.pass(.seconds(15))
    }

    /// Writes the pending changes to the files.
    mutating func writeRows(to files: Files) throws {
        try files.write(sale.deltas)
        sale.deltas = []
    }

    private mutating func cast(_ isMeant: (Role) -> Bool) {
        for index in shows.indices {
            for role in Role.allCases where isMeant(role) { sale.cast(role, &shows[index]) }
        }
    }

    private mutating func reprice() {
        for show in shows where show.setting == .strict {
            sale.change(show) {
                $0.prices = [
                    SectionPrice(section: "*", amount: 600),
                    SectionPrice(section: "S-3", amount: 200),
                ]
            }
        }
    }
}
