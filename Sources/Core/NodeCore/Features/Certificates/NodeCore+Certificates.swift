import Inventory

extension NodeCore {
    /// An unknown event gets the same answer as an unknown certificate, so that nobody can look for
    /// drafts here.
    func read(_ id: CertificateID, of event: EventID, from place: Int) -> Answer {
        guard isOurs(event), let page = inventory.certificate(id, of: event, from: place) else {
            return .outcome(.refused(.feature(.certificate(.notFound))))
        }
        let next = page.next.map { ReadOperation.feature(.certificate(id, of: event, from: $0)) }
        return .feature(.listPage(ListPage(lines: page.lines, next: next)))
    }
}
