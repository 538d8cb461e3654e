import Inventory
import Primitives
import Testing

/// Whatever happens to a finished sale, its certificate stays as it is or is deleted with it.
@Test func noCommandChangesACertificate() throws {
    var repertoire = Repertoire(level: .current, phases: [.over, .cancelled, .archived])
    var ids: [CertificateID] = []
    for show in repertoire.shows {
        let command = IssueCertificate(event: show.event, bits: repertoire.sale.bits(), secret: 7)
        #expect(repertoire.sale.apply(.feature(.certificate(command))).refusal == nil)
        ids.append(command.certificate)
    }
    let files = try Files()
    try repertoire.writeRows(to: files)
    let started = try files.started()
    for (show, id) in zip(repertoire.shows, ids) {
        let text = try #require(started.certificate(id, of: show.event, from: 0)).lines
        for command in CommandName.allCases {
            for attempt in command.attempts {
                var sale = repertoire.sale
                for command in attempt.commands(show, &sale) { sale.apply(command) }
                let after = sale.inventory.certificate(id, of: show.event, from: 0)?.lines
                let isSame = after == text || after == nil && command == .purgeEvent
                #expect(isSame, "\(command) \(attempt.name), \(show.name)")
            }
        }
    }
}

@Test func someWishesHaveOffersAndOthersWait() throws {
    let repertoire = Repertoire(level: .current, phases: [.onSale])
    let found = try repertoire.shows.filter(\.setting.hasWishes).map { show in
        let list = try repertoire.sale.inventory.wishes(of: show.event)
        let isPending = list.ballot.map { $0.endedAt == nil } ?? false
        return "\(list.waitingCount) of \(list.count) wait" + (isPending ? " for the ballot" : "")
    }
    #expect(found == ["9 of 16 wait", "13 of 16 wait for the ballot"])
}
