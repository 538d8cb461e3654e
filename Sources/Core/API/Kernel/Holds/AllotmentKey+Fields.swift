import HTTPProtocol
import Inventory
import Primitives

/// The allotment that a request names.
struct AllotmentFields {
    var name: String?
    var code: String?

    mutating func visit(_ fields: inout BodyReader) {
        fields.nullable("allotment", &name, .label)
        fields.nullable("code", &code, .id)
    }

    var key: AllotmentKey? { name.map { AllotmentKey(name: $0, code: code) } }
}

extension DescribedParameter {
    static let allotment = DescribedParameter("allotment", .text())
    static let allotmentCode = DescribedParameter("code", .text())
}

extension QueryParameters {
    /// The allotment whose seats are to be shown as available.
    func allotment() throws(Problem) -> AllotmentKey? {
        let code = try text("code")
        guard let name = try text("allotment") else {
            return code.map { AllotmentKey(name: "", code: $0) }
        }
        return AllotmentKey(name: name.normalized, code: code)
    }
}
