import CommandSupport
import HTTPConnections
import HTTPProtocol
import Primitives
import Synchronization
import SystemIO
import TestSupport
import Testing

@testable import Daemons

/// `holdfast webhooks` with one server that plays both the node and the receiver.
struct WebhookDaemonTests {
    private let shell: Shell
    private let accepted = StubServer.Answer.json(.ok, "{}")
    private let gone = StubServer.Answer.json(.gone, #"{"code":"changes_gone"}"#)

    init() throws { shell = try Shell { _ in .hangUp } }

    private func page(_ names: String..., next: String) -> StubServer.Answer {
        let changes = names.map { #"{"cursor":"\#($0)","at":"T","type":"new.\#($0)","n":1.50}"# }
        return .json(.ok, #"{"data":[\#(changes.joined(separator: ","))],"next":"\#(next)"}"#)
    }

    /// Runs until the daemon gives up.
    /// - Parameter answers: to the requests of this run, in order.
    private func run(
        _ answers: [StubServer.Answer], _ options: [String] = []
    ) throws -> (failure: String, pauses: [Int64]) {
        var answers = answers[...]
        shell.node.answer = { [gone] _ in answers.popFirst() ?? gone }
        let argumentList =
            [
                "--to", "http://\(shell.node.address)/hook", "--url",
                "http://\(shell.node.address)",
                "--secret-file", try shell.directory.write("secret", sampleSecret),
                "--key-file", try shell.directory.write("key", "k"),
                "--cursor-file", shell.directory.file("cursor"),
            ] + options
        return try shell.run {
            let pauses = Pauses()
            let ending = Result {
                let syntax = WebhookCommand.command.syntax
                let daemon = try WebhookDaemon(try ParsedArguments(argumentList, syntax)) { pause in
                    pauses.all.withLock { $0.append(pause.rawValue) }
                    return .zero
                }
                try daemon.run { false }
            }
            return ("\(ending)", pauses.all.withLock { $0 })
        }
    }

    private final class Pauses: Sendable {
        let all = Mutex<[Int64]>([])
    }

    /// The types that were posted, and the cursors that were read from.
    private var story: [String] {
        shell.node.requests.map { $0.json?["type"]?.text ?? String($0.path.prefix { $0 != "&" }) }
    }

    @Test func daemonRepeatsAChangeUntilItIsAccepted() throws {
        let failures: [StubServer.Answer] = [
            .hangUp, .redirect("/other"), .limited(30), .json(.badRequest, ""),
        ]
        let ending = try run([page("a", "b", next: "n")] + failures + [accepted, accepted])
        #expect(ending.pauses == [1_000, 2_000, 30_000, 8_000, 250])
        #expect(
            story == ["/changes"] + Array(repeating: "new.a", count: 5) + [
                "new.b", "/changes?after=n",
            ])
        #expect(
            shell.requests[1] == #"POST /hook {"type":"new.a","timestamp":"T","#
                + #""data":{"cursor":"a","at":"T","type":"new.a","n":1.50}}"#)
        let posts = shell.node.requests.filter { $0.path == "/hook" }.map(\.head.fields)
        #expect(Set(posts.map { $0.text("webhook-id") }).count == 2)
        #expect(posts.allSatisfy { $0.text("authorization") == nil })
    }

    @Test func daemonResumesWithTheChangeThatWasNotAccepted() throws {
        #expect(try run([page("a", "b", next: "n"), accepted, gone]).failure.contains("410"))
        _ = try run([page("b", next: "n"), accepted], ["--from", "latest"])
        #expect(story.suffix(3) == ["/changes?after=a", "new.b", "/changes?after=n"])
    }

    @Test func daemonNeverSkipsChangesThatAreGone() throws {
        _ = try run([page(next: "m"), page(next: "n")], ["--from", "latest"])
        #expect(try run([gone]).failure.contains("can't continue from the cursor"))
        #expect(story == ["latest", "m", "n", "n"].map { "/changes?after=\($0)" })
    }

    @Test func daemonNoticesThatTheVeryFirstChangeIsGone() throws {
        _ = try run([page("a", "b", next: "n"), gone])
        #expect(try run([page("b", next: "n")]).failure.contains("can't continue from the cursor"))
        _ = try run([page("a", next: "n"), accepted])
        #expect(
            story == ["/changes", "new.a", "/changes", "/changes", "new.a", "/changes?after=n"])
    }

    @Test func daemonAsksEachSecondHoweverLongTheNodesFail() throws {
        let ending = try run(Array(repeating: .json(.ok, "<html>"), count: 4))
        #expect(ending.pauses == [1_000, 1_000, 1_000, 1_000])
    }

    @Test func daemonWithoutACursorAnnouncesTheRestoreAndSkipsThePast() throws {
        _ = try run([page(next: "m"), accepted], ["--from", "restore"])
        #expect(story == ["/changes?after=latest", "cluster.restored", "/changes?after=m"])
    }

    @Test func daemonTriesTheNextNodeButStopsForAWrongKey() throws {
        let refusal = #"{"code":"unauthenticated","detail":"No."}"#
        let ending = try run(
            [.hangUp, .json(.ok, "<html>"), .json(.unauthorized, refusal)],
            ["--url", "http://\(shell.node.address)/second"])
        #expect(story == ["/changes", "/second/changes", "/changes"])
        #expect(ending.failure.contains("a seller's key"))
    }

    @Test func daemonRefusesACursorFileThatIsDamagedOrInUse() throws {
        let other = try CursorFile(shell.directory.file("cursor"), else: .oldest) { $0 }
        #expect(try run([]).failure.contains("already uses"))
        try other.save(.after("a"))
        try shell.directory.link("link", to: other.path)
        #expect(throws: CommandError.self) {
            try CursorFile(shell.directory.file("link"), else: .oldest) { $0 }
        }
        let damaged = try shell.directory.write("damaged", "")
        #expect(throws: CommandError.self) { try CursorFile(damaged, else: .oldest) { $0 } }
        withExtendedLifetime(other) { #expect(story == []) }
    }
}
