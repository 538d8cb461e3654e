// The inputs of an `InstallPlan`: what the operator has asked for, and what the installer has seen.

/// The contents of files, by their paths.
typealias Files = [String: [UInt8]]

/// The command line of `holdfast-install` for a site, and what a plan may know of the world.
struct InstallRequest {
    struct Restore {
        var source: String
        /// The options for `holdfast restore`, such as `--until` and its time.
        var choices: [String] = []
        var replacements: [(old: String, new: String)] = []
        /// The addresses of `--without`. These machines are no members of the new cluster.
        var leftOut: [String] = []
        var asksForNewSecrets = false

        var isOpen: Bool { choices.contains("--open") }

        /// The options as they are typed. An unfinished restore goes on only with the same ones.
        var text: String {
            let machines =
                replacements.map { "--replace \($0.old)=\($0.new)" }
                + leftOut.map { "--without \($0)" }
            let secrets = asksForNewSecrets ? ["--new-secrets"] : []
            return (["--restore", source] + choices + machines + secrets).joined(separator: " ")
        }
    }

    /// The folder's path, as it was typed.
    var folder: String
    var certificate: Certificate?
    var restore: Restore?
    var newNode: Int?
    /// The addresses of `--without`, unless this is a restore. They stay members.
    var leftOut: [String] = []
    var restartsOldVersions = false
    var isDryRun = false
    /// The first two lines of this program's `--version`.
    var version: String
    /// Such as `2027-01-16T13:59:30`, in UTC.
    var time: String
    /// Returns this many random bytes.
    var random: (Int) -> [UInt8]
}

struct Certificate: Equatable {
    var chain: [UInt8]
    var key: [UInt8]
}

struct SiteMember: Hashable {
    var id: Int
    var url: String
    /// Without brackets.
    var host: String
}

/// The systemd units of a site.
enum Service: String, CaseIterable {
    case node = "holdfast"
    case payments = "holdfast-payments"
    case backup = "holdfast-backup"
    case webhooks = "holdfast-webhooks"
    case offsite = "holdfast-offsite"
    case mail = "holdfast-mail"

    /// The folder with its settings.
    var folder: String { self == .offsite ? Service.backup.folder : "/etc/\(rawValue)/" }
    var settings: String { folder + (self == .node ? "node.json" : "settings") }
}

/// What a machine has reported about itself.
struct Machine {
    struct Process {
        /// Whether one of its files has changed since it started.
        var hasOldFiles = false
        /// Whether the package has been replaced since it started.
        var isOldVersion = false
    }

    enum Edge: String {
        /// nginx isn't installed.
        case missing
        /// nginx is stopped, or one of its files has changed since it was set up.
        case outdated
        case current
    }

    /// Each machine keeps a copy of the folder that it got last. So no machine is the only one that
    /// has the folder, and a file that somebody has edited in /etc can be told from an old one.
    static let copyFolder = "/var/lib/holdfast-site"
    static let dataFolder = "/var/lib/holdfast"
    static let nginxSites = "/etc/nginx/sites-available/"
    static let foundingRecord = "/etc/holdfast/node.json.began"
    static let remote = "/etc/holdfast-backup/rclone.conf"
    static let cursor = "/var/lib/holdfast-webhooks/cursor"

    /// The services' files in /etc, nginx's sites, and the cursor of the webhooks.
    var files: Files = [:]
    var copy: Files = [:]
    /// The `journal` of each update that was interrupted.
    var journal: Set<String> = []
    var certificate: Certificate?
    var running: [Service: Process] = [:]
    var edge = Edge.missing
    var version = ""
    /// The highest feature level of the program that its node runs.
    var runningLevel: UInt16?
    /// Whether its node has a data directory.
    var hasData = true
    /// The nodes that it has found ready, by their URLs.
    var readyURLs: Set<String> = []
}

/// A restore that has made the new nodes' data, and so can only go on.
struct UnfinishedRestore {
    var request: String
    /// The new cluster's folder, until it has replaced the old one.
    var draft: Files?
    var formerFolder: Files
    /// The `digests` of the machines' files from before the restore. The draft has their edits.
    var seenDigests: Set<String>
    var hasNewSecrets: Bool
    /// The nodes that haven't got their data yet.
    var unsent: Set<Int>
}

struct SiteView {
    var folder: Files
    var restore: UnfinishedRestore?
    /// The file `installations` in this machine's own copy.
    var ownHistory: [UInt8] = []
    var members: [SiteMember] = []
    /// Only those that take part in this installation, by their nodes' ids.
    var machines: [Int: Machine] = [:]

    /// The members that take part, each with its machine.
    var included: [(member: SiteMember, machine: Machine)] {
        members.compactMap { member in machines[member.id].map { (member, $0) } }
    }

    /// The folder, with the draft of a restore in place of the files that it replaces.
    var newestFolder: Files {
        guard let restore, let draft = restore.draft else { return folder }
        return folder.filter { restore.formerFolder[$0.key] == nil }.merging(draft) { $1 }
    }

    var majority: Int { members.count / 2 + 1 }

    func isReady(_ member: SiteMember) -> Bool {
        machines.values.contains { $0.readyURLs.contains(member.url) }
    }
}

extension [UInt8] {
    var asText: String { String(decoding: self, as: UTF8.self) }
}
