package import CommandSupport
import HTTPProtocol
package import Inventory
import SystemIO

/// `holdfast order …`: manages orders.
package enum OrderCommand {
    /// - Parameter readVenue: reads the answer of `GET /venues/{id}` by the nodes' rules.
    package static func command(readVenue: @escaping @Sendable ([UInt8]) -> Layout?) -> Subcommand {
        Subcommand(
            "order", "list, cancel and correct orders; find lost orders after a restore",
            verbs: verbs + OrderRepairs.verbs + [
                OrderPayout.verb, OrderImport.verb, OrderUnimport.verb,
                OrderComparison.verb(readVenue: readVenue),
            ])
    }

    private static var verbs: [Subcommand] {
        [
            .client(
                "list", "list an event's orders, oldest first",
                parameters: [
                    .positional("EVENT"),
                    .option("--status WORD", "only orders with this status")
                        .choices(["pending", "confirmed", "failed", "cancelled"]),
                    .option(
                        "--csv",
                        "print CSV with a line for each seat. For the list at the door, add",
                        "--status confirmed"),
                    .option(
                        "--excel", "the same with a byte order mark, so that Excel reads accents"),
                ],
                examples: [
                    "holdfast order list evt_… --excel --status confirmed > door.csv"
                ], action: list),
            .client(
                "show", "show an order with its payments, and the refunds that are owed",
                parameters: [
                    .positional(
                        "ID", "an order's id, number, reference, ticket code, charge or address")
                ],
                examples: ["holdfast order show 46DS-9KQ2", "holdfast order show pi_3Nq8…"]
            ) { arguments in
                let client = try OrganizerClient(arguments)
                let order = try client.pathOfOrder(arguments.positionals[0], orOfMoney: true)
                client.printOrder(try client.read(order), arguments)
            },
            .client(
                "cancel", "release the order's seats and refund them",
                parameters: [
                    .orderID,
                    .positional("[SEAT…]", "release and refund only these seats"),
                    .option(
                        "--refund AMOUNT",
                        "refund only this much, such as 8.00, and keep the rest"),
                    .yes,
                ],
                examples: [
                    "holdfast order cancel ord_… Stalls-B-7 Stalls-B-8",
                    "holdfast order cancel ord_… --refund 40.00",
                ], action: cancel),
            .client(
                "give", "give the seats to another user, in an order with a new link and codes",
                parameters: [.orderID, .positional("USER")],
                examples: ["holdfast order give ord_… u-17"], action: reissue),
            .client(
                "reissue", "replace the order with one that has a new link and new ticket codes",
                parameters: [.orderID, .positional("[USER]")],
                examples: ["holdfast order reissue ord_…"], action: reissue),
            .client(
                "refund", "give money back, such as 5.00, without cancelling a seat",
                parameters: [
                    .orderID,
                    .positional("AMOUNT"),
                    .option(
                        "--key WORD", "the same command pays only once. To pay again, add a word"),
                    .option("--payment ID", "take the money only from this payment"),
                    .option(
                        "--paid REFERENCE",
                        "pay nothing, and record a refund that was made in the provider's dashboard"
                    ), .yes,
                ],
                examples: [
                    "holdfast order refund ord_… 5.00",
                    "holdfast order refund ord_… 5.00 --paid re_3Nq8…",
                ], action: refund),
            .client(
                "erase", "erase the user's names, email addresses and metadata, in all groups",
                parameters: [.positional("USER"), .yes],
                examples: ["holdfast order erase u-17"], action: eraseUser),
        ]
    }

    private static func list(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let orders = path("/events", arguments.positionals[0], "/orders")
        let status = arguments.value("--status")
        if arguments.has("--csv") || arguments.has("--excel") {
            let query = status.map { "?status=\(percentEncoded($0))" } ?? ""
            var byteOrderMark = arguments.has("--excel") ? Array("\u{FEFF}".utf8) : []
            return try client.readTable(orders + query) { piece in
                writeToStandardOutput(file: byteOrderMark + piece)
                byteOrderMark = []
            }
        }
        let list = try client.list(orders, status.map { [("status", $0)] } ?? [])
        guard arguments.form == .text else { return writeList(list) }
        let rows = list.map(OrderOverview.init).map { order -> [String?] in
            [
                order.id, order.status, order.user, order.money(order.amount),
                order.money(order.refunded), order.seats.joined(separator: " "),
            ]
        }
        let head = ["ORDER", "STATUS", "USER", "AMOUNT", "REFUNDS", "SEATS"]
        writeToStandardOutput(textTable(head, sparse: rows))
    }

    private static func reissue(_ arguments: ParsedArguments) throws {
        let user = arguments.positionals.dropFirst().first
        let body = jsonBody { if let user { $0.field("user_id", user) } }
        let client = try OrganizerClient(arguments)
        let order = try client.pathOfOrder(arguments.positionals[0])
        client.printOrder(try client.create(order + "/reissue", body, key: nil), arguments)
    }

    private static func eraseUser(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let user = arguments.positionals[0]
        try confirm("Erase the personal data of \(user) for good?", arguments)
        try erase(user, client, in: Array(0..<client.groups.count))
        if arguments.form == .text { writeToStandardOutput("erased\n") }
    }

    private static func erase(_ user: String, _ client: OrganizerClient, in numbers: [Int]) throws {
        let groups = client.groups
        var failures: [String] = []
        for group in numbers {
            let end = groups.count > 1 ? "/personal-data?group=\(group)" : "/personal-data"
            do throws(CommandError) {
                _ = try client.sendWrite(.delete, path("/users", user, end))
            } catch {
                guard groups.count > 1 else { throw error }
                failures.append("nothing is erased in group \(group): \(error)")
            }
        }
        guard failures.isEmpty else { throw CommandError(failures.joined(separator: "\n")) }
    }

    private static func cancel(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let order = try client.pathOfOrder(arguments.positionals[0])
        let seats = arguments.positionals.dropFirst()
        let document = try client.read(order + "?expand=history").document
        let found = OrderOverview(document)
        let refund = try arguments.value("--refund").map { try found.currency.minorUnits(of: $0) }
        let used = (document?.list("admitted_seat_ids") ?? []).compactMap(\.text)
            .filter { seats.isEmpty || seats.contains($0) }
        for seat in used { warn("the ticket for \(seat) has let a guest in") }
        if seats.isEmpty || !used.isEmpty {
            let amount = found.money(refund ?? found.refundable)
            let less = found.hasLostDispute ? ", less what their bank has taken back" : ""
            try confirm(
                seats.isEmpty
                    ? "Cancel the order of \(found.user ?? "") and refund \(amount)\(less)?"
                    : "Cancel these seats all the same?", arguments)
        }
        let body = jsonBody { object in
            if let refund { object.field("refund", refund) }
            guard !seats.isEmpty else { return }
            object.array("seat_ids") { array in for seat in seats { array.element(seat) } }
        }
        client.printOrder(try client.sendWrite(.post, order + "/cancel", body), arguments)
    }

    private static func refund(_ arguments: ParsedArguments) throws {
        let client = try OrganizerClient(arguments)
        let order = try client.pathOfOrder(arguments.positionals[0])
        let found = OrderOverview(try client.read(order).document)
        let amount = try found.currency.minorUnits(of: arguments.positionals[1])
        let waiting = found.openRefunds.filter { $0.wait == .review && !$0.isExternal }
        if arguments.value("--paid") != nil, !waiting.isEmpty {
            warn(
                "\(found.money(waiting.sum(\.amount))) wait for a review, and Holdfast will pay "
                    + "them on top. If the buyer has that money, use `holdfast order payout`")
            try awaitYes(to: "Was this refund a gift on top?", arguments)
        }
        let payment = arguments.value("--payment")
        let body = jsonBody { object in
            object.field("amount", amount)
            if let payment { object.field("payment_id", payment) }
            guard let reference = arguments.value("--paid") else { return }
            object.field("paid", JSONValue.fields(["reference": .string(reference)]))
        }
        let answer = try client.create(order + "/refunds", body, key: arguments.value("--key"))
        client.printOrder(answer, arguments)
    }
}

extension Parameter {
    static var orderID: Parameter {
        .positional("ID", "the order's id, the number that its buyer quotes, or its reference")
    }
}
