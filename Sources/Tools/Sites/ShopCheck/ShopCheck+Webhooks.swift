import API
import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// The check of `holdfast check-shop` for webhooks. It reads the webhook service's own files, and
/// calls the shop's receiver. `/health` isn't enough, because it takes a minute to notice a missing
/// webhook program, and knows nothing of the receiver before the first change.
///
/// The program's *cursor* is its position in the feed of changes. A *standby* is a copy of the
/// program that takes over if the sending copy stops.
extension ShopCheck {
    private static let service = "holdfast-webhooks"
    /// A standby whose report is older has stopped.
    private static let reportAgeMax = Milliseconds.seconds(20)
    /// Long enough for a standby to begin sending after a start.
    private static let takeoverTime = Milliseconds.seconds(30)

    func webhooks(_ settingsFile: String) throws -> String {
        let arguments = tokens(in: settingsFile) { $0.isWhitespace || $0 == "\"" }
        func value(of option: String) throws -> String {
            guard let value = arguments.drop(while: { $0 != option }).dropFirst().first else {
                throw CommandError(
                    "\(settingsFile) can't be read, or has no \(option). Install the service "
                        + "\(Self.service), and run this as root on its machine.")
            }
            return value
        }
        let receiver = try value(of: "--to")
        let cursorFile = try value(of: "--cursor-file")
        try callReceiver(receiver, secretFile: try value(of: "--secret-file"))
        // Check that the program's own URLs and key work. Its cursor can't show that, because in a
        // quiet cluster a program that reaches no node also has the latest cursor.
        let urls = zip(arguments, arguments.dropFirst()).filter { $0.0 == "--url" }.map(\.1)
        let daemon = try ClusterClient(keyFile: try value(of: "--key-file"))
        guard
            urls.contains(where: {
                (try? get("\($0)/changes?limit=1", as: daemon))?.status == 200
            })
        else {
            throw CommandError(
                "no node gives their program the changes. Correct --url and the key in "
                    + "\(settingsFile)."
            )
        }
        let isStandby = arguments.contains("--standby")
        let warning = try checkCopies(of: .webhooks)
        // The program works if its cursor is the latest, as in a quiet cluster, or has moved since
        // the first look, as during a sale.
        var first: String?
        return try retrying(for: isStandby ? Self.takeoverTime : Self.retryTime) {
            guard isLocked(cursorFile + ".lock") else {
                throw CommandError(
                    "their program isn't running. Start the service \(Self.service). "
                        + Self.seeLog(of: Self.service))
            }
            let current = isStandby ? try cursorOfSender(as: daemon) : cursor(in: cursorFile)
            first = first ?? current
            guard let current, current != first || isLatest(current) else {
                throw CommandError(
                    "their program doesn't deliver the changes. \(Self.seeLog(of: Self.service))")
            }
            return "their program follows the changes, and your receiver verifies their signature"
                + warning
        }
    }

    /// Returns the cursor of the standby that is sending. The standbys report to the nodes, which
    /// show the reports only to the standbys' key.
    /// - Returns: an empty cursor before the first delivery, and nil if no standby is sending.
    private func cursorOfSender(as daemon: ClusterClient) throws -> String? {
        let reports = nodeURLs.lazy.compactMap { try? get("\($0)/health", as: daemon).document }
            .map { $0.list("webhook_senders") }.first { !$0.isEmpty }
        let running = (reports ?? []).filter {
            ["sending", "waiting", "stalled"].contains($0["state"]?.text)
                && $0["age_ms"]?.integer ?? .max <= Self.reportAgeMax.rawValue
        }
        guard running.count >= min(memberURLs.count, 2) else {
            throw CommandError(
                "no other machine would take their program over. Run `holdfast-install "
                    + "\(directory)`, or start the service \(Self.service) on each machine.")
        }
        return running.first { $0["state"]?.text == "sending" }.map { sender in
            sender["cursor"]?.text.flatMap { $0.hasPrefix("msg_") ? nil : $0 } ?? ""
        }
    }

    private func callReceiver(_ receiver: String, secretFile: String) throws {
        let secrets = tokens(in: secretFile, separatedBy: \.isWhitespace).compactMap {
            Base64.decode($0.utf8.dropFirst("whsec_".count))
        }
        guard !secrets.isEmpty else {
            throw CommandError(
                "\(secretFile) has no secret. Copy \(directory)/hook-secret there.")
        }
        let status = try post(to: receiver, signedWith: secrets)
        guard (200..<300).contains(status) else {
            throw CommandError(
                "your receiver answers \(status). It needs the secret in \(secretFile), and has to "
                    + "answer types that it doesn't know with 2xx.")
        }
        guard try post(to: receiver, signedWith: [SecureRandom.bytes(count: 32)]) >= 300 else {
            throw CommandError(
                "\(receiver) accepts a wrong signature. Check that this is your receiver's "
                    + "address, and that it verifies each message.")
        }
    }

    /// - Returns: the answer's status.
    private func post(to receiver: String, signedWith secrets: [[UInt8]]) throws -> Int {
        let id = "check_" + NewCluster.random(16)
        let now = SystemClock.wallNow()
        let type = "webhooks.checked"
        let seconds = now.rawValue / 1_000
        let body = """
            {"type":"\(type)","timestamp":"\(now.text)",\
            "data":{"cursor":"","at":"\(now.text)","type":"\(type)"}}
            """
        let signatures = secrets.map {
            let content = Array("\(id).\(seconds).\(body)".utf8)
            return "v1,\(Base64.encode(HMACSHA256.authenticate(content, key: $0)))"
        }
        let call = ClusterClient.Call(
            method: .post, url: receiver, body: Array(body.utf8),
            headers: [
                ("Content-Type", "application/json"), ("webhook-id", id),
                ("webhook-timestamp", "\(seconds)"),
                ("webhook-signature", signatures.joined(separator: " ")),
            ], bodyBytesMax: 64 << 20)
        do {
            return try keylessClient.send(call, with: .none).status
        } catch {
            throw CommandError("\(error). Start your receiver, or correct --to in the settings.")
        }
    }

    /// The program holds this lock while it runs.
    private func isLocked(_ path: String) -> Bool {
        // Trying the lock would create the file for root, and the service couldn't open it.
        guard FileSystem.exists(path) else { return false }
        do throws(DirectoryLockError) {
            _ = try DirectoryLock(file: path)
            return false
        } catch {
            if case .held = error { return true } else { return false }
        }
    }

    /// Nil until the program has read from the cluster, and has delivered its first change.
    private func cursor(in file: String) -> String? {
        let line = tokens(in: file, separatedBy: \.isWhitespace)
        return line.first == "after" ? line.dropFirst().first : nil
    }

    private func isLatest(_ cursor: String) -> Bool {
        nodeURLs.contains { url in
            let answer = try? get("\(url)/changes?limit=1&after=\(cursor)", as: admin)
            return answer?.document?["data"] == .array([])
        }
    }

    /// Splits a file into tokens, and leaves out comment lines. Empty if the file can't be read.
    private func tokens(in file: String, separatedBy isSeparator: (Character) -> Bool) -> [String] {
        String(decoding: (try? readFile(file)) ?? [], as: UTF8.self).split(separator: "\n")
            .filter { !$0.hasPrefix("#") }
            .flatMap { $0.split(whereSeparator: isSeparator).map(String.init) }
    }
}
