import API
import CommandSupport

/// The health reports of a program that may run on several machines. They have the same paths, so
/// without the machine's name, one machine's good report would replace another's incident.
struct MachineReporter {
    private let health: HealthReporter
    private let machine: String?

    init(
        _ program: WatchedProgram, _ path: String, on machine: String?, to nodes: [String],
        keyFile: String?
    ) {
        let identity = machine.map { "\($0):\(path)" } ?? path
        health = HealthReporter(program, identity, to: nodes, keyFile: keyFile)
        self.machine = machine
    }

    /// - Parameter incident: nil if all is well.
    func note(_ incident: String?) { health.note(incident.map(located)) }

    func accompany(_ work: () throws -> Void) throws {
        try health.accompany {
            do {
                try work()
            } catch  where machine != nil {
                throw CommandFailure(located("\(error)"))
            }
        }
    }

    private func located(_ text: String) -> String { machine.map { "On \($0): \(text)" } ?? text }
}
