import CommandSupport
import Daemons

/// The part of a plan that tells the operator which settings change.
extension InstallPlan {
    /// Compares with each machine's last installation, so that its own edits show too.
    mutating func compareSettings(_ changes: [Change]) {
        var formerDays: [Int] = []
        for change in changes {
            let installed = SiteFiles(name: "", files: change.machine.copy)
                .machineFiles(of: change.member.id)
            for (path, new) in change.files.sorted(by: { $0.key < $1.key }) {
                guard let old = installed[path] ?? change.machine.files[path], old != new else {
                    continue
                }
                changedSettings += SettingList(new, at: path)
                    .changes(since: SettingList(old, at: path))
                    .map { "\(change.member.host): in \(path), \($0)" }
            }
            formerDays += [installed, change.machine.files].compactMap {
                Self.keepDays(in: $0[Service.backup.settings])
            }
        }
        guard let old = formerDays.max(),
            let new = Self.keepDays(in: folder[SiteFiles.backupSettings]), new < old
        else { return }
        doubts.append(
            "this shortens how long backups are kept, from \(old) to \(new) days. Older backups "
                + "are deleted on every machine, and off site. To keep them, put "
                + "--keep-days \(old) back where it was changed.")
    }

    /// Nil if the backup wouldn't start with these settings.
    private static func keepDays(in settings: [UInt8]?) -> Int? {
        var defaults = ClusterDefaults { _ in nil }
        return settings.flatMap {
            try? BackupCommand.keepDays(
                in: BackupCommand.command.parse(ServiceSettings($0).arguments, &defaults))
        }
    }
}
