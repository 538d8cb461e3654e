import CommandSupport
import HTTPProtocol
import Primitives
import Synchronization
import SystemIO

/// Books the orders of `holdfast order import`, each with a hold and a commit.
final class ImportWorkers: Sendable {
    /// The bodies of one order's two requests.
    struct Job: Sendable {
        let line: Int
        let hold: [UInt8]
        let commit: [UInt8]
    }

    private let jobs: [Job]
    private let event: String
    private let progress = Mutex((booked: 0, reportedAt: SystemClock.monotonicNow()))

    init(_ jobs: [Job], event: String) {
        self.jobs = jobs
        self.event = event
    }

    /// Returns once every order is booked. After a failure, no further order is begun.
    func run(like client: OrganizerClient) throws {
        defer {
            let booked = progress.withLock { $0.booked }
            if booked > 0 { report(booked) }
        }
        _ = try client.inParallel(jobs) { job, client in
            do {
                try self.book(job, client)
            } catch {
                throw CommandError("line \(job.line): \(error)")
            }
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
