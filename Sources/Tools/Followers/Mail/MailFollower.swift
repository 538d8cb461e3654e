import API
import CommandSupport
import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO

/// Turns changes into notices, saves them and then the cursor, and sends the notices that are due.
struct MailFollower {
    let reader: ChangeReader
    let health: HealthReporter
    private let file: CursorFile
    private var outbox: Outbox
    private var account: MailAccount
    private let sendmail: Sendmail
    private let sender: Correspondent
    private let shop: String
    /// The last venue that was read in this turn. A stadium's document has megabytes.
    private var venue: Letter.Venue?

    /// The runs of `sendmail` that take long.
    private var slow: [Notice: Sendmail.Delivery] = [:]
    /// When offers were sent in the last hour, by event and address.
    private var offers: [[String]: [String: MonotonicTime]] = [:]

    private static let patience = Milliseconds(500)
    /// Anybody can wish in another's name again and again.
    private static let offersPerHourMax = 3
    /// How long it sends before it reads changes again, so that an offer needn't wait for a crowd.
    private static let turn = Milliseconds.seconds(2)

    init(_ arguments: ParsedArguments) throws {
        guard let sender = Correspondent(typed: try arguments.needed("--from")) else {
            throw UsageError("--from: must be an address, or a name and <address>")
        }
        self.sender = sender
        shop = try arguments.needed("--shop-url").withoutTrailingSlashes
        guard HTTPURL(shop) != nil else {
            throw UsageError("--shop-url: must be an http or https URL without a fragment")
        }
        let path = try arguments.needed("--cursor-file")
        sendmail = try Sendmail(arguments.value("--sendmail") ?? "/usr/sbin/sendmail")
        account = MailAccount(perMinuteMax: try arguments.integer("--per-minute", in: 1...100_000))
        reader = try ChangeReader(arguments)
        try Tunnel.requireLibrary(for: reader.nodes)
        // The outbox has the ids of orders, and these are secrets.
        FileSystem.hideNewFiles()
        file = try CursorFile(path, else: .latest) {
            "Delete \($0), and start again. Buyers can ask for tickets that they have missed."
        }
        outbox = try Outbox("\(file.path).outbox")
        health = reader.reporter(for: .mail, file.path)
        let origin = file.cursor == .latest ? "the latest change" : "the saved cursor"
        report("sending from \(sender.address), starting at \(origin); cursor file: \(file.path)")
    }

    /// Runs until an error needs an operator's attention.
    mutating func run() throws -> Never {
        // The cursor may have been lost with the machine.
        if file.cursor == .latest { _ = try rewindToRestore() }
        while true {
            guard let page = try reader.page(after: file, waits: outbox.isEmpty) else {
                guard try rewindToRestore() else { throw file.gap }
                report("continuing at the moment that the cluster was restored to", as: .warning)
                continue
            }
            venue = nil
            let notices = Notice.all(in: page.changes)
            for notice in notices where notice.kind == .newDate { try addressAllBuyers(notice) }
            try outbox.add(notices.filter { $0.kind != .newDate })
            try file.save(.after(page.next))
            for (notice, delivery) in slow { try settle(notice, delivery.result(within: .zero)) }
            let now = SystemClock.monotonicNow()
            offers = offers.filter { $0.value.values.contains { now < $0 + .seconds(3_600) } }
            var due = maySend ? outbox.due(at: now).filter { slow[$0] == nil }[...] : []
            while SystemClock.monotonicNow() < now + Self.turn, maySend, let notice = due.popFirst()
            {
                try send(notice)
            }
            health.note(outbox.isEmpty ? nil : account.problem(at: now))
            if due.isEmpty || !maySend { reader.rest(after: page) }
        }
    }

    private var maySend: Bool {
        account.isOpen(at: SystemClock.monotonicNow(), running: slow.count)
    }

    private func rewindToRestore() throws -> Bool {
        guard let cursor = try reader.restoredMoment(before: file) else { return false }
        try file.save(.after(cursor))
        return true
    }

