import CommandSupport
import Glibc

@testable import Sites

/// A site's machines in memory, which do to themselves what `install-machine` does. They note each
/// step that breaks a promise of the installer.
final class SimulatedMachines {
    /// Each takes one of the installer's safeguards away, to prove that the checks notice.
    enum Bug: CaseIterable {
        case noLocks, noWaiting, noMachineChecks, noJournal, historyNotCompared, editsUnseen
        case lateEditOverwritten, programsBeforeNodes, certificateNotRecognised
        case noStopBeforeRestore, dataSentAgain, pauseWithoutConsent, retentionUnseen

        /// A part of the violation by which the bug must show.
        var symptom: String {
            switch self {
            case .noWaiting, .pauseWithoutConsent: "a majority is stopped"
            case .noMachineChecks: "settings with which its node can't start"
            case .noJournal: "can't be merged"
            case .noLocks: "a running node loses its data"
            case .historyNotCompared: "an installed change is undone"
            case .editsUnseen, .lateEditOverwritten: "is lost in silence"
            case .programsBeforeNodes: "a key that a node doesn't know"
            case .certificateNotRecognised: "has an outdated edge"
            case .noStopBeforeRestore: "while the cluster sells"
            case .retentionUnseen: "backups are deleted without a question"
            case .dataSentAgain: "a node forgets its votes"
            }
        }
    }

    struct Computer {
        var disk = Machine(edge: .outdated)
        /// The files with which each running service has started.
        var loaded: [Service: Files] = [:]
        var enabled: Set<Service> = []
        var oldVersions: Set<Service> = []
        var isUp = true
        var isFull = false
        /// The number of the run that holds the lock.
        var lock: Int?
        var isCatchingUp = false
        /// The id of the cluster that its node's data belongs to, and whether the node has used it.
        var data: String?
        var hasVoted = false
        var isFounder = false

        var configuration: String? { loaded[.node]?[Service.node.settings]?.asText }

        func files(of service: Service) -> Files {
            disk.files.filter {
                $0.key.hasPrefix(service.folder) && $0.key != Machine.foundingRecord
            }
        }
    }

    /// Comments in a node.json. With the first, a machine's own `holdfast check` fails. With the
    /// second, the node starts, but never becomes ready.
    static let refusedSetting = "// refused"
    static let uselessSetting = "// useless"
    static let misspeltSetting = "\"histroy_days\": 1,"

    let bug: Bug?
    let memberCount: Int
    var computers: [String: Computer] = [:]
    var violations: [String] = []

    init(count: Int, bug: Bug?) {
        self.bug = bug
        memberCount = count
        for number in 1...count { computers["10.0.0.\(number)"] = Computer() }
    }

    subscript(host: String) -> Computer {
        get { computers[host] ?? Computer(isUp: false) }
        set { computers[host] = newValue }
    }

    var hosts: [String] { computers.keys.sorted() }

    func require(_ condition: Bool, _ violation: @autoclosure () -> String) {
        if !condition { violations.append(violation()) }
    }

    // MARK: nodes

    static func clusterID(in configuration: [UInt8]?) -> String? {
        configuration.map { Array($0.dropFirst("{\n\"cluster_id\": \"".count).prefix(32)).asText }
    }

    private func serves(_ computer: Computer) -> Bool {
        computer.isUp && !computer.isCatchingUp && computer.data != nil
            && computer.configuration?.has(Self.uselessSetting) == false
    }

    func isReady(_ host: String) -> Bool {
        serves(self[host])
            && 2 * computers.values.count { serves($0) && $0.data == self[host].data } > memberCount
    }

    var isSelling: Bool { hosts.contains(where: isReady) }

    func start(_ service: Service, on host: String) throws(CommandError) {
        var computer = self[host]
        defer { self[host] = computer }
        computer.enabled.insert(service)
        computer.oldVersions.remove(service)
        computer.loaded[service] = nil
        if service == .node {
            let cluster = Self.clusterID(in: computer.disk.files[Service.node.settings])
            guard cluster == computer.data ?? cluster else { throw CommandError("other data") }
            computer.isCatchingUp = true
            computer.hasVoted = true
        }
        computer.loaded[service] = computer.files(of: service)
    }

    func found(on host: String) {
        let record = self[host].disk.files[Machine.foundingRecord]
        require(record == nil, "the cluster is founded again on \(host)")
        self[host].isFounder = true
        guard computers.values.allSatisfy(\.isFounder) else { return }
        for host in hosts {
            self[host].data = Self.clusterID(in: self[host].disk.files[Service.node.settings])
            self[host].disk.files[Machine.foundingRecord] = Array("has begun".utf8)
        }
    }

    // MARK: power

    func cutPower(of host: String) {
        self[host].isUp = false
        self[host].lock = nil
        self[host].loaded = [:]
    }

    func switchOn(_ host: String) {
        guard !self[host].isUp else { return }
        self[host].isUp = true
        for service in Service.allCases where self[host].enabled.contains(service) {
            try? start(service, on: host)
        }
    }

    // MARK: what a machine reports

    func report(of host: String, version: String) -> Machine {
        let computer = self[host]
        var machine = computer.disk
        machine.version = version
        machine.hasData = computer.data != nil
        for (service, files) in computer.loaded {
            machine.running[service] = Machine.Process(
                hasOldFiles: files != computer.files(of: service),
                isOldVersion: computer.oldVersions.contains(service))
        }
        return machine
    }
}

extension String {
    /// Much faster than `contains` without optimisation.
    func has(_ part: String) -> Bool { withCString { strstr($0, part) != nil } }
}
