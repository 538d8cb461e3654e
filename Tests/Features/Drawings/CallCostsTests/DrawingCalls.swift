import API
import Inventory

extension WorstCalls {
    func drawings(_ endpoint: Endpoint) -> [Call] {
        let path = "/venues/\(Hall.great.id.text)/drawing"
        guard endpoint == .setDrawing else { return [Call(endpoint, "none", path)] }
        let row = Array(repeating: "[1,2]", count: Ground.seatsOfRow).joined(separator: ",")
        let sections = Hall.great.sections(size).map { section in
            let rows = section.rows.map { #""\#($0.id)":[\#(row)]"# }
            return #""\#(section.id)":{\#(rows.joined(separator: ","))}"#
        }
        let body = #"{"size":[@,9],"seats":{\#(sections.joined(separator: ","))}}"#
        return [Call(endpoint, "a great hall", path, body)]
    }
}
