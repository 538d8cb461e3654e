import API
import Inventory
import Primitives

extension WorstCalls {
    func certificates(_ endpoint: Endpoint) -> [Call] {
        let list = path(.sold, "/certificates")
        let id = CertificateID(group: .first, shard: Show.sold.id(shardCount).shard, bits: 1)
        return [
            endpoint == .readCertificate
                ? Call(endpoint, "many orders", "\(list)/\(id.text)")
                : Call(endpoint, "still on sale", list)
        ]
    }
}

extension Fixture {
    /// Closes the sale for a moment, because other calls need it open.
    mutating func certify(_ show: Show) {
        let event = show.id(shardCount)
        var change = AmendEvent(event: event)
        change.offSaleAt = now + .seconds(-86_400)
        apply(.amendEvent(change), to: event)
        apply(.feature(.certificate(IssueCertificate(event: event, bits: 1, secret: 2))), to: event)
        change.offSaleAt = .some(nil)
        apply(.amendEvent(change), to: event)
    }
}
