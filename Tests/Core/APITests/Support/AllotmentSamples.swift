import HTTPProtocol
import Inventory
import NodeCore
import Primitives

@testable import API

extension Sample {
    static let allotment = AllotmentView(
        AllotmentRow(eventNumber: 1, number: 1, name: "fans", code: "F4N"))
}
