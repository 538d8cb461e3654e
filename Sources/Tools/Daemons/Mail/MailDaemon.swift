import API
import CommandSupport
import HTTPConnections
import HTTPProtocol
import Inventory
import Primitives
import SystemIO

/// Turns changes into notices, saves them and then the cursor, and sends the notices that are due.
struct MailDaemon {
    /// One attempt to send a letter.
    private struct Delivery {
        let recipient: EmailAddress
        /// Staff find the order by it. Unlike the id, it is no secret.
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
    private let sender: Correspondent
    private let lookup: Lookup
    private let shopURL: String
    /// An empty file that exists once the mail server has taken a message.
    private let sentMark: String
    private var known: KnownStartsFile
    private var told = Told()
    private var pictures = QRPictures()
    private var calendarClock = CalendarClock()

    /// The runs of `sendmail` that take long.
    private var slow: [Notice: Delivery] = [:]
    /// When offers were sent in the last hour, by event and address.
    private var offers: [[String]: [String: MonotonicTime]] = [:]

    private static let patience = Milliseconds(500)
    /// Anybody can wish in another's name again and again.
    private static let offersPerHourMax = 3
    /// How long it sends before it reads changes again, so that an offer needn't wait for a crowd.
    private static let iterationMax = Milliseconds.seconds(2)

    init(_ arguments: ParsedArguments, _ sender: Correspondent, _ languages: Languages) throws {
        self.sender = sender
        shopURL = try arguments.needed("--shop-url").withoutTrailingSlashes
        guard HTTPURL(shopURL) != nil else {
            throw UsageError("--shop-url: must be an http or https URL without a fragment")
        }
        let path = try arguments.needed("--cursor-file")
        sendmail = try Sendmail(arguments)
        let perMinuteMax: Int? = try arguments.integer("--per-minute", in: 1...100_000)
        reader = try ChangeReader(arguments)
        lookup = Lookup(sender, languages, read: reader.document)
        try Tunnel.requireLibrary(for: reader.nodes)
        // The outbox has the ids of orders, and these are secrets.
        FileSystem.hideNewFiles()
        file = try CursorFile(path, else: .latest) {
            "Delete \($0), and start again. Buyers can ask for tickets that they have missed."
        }
        outbox = try Outbox("\(file.path).outbox")
        known = try KnownStartsFile("\(file.path).starts", at: SystemClock.wallNow())
        sentMark = "\(file.path).sent"
        account = MailAccount(perMinuteMax: perMinuteMax, hasEverSent: FileSystem.exists(sentMark))
        health = reader.reporter(for: .mail, file.path)
        let origin = file.cursor == .latest ? "the latest change" : "the saved cursor"
        report("sending from \(sender.address), starting at \(origin); cursor file: \(file.path)")
    }

    /// Runs until an error needs an operator's attention.
    mutating func run() throws -> Never {
        // The cursor may have been lost with the machine.
        if file.cursor == .latest { _ = try rewindToRestore() }
        while true {
            guard let page = try reader.page(after: file.cursor, waits: outbox.isEmpty) else {
                guard try rewindToRestore() else { throw file.gap }
                report("continuing at the moment that the cluster was restored to", as: .warning)
                continue
            }
            lookup.beginIteration()
            let notices = page.changes.flatMap(Notice.all)
            for notice in notices where notice.subject.isEmpty {
                try lookup.address(notice) { try outbox.add($0) }
            }
            try outbox.add(notices.filter { !$0.subject.isEmpty })
            try file.save(.after(page.next))
            for (notice, delivery) in slow {
                try settle(notice, delivery.run?.result(within: .zero))
            }
            let now = SystemClock.monotonicNow()
            offers = offers.filter { $0.value.values.contains { now < $0 + .seconds(3_600) } }
            var due = maySend ? outbox.due(at: now).filter { slow[$0] == nil }[...] : []
            while SystemClock.monotonicNow() < now + Self.iterationMax, maySend,
                let notice = due.popFirst()
            {
                try send(notice)
            }
            health.note(outbox.isEmpty ? nil : account.incident(at: now))
            if due.isEmpty || !maySend { reader.rest(after: page) }
        }
    }

    private var maySend: Bool {
        account.isOpen(at: SystemClock.monotonicNow(), running: slow.count)
    }

