import API

extension WorstCalls {
    func door(_ endpoint: Endpoint) -> [Call] {
        let code = "7G2KQ9XA41MZC8RT5VW0"
        let scan = #"{"code":"\#(code)","admitted_at":"2027-01-16T18:41:07Z"}"#
        let report = Call.repeated(#"{"admissions":["#, "]}", countMax: 500) { _ in scan }
        return switch endpoint {
        case .admitGuests: [Call(endpoint, "a full report", path(.sold, "/admissions"), report)]
        case .searchTickets: [Call(endpoint, "nobody", path(.sold, "/admissions/search?q=zz"))]
        case .letOut, .readTicketEvent:
            [Call(endpoint, "unknown", path(.sold, "/admissions/\(code)"))]
        case .readAttendance: [Call(endpoint, "a great hall", path(.great, "/admissions"))]
        case .listTickets: [Call(endpoint, "a full page", path(.sold, "/admissions/list"))]
        default: []
        }
    }
}
