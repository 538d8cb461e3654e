import HTTPProtocol
package import Inventory
import Primitives

extension Incoming {
    /// Warns if a repeated `paid` or `succeeded` has another reference than the recorded one,
    /// because the buyer may have paid twice. It is no error, because shops name one charge in
    /// several ways. The body is read again here, so that a first report costs nothing more.
    /// - Returns: nil if there is nothing new to warn of.
    package func warningOfSecondCharge(for order: OrderView, body: [UInt8]) -> Incoming? {
        guard endpoint == .purchase || endpoint == .settlePayment, isBySeller,
            !notes.ignored.hasReference, let sent = try? reference(in: body), !sent.isEmpty
        else { return nil }
        let paid = (order.formerPayments + order.payments).filter {
            $0.status == .succeeded && $0.isMoney
                && (endpoint == .purchase || $0.id == PaymentID(parameter))
        }
        guard let recorded = paid.first(where: { !$0.isSurplus }) ?? paid.first,
            !paid.contains(where: { $0.reference == sent })
        else { return nil }
        var incoming = self
        incoming.notes.ignored.addReference(
            endpoint == .purchase ? "paid.reference" : "reference", recorded: recorded.reference)
        return incoming
    }

    private func reference(in body: [UInt8]) throws(JSONError) -> String? {
        var json = JSONReader(normalizedJSON(body) ?? body)
        try json.beginObject()
        if endpoint == .purchase {
            guard try json.skip(toMember: "paid") else { return nil }
            try json.beginObject()
        }
        return try json.skip(toMember: "reference") ? json.string() : nil
    }
}