    private func rewindToRestore() throws -> Bool {
        guard let cursor = try reader.restoredMoment(before: file.cursor) else { return false }
        try file.save(.after(cursor))
        return true
    }

    private mutating func send(_ notice: Notice) throws {
        // What the buyer knows depends on whether a letter that is under way arrives.
        if notice.isAboutShowChange, slow.keys.contains(where: { $0.subject == notice.subject }) {
            return
        }
        let facts = try lookup.facts(for: notice, starts: known.starts, unsent: outbox.notices)
        do {
            let writer = LetterWriter(
                notice: notice, facts: facts, told: told, shopURL: shopURL,
                now: SystemClock.wallNow())
            guard let letter = try writer.letter() else {
                try known.note(writer.knownStarts(after: nil), at: SystemClock.wallNow())
                let holder = facts[notice.subject]?.holder ?? Holder(facts.wish?.document ?? .null)
                if holder.hasUnfitAddress {
                    report("\(notice.name) is dropped, because no server would take its address")
                }
                return try outbox.remove(notice)
            }
            told.note(letter, for: notice)
            let delivery = Delivery(
                recipient: letter.recipient,
                orderNumber: facts[notice.subject]?.document.line("number"),
                starts: writer.knownStarts(after: letter))
            try send(letter, for: notice, as: delivery)
        } catch let early as LetterWriter.TooEarly {
            if outbox.wait(with: notice, for: early.pause, at: SystemClock.monotonicNow()) {
                report("\(notice.name) waits for \(early.awaited)")
            }
        }
    }

    private mutating func send(_ letter: Letter, for notice: Notice, as delivery: Delivery) throws {
        if notice.kind == .offer {
            let key = [notice.event, EmailAddress.key(of: letter.recipient.text)]
            guard offers[key]?[notice.id] != nil || offers[key]?.count ?? 0 < Self.offersPerHourMax
            else {
                report("\(notice.name) is dropped, because its address gets too many")
                return try outbox.remove(notice)
            }
            offers[key, default: [:]][notice.id] = SystemClock.monotonicNow()
        }
        let message = MailMessage(
            letter, for: notice, from: sender, pictures: pictures.draw(letter.tickets.map(\.code)),
            revisedAt: calendarClock.next(
                for: letter.recipient, at: max(notice.at, SystemClock.wallNow())))
        // A stop between sending and removing would repeat the message.
        StopSignal.block()
        defer { StopSignal.unblock() }
        var result: Result<Void, MailFailure>?
        account.noteAttempt(at: SystemClock.monotonicNow())
        slow[notice] = delivery
        do throws(MailFailure) {
            let run = try sendmail.begin(message.bytes, timeout: account.timeout)
            slow[notice]?.run = run
            result = run.result(within: Self.patience)
        } catch {
            result = .failure(error)
        }
        try settle(notice, result)
    }

    /// - Parameter result: nil if `sendmail` is still running.
    private mutating func settle(_ notice: Notice, _ result: Result<Void, MailFailure>?) throws {
        guard let result, let delivery = slow.removeValue(forKey: notice) else { return }
        let now = SystemClock.monotonicNow()
        let beganAt = delivery.run?.beganAt ?? now
        guard case .failure(let refusal) = result else {
            if !FileSystem.exists(sentMark) {
                var disk = PosixDisk()
                disk.close(try disk.open(sentMark, mode: .create))
            }
            try known.note(delivery.starts, at: SystemClock.wallNow())
            account.noteSent(after: now.milliseconds(since: beganAt), at: now)
            try outbox.remove(notice)
            return report("sent \(notice.name)")
        }
        let firstFailedAt = outbox.noteFailure(of: notice, at: now)
        let failure = refusal.considering(delivery.recipient)
        let order = delivery.orderNumber.map { " for order \($0)" } ?? ""
        let story = "\(notice.name)\(order) was not sent: \(failure.story)"
        if account.takesBlame(for: failure, of: notice.subject, firstFailedAt: firstFailedAt) {
            let pause = account.note(failure, at: now)
            return report("\(story); all mail waits for \(pause.rawValue / 1_000) s", as: .error)
        }
        let pause = try outbox.postpone(notice, for: failure.cause, at: now, SystemClock.wallNow())
        let next = pause.map { "retrying in \($0.rawValue / 1_000) s" } ?? "giving up"
        report("\(story); \(next)", as: .warning)
    }
}