    private mutating func addressAllBuyers(_ notice: Notice) throws {
        let orders = "/events/\(notice.event)/orders?status=confirmed&consistency=linearizable"
        var path: String? = orders
        while let next = path,
            let page = try reader.read(
                next, "orders", unless: ["not_found"], { $0?["data"] == nil ? nil : $0 })
        {
            try outbox.add(page.list("data").compactMap(notice.addressed))
            path = page["next_cursor"]?.text.map { "\(orders)&cursor=\(percentEncoded($0))" }
        }
    }

    private mutating func send(_ notice: Notice) throws {
        guard let letter = try letter(for: notice) else { return try outbox.remove(notice) }
        if notice.kind == .offer {
            let key = [notice.event, letter.recipient.address.lowercased()]
            guard offers[key]?[notice.id] != nil || offers[key]?.count ?? 0 < Self.offersPerHourMax
            else {
                report("\(notice.name) is dropped, because its address gets too many")
                return try outbox.remove(notice)
            }
            offers[key, default: [:]][notice.id] = SystemClock.monotonicNow()
        }
        // A stop between sending and removing would repeat the message.
        StopSignal.block()
        defer { StopSignal.unblock() }
        var result: Result<Void, MailFailure>?
        account.noteAttempt(at: SystemClock.monotonicNow())
        do throws(MailFailure) {
            slow[notice] = try sendmail.begin(
                MailMessage(letter, from: sender).bytes, timeout: account.timeout)
            result = slow[notice]?.result(within: Self.patience)
        } catch {
            result = .failure(error)
        }
        try settle(notice, result)
    }

    /// - Parameter result: nil if `sendmail` is still running.
    private mutating func settle(_ notice: Notice, _ result: Result<Void, MailFailure>?) throws {
        guard let result else { return }
        let now = SystemClock.monotonicNow()
        let beganAt = slow.removeValue(forKey: notice)?.beganAt ?? now
        guard case .failure(let failure) = result else {
            account.noteSent(after: now.milliseconds(since: beganAt), at: now)
            try outbox.remove(notice)
            return report("sent \(notice.name)")
        }
        let firstFailedAt = outbox.noteFailure(of: notice, at: now)
        let story = "\(notice.name) was not sent: \(failure.reason)"
        if account.takesBlame(for: failure, of: notice.subject, firstFailedAt: firstFailedAt) {
            let pause = account.note(failure, at: now)
            return report("\(story); all mail waits for \(pause.rawValue / 1_000) s", as: .error)
        }
        let pause = try outbox.postpone(notice, for: failure.cause, at: now, SystemClock.wallNow())
        let next = pause.map { "retrying in \($0.rawValue / 1_000) s" } ?? "giving up"
        report("\(story); \(next)", as: .warning)
    }

    /// The wish or order whose holder gets the message.
    private func subject(of notice: Notice) throws(CommandFailure) -> JSONValue? {
        let place = notice.kind == .offer ? "/events/\(notice.event)/wishes" : "/orders"
        guard var subject = try reader.document("\(place)/\(notice.subject)") else { return nil }
        // A refund belongs to the order that was paid for, whose buyer may have a newer address.
        while notice.kind == .refund, subject["status"]?.text == "cancelled",
            let id = subject["moved_to"]?.text, let next = try reader.document("/orders/\(id)"),
            next["user_id"] == subject["user_id"], next["holder"]?["email"] != nil
        {
            subject = next
        }
        return subject
    }

    /// Nil if there is no address or nothing to say any more.
    private mutating func letter(for notice: Notice) throws(CommandFailure) -> Letter? {
        let events = "/events/\(notice.event)"
        guard let event = try reader.document(events), let id = event["venue_id"]?.text else {
            return nil
        }
        if venue?.id != id { venue = try reader.document("/venues/\(id)").map(Letter.Venue.init) }
        guard let venue, let subject = try subject(of: notice),
            let address = subject["holder"]?["email"]?.text
        else { return nil }
        // The new order's tickets say everything, if they go to the same address.
        if notice.kind == .replacement, let next = subject["moved_to"]?.text,
            try reader.document("/orders/\(next)")?["holder"]?["email"]?.text == address
        {
            return nil
        }
        guard let recipient = Correspondent(address: address) else {
            report("\(notice.name) is dropped, because no server would take its address")
            return nil
        }
        return Letter(notice, to: recipient, about: subject, event, venue, shop: shop)
    }
}
