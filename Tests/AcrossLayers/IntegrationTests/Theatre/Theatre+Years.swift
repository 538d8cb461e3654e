import Foundation
import HTTPProtocol
import Testing

// A theatre's year. Shows are sold while nodes die, and are then archived and purged.

extension Theatre {
    /// The plan for one year.
    struct Year {
        var shows: Int
        var actsPerShow = 8
        var program = Version.today
        /// Whether everything moves to new machines, by a backup.
        var moves = false

        fileprivate var acts: [Act] {
            let all = Act.allCases + [.buy, .buy, .buyAsChosen]
            return switch program {
            case .first: Theatre.firstActs
            // This release's `verify` reports an exchange as damage.
            case .second: all.filter { $0 != .exchange }
            case .today: all
            }
        }
    }

    /// The nodes' version. Each release can do less than the next, and has its own bugs.
    enum Version: Int {
        case first
        case second
        case today
    }

    func live(_ year: Year) throws {
        if year.program != .first { try bringForward() }
        for number in 0..<year.shows {
            try announce(
                isOver: year.program == .first || number % 10 != 9,
                takesCash: year.program != .first && happens(25))
            for _ in 0..<year.actsPerShow { try play(pick(year.acts), at: shows.count - 1) }
            if year.program == .today, happens(10) { try callOff(shows.count - 1) }
            if number == year.shows / 3 { try killTheLeader() }
            if number == 2 * year.shows / 3 { try loseADisk() }
        }
        try settle()
        try compare()

        try restart(["archive_after_days": "0"])
        try awaitArchived(shows.count(where: \.isOver))
        // Released versions can't restart after these actions.
        if year.program == .today {
            for show in shows.indices where shows[show].isOver && !shows[show].isCancelled {
                try play(pick(Self.lateActs), at: show)
            }
        }
        try settle()
        // Restarts from the files alone.
        try restart(["archive_after_days": "0"])
        try compare()
        if year.moves { try move() }

        try restart(["archive_after_days": "0", "history_days": "0"])
        try awaitArchived(0)
        try forget()
        try verify()
        try compare()
    }

    // MARK: time

