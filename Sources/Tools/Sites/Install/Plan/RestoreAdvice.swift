import CommandSupport
import HTTPProtocol

/// What the operator has to do after a site's restore, in lines to print.
struct RestoreAdvice {
    let request: InstallRequest
    let view: SiteView

    private var folder: SiteFiles { SiteFiles(name: request.folder, files: view.folder) }
    private var first: SiteMember { view.members[0] }

    /// The output of `holdfast restore`, without its own paths, and without the steps that the
    /// installer takes or prints itself.
    static func summary(_ result: [String], as heading: String) -> [String] {
        let steps = [
            "Make sure that the old", "To settle these", "Shops and tills are locked out",
            "  holdfast order compare", "created ",
        ]
        return result.filter { !steps.contains(where: $0.hasPrefix) }
            .map { $0.replacing(/^restored node [^:]*:/, with: heading) }
    }

    static func notice(ofLeavingOut host: String) -> String {
        "\(host) is no member of the restored cluster, even if it comes back. Wipe it, and add an "
            + "empty machine with `holdfast new-node` and `holdfast cluster add`."
    }

    /// - Parameter issued: the new cluster's keys from `GET /keys`.
    func newSecrets(issued: [JSONValue]) -> [String] {
        let tokens = ((try? folder.tokenSecrets(of: first.id)) ?? [])
            .map { "node-\(first.id)/holdfast/\($0)" }
        let files = (["shop-key", "seller-key", "hook-secret"] + tokens).filter {
            folder[$0] != nil
        }
        var lines = [
            "- Remove the old machines from DNS, if you haven't yet. Then replace these files on "
                + "your shop's server, because the old ones no longer work:"
        ]
        lines += files.map { "    \(folder.name)/\($0)" }
        lines.append("- Your own key is new too: \(folder.name)/admin-key")
        lines += (request.restore?.leftOut ?? []).map { "- " + Self.notice(ofLeavingOut: $0) }
        let renewed = SiteKey.installedNames.map(SiteKey.holder)
        let configured = (try? folder.text(of: first.id).settings.list("api_keys")) ?? []
        let others =
            issued.filter { $0["repair"] != .boolean(true) }
            .map { "    \($0["name"]?.text ?? "") (\($0["key_id"]?.text ?? ""))" }
            + configured.compactMap { $0["name"]?.text }.filter { !renewed.contains($0) }
            .map { "    \($0) (in node.json)" }
        if !others.isEmpty {
            lines += ["- Old machines still accept these keys, so replace them:"] + others
        }
        let payments = folder["node-\(first.id)/holdfast-payments/settings"]?.asText
        if payments?.contains("provider-secret") == true {
            lines.append(
                "- Old machines can still charge cards, so replace the payment provider's API key.")
        }
        return lines
    }

    /// The steps of Restore.md that are left.
    /// - Parameter changes: the files that the restore has saved.
    func repair(changes: [String]) -> [String] {
        guard let restore = request.restore, !restore.isOpen else { return [] }
        let honours = restore.choices.contains("--until") || restore.choices.contains("--before")
        let options = changes.map { " --changes \($0)" }.joined() + " --seller seller"
        func access(_ key: String) -> String {
            "--url \(first.url) --key-file \(folder.name)/\(key)"
        }
        let honour = """
               --honour restores only the lost orders and the payouts, and lists the other \
               changes. Skip the lines that are your mistake, and end with --unlock.
            """
        let notice =
            folder[SiteFiles.webhookSettings] == nil
            ? "Tell it of the restore, because this site sends no webhooks."
            : "It gets the webhook cluster.restored."
        return [
            "Shops and tills get 503 until the repair is finished. Do this in order:",
            "1. Stop your shop and close its open payment pages, so that the export is complete.",
            "2. Export your payment provider's charges and refunds since the backup, as PAYMENTS. "
                + "Include their metadata. Only they show a sale whose webhook never came.",
            "3. Repair. CHANGES is your shop's stored webhooks, or its copy of /changes:",
            "    holdfast order compare --apply\(honours ? " --honour" : "") PAYMENTS --changes "
                + "CHANGES\(options) \(access("repair-key"))",
        ] + (honours ? [honour] : []) + [
            "4. Start your shop. \(notice)",
            "5. Compare a new export with the ledger. If it lacks older charges, add --from:",
            "    holdfast reconcile PAYMENTS \(access("admin-key"))",
        ]
    }
}
