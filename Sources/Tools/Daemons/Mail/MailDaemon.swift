import API
import CommandSupport
import HTTPConnections
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// The main loop of `holdfast mail`. It reads the cluster's feed of changes, and turns each change
/// into *jobs*, which are letters that are due. It saves the jobs in the outbox before it saves its
/// cursor, so a crash loses no mail. Then it writes the letters of the jobs that are due, and hands
/// them to `sendmail`.
struct MailDaemon {
    /// One attempt to send a letter.
    private struct Delivery {
        let recipient: EmailAddress
        /// The order's short number, for the log. Unlike the order's id, it is no secret, and staff
        /// can find the order by it.
        let orderNumber: String?
        let starts: [String: KnownStart]
        var run: ChildProcess?
    }

    let reader: ChangeReader
    let health: HealthReporter
    private let file: CursorFile
    private var outbox: Outbox
    private var account: MailAccount
    private let sendmail: Sendmail
    private let sender: MailSender
    private let lookup: FactsReader
    private let shopURL: String
    /// The path of an empty file that exists once the mail server has accepted a message. Until
    /// then, `MailAccount` blames a refusal on the account's settings.
    private let sentMark: String
    /// The start time of its show that each buyer was last told.
    private var knownStarts: KnownStartsFile
    private var sentMail = SentMailCache()
    private var pictures = QRPictures()
    private var calendarClock = CalendarClock()

    /// The deliveries for which `sendmail` is still running.
    private var inFlight: [MailJob: Delivery] = [:]
    /// When offers were sent in the last hour: by `[event, address]`, and then by the job's id.
    private var offers: [[String]: [String: MonotonicTime]] = [:]

    /// How long to wait for `sendmail` before going on to the next job.
    private static let sendmailWait = Milliseconds(500)
    /// The most offers from a waiting list that one address gets for an event in an hour. Without a
    /// limit, anybody could flood an address by joining the list in its name again and again.
    private static let offersPerHourMax = 3
    /// How long the loop sends before it reads changes again, so that an urgent offer doesn't wait
    /// behind the mail to a whole hall.
    private static let iterationMax = Milliseconds.seconds(2)

    init(_ arguments: ParsedArguments, _ sender: MailSender, _ languages: Languages) throws {
        self.sender = sender
        shopURL = try arguments.required("--shop-url").withoutTrailingSlashes
        guard HTTPURL(shopURL) != nil else {
            throw UsageError("--shop-url: must be an http or https URL without a fragment")
        }
        let path = try arguments.required("--cursor-file")
        sendmail = try Sendmail(arguments)
        let perMinuteMax: Int? = try arguments.integer("--per-minute", in: 1...100_000)
        reader = try ChangeReader(arguments)
        lookup = FactsReader(sender, languages, read: reader.document)
        try Tunnel.requireLibrary(for: reader.nodes)
        // Hide new files from other users, because the outbox has order ids, which are secrets.
        FileSystem.makeNewFilesOwnerOnly()
        file = try CursorFile(path, else: .latest) {
            "Delete \($0), and start again. Buyers can ask for tickets that they have missed."
        }
        outbox = try Outbox("\(file.path).outbox")
        knownStarts = try KnownStartsFile("\(file.path).starts", at: SystemClock.wallNow())
        sentMark = "\(file.path).sent"
        account = MailAccount(perMinuteMax: perMinuteMax, hasEverSent: FileSystem.exists(sentMark))
        health = reader.reporter(for: .mail, file.path)
        let origin = file.cursor == .latest ? "the latest change" : "the saved cursor"
        report("sending from \(sender.address), starting at \(origin); cursor file: \(file.path)")
    }

    /// Runs until an error needs an operator's attention.
    mutating func run() throws -> Never {
        // Without a cursor file, begin at the last restore, because the file may have been lost
        // together with the cluster's machine.
        if file.cursor == .latest { _ = try rewindToRestore() }
        while true {
            guard let page = try reader.page(after: file.cursor, waits: outbox.isEmpty) else {
                guard try rewindToRestore() else { throw file.gap }
                report("continuing at the moment that the cluster was restored to", as: .warning)
                continue
            }
            lookup.beginIteration()
            let jobs = page.changes.flatMap(MailJob.all)
            for job in jobs where job.isAboutWholeShow {
                try lookup.expandToOrders(job) { try outbox.add($0) }
            }
            try outbox.add(jobs.filter { !$0.isAboutWholeShow })
            try file.save(.after(page.next))
            for (job, delivery) in inFlight {
                try settle(job, delivery.run?.result(within: .zero))
            }
            let now = SystemClock.monotonicNow()
            offers = offers.filter { $0.value.values.contains { now < $0 + .seconds(3_600) } }
            var due = maySend ? outbox.due(at: now).filter { inFlight[$0] == nil }[...] : []
            while SystemClock.monotonicNow() < now + Self.iterationMax, maySend,
                let job = due.popFirst()
            {
                try send(job)
            }
            health.record(outbox.isEmpty ? nil : account.incident(at: now))
            if due.isEmpty || !maySend { reader.rest(after: page) }
        }
    }

