import API
import Inventory

extension WorstCalls {
    func drawings(_ endpoint: Endpoint) -> [Call] {
        let path = "/venues/\(Hall.great.id.text)/drawing"
        guard endpoint == .setDrawing else { return [Call(endpoint, "none", path)] }
        let row = Array(repeating: "[1,2]", count: Fixture.seatsOfRow).joined(separator: ",")
        let sections = Hall.great.sections(size).map { section in
            let rows = section.rows.map { #""\#($0.id)":[\#(row)]"# }
            return #""\#(section.id)":{\#(rows.joined(separator: ","))}"#
        }
        let body = #"{"size":[@,9],"seats":{\#(sections.joined(separator: ","))}}"#
        let longID = #"{"size":[@,9],"seats":{"\#(String(repeating: "ж", count: 4_000))":{"#
        let blanks = #"{"size":[@,9],"seats":{"ж\#(String(repeating: " ", count: 8_000))":{"#
        let emptyRow = { (number: Int) in #""\#(number)":[]"# }
        return [
            Call(endpoint, "a great hall", path, body),
            Call(
                endpoint, "a long id with many rows", path,
                Call.repeated(longID, "}}}", countMax: 1_500, emptyRow)),
            Call(
                endpoint, "an id of blanks with many rows", path,
                Call.repeated(blanks, "}}}", countMax: 1_500, emptyRow)),
            Call(
                endpoint, "zeros with exponents", path,
                Call.repeated(#"{"size":[@,9],"seats":{"S":{"A":["#, "]}}}", countMax: 1_000) {
                    _ in "[0e9999,0e9999]"
                }),
        ]
    }
}
