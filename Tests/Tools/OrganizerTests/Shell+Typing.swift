import API
import CommandSupport
import Organizer
import SeatingPlans
import SystemIO
import TestSupport

extension Shell {
    /// Runs `holdfast` with these arguments, and answers its requests until it exits.
    /// - Returns: the exit code.
    func type(_ argumentList: String...) throws -> Int32 { try type(argumentList) }

    func type(_ argumentList: [String]) throws -> Int32 {
        let takesURL = ![["venue", "check"], ["draw", "check"]].contains(argumentList.prefix(2))
        let url = takesURL ? ["--url", "http://\(node.address)/"] : []
        let line = Array(argumentList.dropFirst()) + url
        let command = argumentList[0]
        return try run {
            let commands = [
                VenueCommand.command(drawingError: PlanFile.drawingError), EventCommand.command,
                OrderCommand.command { _ in nil },
                DrawCommand.command, CertificateCommand.command,
            ]
            return commands.first { $0.name == command }?.run(line) ?? -1
        }
    }
}