    private var maySend: Bool {
        account.isOpen(at: SystemClock.monotonicNow(), running: inFlight.count)
    }

    private func rewindToRestore() throws -> Bool {
        guard let cursor = try reader.restoredMoment(before: file.cursor) else { return false }
        try file.save(.after(cursor))
        return true
    }

    private mutating func send(_ job: MailJob) throws {
        // Wait for another letter about the order that is in flight, because what the buyer knows
        // depends on whether it arrives.
        if job.isAboutShowChange, inFlight.keys.contains(where: { $0.subject == job.subject }) {
            return
        }
        let facts = try lookup.facts(for: job, starts: knownStarts.starts, unsent: outbox.jobs)
        do {
            let writer = LetterWriter(
                job: job, facts: facts, sentMail: sentMail, shopURL: shopURL,
                now: SystemClock.wallNow())
            guard let letter = try writer.letter() else {
                try knownStarts.record(writer.knownStarts(after: nil), at: SystemClock.wallNow())
                let holder = facts[job.subject]?.holder ?? facts.wish?.document.holder
                if holder?.hasUnfitAddress == true {
                    report("\(job.name) is dropped, because no server would take its address")
                }
                return try outbox.remove(job)
            }
            sentMail.record(letter, for: job)
            let delivery = Delivery(
                recipient: letter.recipient,
                orderNumber: facts[job.subject]?.document.number,
                starts: writer.knownStarts(after: letter))
            try send(letter, for: job, as: delivery)
        } catch let early as LetterWriter.TooEarly {
            if outbox.wait(with: job, for: early.pause, at: SystemClock.monotonicNow()) {
                report("\(job.name) waits for \(early.awaited)")
            }
        }
    }

    private mutating func send(_ letter: Letter, for job: MailJob, as delivery: Delivery) throws {
        if job.kind == .offer {
            let key = [job.event, EmailAddress.key(of: letter.recipient.text)]
            // A retry of an offer that was already counted is always allowed.
            guard offers[key]?[job.id] != nil || offers[key]?.count ?? 0 < Self.offersPerHourMax
            else {
                report("\(job.name) is dropped, because its address gets too many")
                return try outbox.remove(job)
            }
            offers[key, default: [:]][job.id] = SystemClock.monotonicNow()
        }
        let message = MailMessage(
            letter, for: job, from: sender, pictures: pictures.draw(letter.tickets.map(\.code)),
            revisedAt: calendarClock.next(
                for: letter.recipient, at: max(job.at, SystemClock.wallNow())))
        // Block stop signals, because an exit between sending and removing the job would repeat the
        // message.
        StopSignal.block()
        defer { StopSignal.unblock() }
        var result: Result<Void, MailError>?
        account.recordAttempt(at: SystemClock.monotonicNow())
        inFlight[job] = delivery
        do throws(MailError) {
            let run = try sendmail.begin(message.bytes, timeout: account.timeout)
            inFlight[job]?.run = run
            result = run.result(within: Self.sendmailWait)
        } catch {
            result = .failure(error)
        }
        try settle(job, result)
    }

    /// Records the result of a delivery: removes the job, postpones it, or pauses all mail.
    /// - Parameter result: nil if `sendmail` is still running.
    private mutating func settle(_ job: MailJob, _ result: Result<Void, MailError>?) throws {
        guard let result, let delivery = inFlight.removeValue(forKey: job) else { return }
        let now = SystemClock.monotonicNow()
        let beganAt = delivery.run?.beganAt ?? now
        switch result {
        case .success:
            if !FileSystem.exists(sentMark) {
                var disk = PosixDisk()
                disk.close(try disk.open(sentMark, mode: .create))
            }
            try knownStarts.record(delivery.starts, at: SystemClock.wallNow())
            account.recordSuccess(after: now.milliseconds(since: beganAt), at: now)
            try outbox.remove(job)
            report("sent \(job.name)")
        case .failure(let refusal):
            try handleRefusal(refusal, of: job, delivery, at: now)
        }
    }

    private mutating func handleRefusal(
        _ refusal: MailError, of job: MailJob, _ delivery: Delivery, at now: MonotonicTime
    ) throws {
        let firstFailedAt = outbox.recordFailure(of: job, at: now)
        let failure = refusal.considering(delivery.recipient)
        let order = delivery.orderNumber.map { " for order \($0)" } ?? ""
        let story = "\(job.name)\(order) was not sent: \(failure.logText)"
        let blame = account.assignBlame(for: failure, of: job.subject, firstFailedAt: firstFailedAt)
        if blame == .account {
            let pause = account.recordOutage(failure, at: now)
            return report("\(story); all mail waits for \(pause.rawValue / 1_000) s", as: .error)
        }
        let pause = try outbox.postpone(job, for: failure.cause, at: now, SystemClock.wallNow())
        let next = pause.map { "retrying in \($0.rawValue / 1_000) s" } ?? "giving up"
        report("\(story); \(next)", as: .warning)
    }
}