    /// Moves next year's shows into the past.
    private func bringForward() throws {
        for show in shows.indices where !shows[show].isOver {
            if !shows[show].isCancelled {
                try ask(.patch, "/events/\(shows[show].event)", #"{"starts_at":"\#(Self.past)"}"#)
                shows[show].isOver = true
            }
        }
    }

    private func awaitArchived(_ count: Int) throws {
        for node in cluster.nodes {
            try cluster.awaitMetric(#"holdfast_events{stage="archived"}"#, of: node, toBe: count)
        }
    }

    private func forget() throws {
        for show in shows where show.isOver {
            try ask(.get, "/events/\(show.event)", expecting: 404)
            for order in show.orders { try ask(.get, "/orders/\(order.id)", expecting: 404) }
            if !show.takesCash { earlierTakings += show.takings }
        }
        shows.removeAll(where: \.isOver)
    }

    // MARK: nodes

    private func start(_ node: Int, _ more: [String: String] = [:]) throws {
        let settings = settings.merging(more) { $1 }
        try cluster.start(node, with: cluster.files.variant(of: node, settings: settings))
        tally.restarts += 1
    }

    private func restart(_ settings: [String: String]) throws {
        try cluster.kill(cluster.nodes)
        for node in cluster.nodes { try start(node, settings) }
        try cluster.awaitReady()
    }

    private func killTheLeader() throws {
        let leader = try cluster.awaitReady()
        try cluster.kill([leader])
        try start(leader)
    }

    /// Deletes a node's data, which the others then send again.
    private func loseADisk() throws {
        try cluster.awaitReady()
        let node = pick(Array(cluster.nodes))
        try cluster.kill([node])
        try FileManager.default.removeItem(atPath: cluster.files.dataFolder(of: node))
        let config = try cluster.files.variant(of: node, settings: settings)
        let made = try Program.run(["init", "--join", "--config", config], of: cluster.program)
        try #require(made.exitCode == 0, "\(made.errors)")
        try start(node)
        _ = try eventually("node \(node) votes again") {
            let role = try? cluster.status(node).role
            return role == "leader" || role == "follower" ? true : nil
        }
        try cluster.awaitReady()
        tally.lostDisks += 1
    }

    private func end(_ node: Int) throws {
        try cluster.process(node).signal(SIGTERM)
        try #require(try cluster.process(node).wait() == .exited(0))
    }

    /// Stops all nodes, and starts them with another program.
    func upgrade(to program: String) throws {
        for node in cluster.nodes { try end(node) }
        cluster.program = program
        settings["shutdown_delay_ms"] = "0"
        for node in cluster.nodes { try start(node) }
        try cluster.awaitReady()
    }

    /// Restores a new cluster from a backup, and drops the old one.
    private func move() throws {
        let files = cluster.files
        try files.folder.write(ClusterFiles.adminKey, to: "key")
        let backup = files.folder.file("backup.tar")
        let saved = try Program.run(
            [
                "backup", "http://127.0.0.1:\(files.httpPort(of: 1))", "--to", backup, "--replace",
                "--key-file", files.folder.file("key"),
            ], of: cluster.program)
        try #require(saved.exitCode == 0, "\(saved.errors)")
        try cluster.kill(cluster.nodes)
        let id = UUID().uuidString.filter { $0 != "-" }.lowercased()
        settings["cluster_id"] = "\"\(id)\""
        for node in cluster.nodes {
            try FileManager.default.removeItem(atPath: files.dataFolder(of: node))
            let config = try files.variant(of: node, settings: settings)
            let made = try Program.run(
                ["restore", backup, "--config", config, "--open"], of: cluster.program)
            try #require(made.exitCode == 0, "\(made.errors)")
            try start(node, ["archive_after_days": "0"])
        }
        try cluster.awaitReady()
        tally.restores += 1
        try compare()
    }

    // MARK: the books

    /// Waits until every refund is paid.
    private func settle() throws {
        _ = try eventually("no refund is due") {
            for show in shows.indices { try payBack(at: show) }
            let leader = try cluster.awaitReady()
            return try cluster.metric("holdfast_refunds_due", of: leader) == 0 ? true : nil
        }
    }

    /// The cluster must agree with the theatre's records on every order, seat and cent.
    private func compare() throws {
        for show in shows {
            for order in show.orders {
                let answer = try ask(.get, "/orders/\(order.id)")
                let status = order.isCancelled ? "cancelled" : "confirmed"
                #expect(answer["status"]?.text == status, "\(order): \(answer.text)")
                if order.isCancelled { continue }
                #expect(answer["user_id"]?.text == order.user)
                #expect(answer["amount"]?.integer == Int64(order.amount), "\(answer.text)")
                #expect(try Self.seats(of: answer).sorted() == order.seats.keys.sorted())
            }
        }
        for node in cluster.nodes {
            #expect(try cluster.metric("holdfast_oversell_total", of: node) == 0)
            // The first release doesn't count them.
            let unbalanced = try cluster.metric("holdfast_unbalanced_events", of: node)
            #expect((unbalanced ?? (cluster.program == Program.holdfast ? 1 : 0)) == 0)
        }
        #expect(try cluster.digestsWhenEqual(Array(cluster.nodes)).count == 1)
        let answer = try cluster.client.send(
            .get("/charges?limit=1"), to: cluster.files.providerPort)
        let totals = try #require(answer["totals"]?[0], "\(answer.text)")
        let kept = (totals["amount"]?.integer ?? 0) - (totals["amount_refunded"]?.integer ?? 0)
        let takings = shows.reduce(earlierTakings) { $0 + ($1.takesCash ? 0 : $1.takings) }
        #expect(kept == Int64(takings))
    }

    /// Every node's files are sound, and it starts from them.
    private func verify() throws {
        for node in cluster.nodes { try end(node) }
        for node in cluster.nodes {
            let result = try Program.run(
                ["verify", cluster.files.dataFolder(of: node)], of: cluster.program)
            #expect(result.exitCode == 0, "\(result.output)\(result.errors)")
        }
        for node in cluster.nodes { try start(node) }
        try cluster.awaitReady()
    }
}
