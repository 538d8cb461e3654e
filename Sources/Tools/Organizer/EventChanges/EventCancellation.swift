import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast event cancel`: cancels an event now or later, or takes a later cancellation back.
enum EventCancellation {
    /// A year.
    private static let minutesMax: Int64 = 525_600

    static func run(_ arguments: ParsedArguments) throws {
        let (minutes, time) = (arguments.value("--in"), arguments.value("--at"))
        let isUndo = arguments.has("--undo")
        guard [minutes != nil, time != nil, isUndo].count(where: \.self) <= 1 else {
            throw CommandFailure.misused("cancel takes only one of --in, --at and --undo")
        }
        if isUndo { return try send(nil, arguments) }
        if let time { return try send(try moment(time, "--at"), arguments) }
        guard let minutes else {
            return try EventCommand.end("cancelled", arguments) {
                "Cancel \($0) and refund all orders?"
            }
        }
        guard let count = Int64(minutes), 1...minutesMax ~= count else {
            throw CommandFailure.misused("--in must be a number of minutes, 1 to \(minutesMax)")
        }
        var text: [UInt8] = []
        (SystemClock.wallNow() + .seconds(60 * count)).appendRFC3339(to: &text)
        try send(String(decoding: text, as: UTF8.self), arguments)
    }

    /// - Parameter time: nil takes the cancellation back.
    private static func send(_ time: String?, _ arguments: ParsedArguments) throws {
        let id = arguments.words[0]
        let body = jsonBody([.init("cancel_at", time.map { .string($0) } ?? .null)])
        let answer = try OrganizerClient(arguments).sendWrite(.patch, path("/events", id), body)
        let isCancelled = answer.document?["status"]?.text == "cancelled"
        let isScheduled = answer.document?["cancel_at"]?.text != nil
        // A leader of an older version ignores the field, and answers 200.
        if time == nil, isCancelled { throw CommandFailure("The event is permanently cancelled.") }
        if time != nil, !isScheduled, !isCancelled {
            throw CommandFailure(
                "Some nodes run a version that can't schedule a cancellation. Nothing was done.")
        }
        EventCommand.printEvent(answer, arguments)
        guard isScheduled, arguments.form == .text else { return }
        writeToStandardError("To take this back in time: holdfast event cancel \(id) --undo\n")
    }
}
