import HTTPProtocol

/// An answer to a buyer, reduced to what decides the next step.
enum SaleAnswer: Hashable, Sendable {
    case hold(HoldReceipt)
    case order(OrderReceipt)
    /// 204.
    case done
    /// A problem document.
    case problem(status: UInt16, code: String)
    /// An answer that violates the contract.
    case unreadable(status: UInt16)

    /// Which document a success carries.
    enum Form: Hashable, Sendable {
        case hold
        case order
        /// The body doesn't matter.
        case none
    }

    init(_ status: UInt16, _ body: [UInt8], _ form: Form, _ stadium: Stadium) {
        if status == 204 || form == .none && status < 400 {
            self = .done
            return
        }
        let document = (try? JSONValue(parsing: body)) ?? .null
        let answer: SaleAnswer? =
            switch (status, form) {
            case (200...201, .hold): HoldReceipt(document, stadium).map { .hold($0) }
            case (200, .order), (202, .order): OrderReceipt(document, stadium).map { .order($0) }
            case (400..., _): document["code"]?.text.map { .problem(status: status, code: $0) }
            default: nil
            }
        self = answer ?? .unreadable(status: status)
    }

    var isSuccess: Bool {
        switch self {
        case .hold, .order, .done: true
        case .problem, .unreadable: false
        }
    }
}
