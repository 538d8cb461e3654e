// Enumerations that are fields of commands.

extension SetBlocked.Target: FieldValue { package static var blank: Self { .available } }
extension EventStatus: FieldValue { package static var blank: Self { .onSale } }
extension DeadlineRule: FieldValue { package static var blank: Self { .cancel } }
extension ObservePayment.Status: FieldValue { package static var blank: Self { .declined } }
extension ObserveRefund.Word: FieldValue { package static var blank: Self { .succeeded } }
extension DeclineCause: FieldValue { package static var blank: Self { .declined } }

extension Dispute: FieldValue {
    package static var blank: Self { Dispute(reference: "", status: .open, amount: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("reference", &reference)
        try visitor.field("status", &status)
        try visitor.field("amount", &amount)
    }
}
extension Dispute.Status: FieldValue { package static var blank: Self { .open } }
