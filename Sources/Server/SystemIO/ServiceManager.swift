import Glibc

/// Whether systemd started this process as a unit's command. If so, it wasn't started by hand, and
/// it runs again at each start (systemd.exec(5), SYSTEMD_EXEC_PID, since version 248).
package func isSystemdUnitCommand() -> Bool {
    guard let pid = getenv("SYSTEMD_EXEC_PID") else { return false }
    return String(cString: pid) == "\(getpid())"
}
