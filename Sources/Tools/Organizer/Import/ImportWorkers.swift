import CommandSupport
import HTTPProtocol
import Primitives
import Synchronization
import SystemIO

/// Books the orders of `holdfast order import`, each with a hold and a commit. It uses several
/// threads, so that many orders share one write to the nodes' logs.
final class ImportWorkers: Sendable {
    /// The bodies of one order's two requests.
    struct Job: Sendable {
        let line: Int
        let hold: [UInt8]
        let commit: [UInt8]
    }

    private struct Progress {
        var started = 0
        var booked = 0
        var failure: CommandError?
        var reportedAt = SystemClock.monotonicNow()
    }

    private static let threadCount = 32

    private let jobs: [Job]
    private let event: String
    private let progress = Mutex(Progress())

    init(_ jobs: [Job], event: String) {
        self.jobs = jobs
        self.event = event
    }

    /// Returns once every order is booked. After a failure, no further order is begun.
    func run(like client: OrganizerClient) throws {
        let makeClient = client.makeCopy
        var threads: [Thread] = []
        for _ in 0..<min(Self.threadCount, jobs.count) {
            do {
                threads.append(try Thread.start(name: "import") { self.work(makeClient) })
            } catch {
                if threads.isEmpty { throw error }
            }
        }
        for thread in threads { thread.join() }
        let (booked, failure) = progress.withLock { ($0.booked, $0.failure) }
        if booked > 0 { report(booked) }
        if let failure { throw failure }
    }

    private func work(_ makeClient: () throws -> OrganizerClient) {
        var job: Job?
        do {
            let client = try makeClient()
            while let next = takeJob() {
                job = next
                try book(next, client)
            }
        } catch {
            let failure = CommandError((job.map { "line \($0.line): " } ?? "") + "\(error)")
            progress.withLock { $0.failure = $0.failure ?? failure }
        }
    }

    private func takeJob() -> Job? {
        progress.withLock { progress in
            guard progress.failure == nil, progress.started < jobs.count else { return nil }
            progress.started += 1
            return jobs[progress.started - 1]
        }
    }

    private func book(_ job: Job, _ client: OrganizerClient) throws {
        let hold = try client.sendWrite(.post, path("/events", event, "/reservations"), job.hold)
        let commit = path("/reservations", NewHold(hold.document).id, "/commit")
        _ = try client.sendWrite(.post, commit, job.commit)
        let now = SystemClock.monotonicNow()
        let booked: Int? = progress.withLock { progress in
            progress.booked += 1
            guard progress.reportedAt + .seconds(1) < now, progress.booked < jobs.count else {
                return nil
            }
            progress.reportedAt = now
            return progress.booked
        }
        if let booked { report(booked) }
    }

    private func report(_ booked: Int) {
        writeToStandardError("booked \(booked) of \(jobs.count) orders\n")
    }
}
