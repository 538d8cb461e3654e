package import API
import HTTPConnections
import NodeCore
package import NodeDirectory
import Primitives
import Raft
import SeatStore
package import SystemIO
package import Telemetry

/// Runs a node as a process: recovers its data, starts its threads, handles signals, and decides
/// how the process exits.
package final class NodeProcess {
    package let logger: Logger
    private let lock: DirectoryLock
    private let mailboxes: NodeMailboxes
    private let threads: [Thread]
    private let node: Node
    private let addresses: (http: String, raft: String)
    private let configuration: NodeConfiguration
    private let signals: SignalReader

    /// The loop of the node's thread.
    package var loop: EventLoop { node.loop }

    /// Opens the directory, the shards, the log and the ports, in that order, then starts the
    /// threads. Call it on the main thread, before any other thread starts.
    package init(_ configuration: NodeConfiguration, devClock: DevClock? = nil) throws(StartError) {
        logger = Logger(
            level: configuration.logLevel, node: configuration.nodeID,
            now: { SystemClock.wallNow() }, sink: LogOutput().writeLine)
        let program = ProgramVersion.running
        Self.warn(of: configuration, logger)
        var configuration = configuration
        configuration.api.program = program
        configuration.server.connectionsMax = Self.connectionsMax(configuration, logger)
        configuration.fitBuffers(into: configuration.memoryLimit)
        self.configuration = configuration
        let directory = DataDirectory(of: configuration)
        // The identity comes first, because "contains no node data" is clearer than a lock error.
        let identity = try directory.identity()
        lock = try directory.lock()
        // During recovery, a signal ends the process at once, because there are no requests to
        // finish yet.
        let recovered = try directory.recover(identity, logger)
        StopSignal.block()
        do throws(SystemError) {
            signals = try SignalReader()
            mailboxes = try NodeMailboxes(
                requestsMax: configuration.core.queueDepthMax,
                loopCount: configuration.httpLoops,
                health: SharedHealth(watching: configuration.api.watched))
        } catch {
            throw .system(error)
        }
        let metrics = NodeMetrics(
            shards: recovered.identity.store.shards.map(\.name), program: program)
        let product = try NodeAssembly(configuration, mailboxes, logger, metrics)
            .node(from: recovered, devClock: devClock)
        node = product.node
        node.watchForTraps(in: DirectoryLayout(directory.path), tail: recovered.restored.tail)
        addresses = (Self.list(product.http), Self.list(product.raft))
        do throws(SystemError) {
            var threads = [
                try LogThread.start(
                    recovered.log,
                    space: LogSpace(
                        path: directory.path, bytesMax: configuration.logBytesMax,
                        freeBytesMin: configuration.diskFreeBytesMin,
                        retention: configuration.core.logRetention),
                    inbox: mailboxes.log, outbox: mailboxes.node, metrics: metrics.storage),
                try StorageThread.start(
                    recovered.store, in: directory, mailboxes, metrics: metrics.storage),
                try SnapshotThread.start(
                    directory, recovered.identity, inbox: mailboxes.snapshots,
                    outbox: mailboxes.node, memory: mailboxes.memory),
                try ColdOrderThread.start(
                    in: DirectoryLayout(directory.path).shardDirectory,
                    shardCount: recovered.identity.shardCount, mailboxes),
            ]
            for (offset, loop) in product.loops.enumerated() {
                threads.append(try HTTPLoop.start(offset + 1, loop))
            }
            self.threads = threads
        } catch {
            throw .system(error)
        }
    }

    /// The configured number of connections, or fewer if the limit on open files requires it.
    private static func connectionsMax(_ configuration: NodeConfiguration, _ logger: Logger) -> Int
    {
        let wanted = configuration.server.connectionsMax
        guard let limit = try? ProcessUsage.raiseDescriptorLimit() else { return wanted }
        let capacity = DescriptorBudget(configuration, limit: limit).clientsMax
        if capacity < wanted {
            logger.warn(
                "the open file limit allows fewer connections than http_connections_max",
                ["open_files_max": "\(limit)", "http_connections_max": "\(capacity)"])
        }
        return capacity
    }

    private static func list(_ addresses: [SocketAddress]) -> String {
        addresses.map(\.description).joined(separator: ", ")
    }

    private static func warn(of configuration: NodeConfiguration, _ logger: Logger) {
        for warning in configuration.warnings {
            logger.warn("configuration", ["reason": "\(warning)"])
        }
        let refused = KernelHints.refused()
        if !refused.isEmpty, !configuration.api.isDev {
            logger.warn(
                "the system rejected performance settings, so this node is slower",
                ["reason": "\(refused.joined(separator: "; "))"])
        }
        for file in StartCheck.exposedSecrets(of: configuration) {
            logger.warn("a secret file is world-readable", ["file": "\(file)"])
        }
    }

    /// The process's next step after the node has ended.
    package enum Ending: Hashable, Sendable {
        case exit(Int32)
        /// A snapshot has arrived, so the program restarts from it.
        case restartProcess
    }

    /// Runs until a signal, a failure or a snapshot ends the node.
    package func run() -> Ending {
        logger.enter(node.core.raft.term)
        let program = ProgramVersion.running
        logger.info(
            "started",
            [
                "cluster_id": "\(configuration.clusterID.hex)", "http": "\(addresses.http)",
                "raft": "\(addresses.raft)",
                "applied_index": .integer(Int64(node.core.appliedIndex.rawValue)),
                "version": .string(program.version), "commit": .string(program.commit),
                "peer_protocol": .string(program.peerProtocol),
                "commands": .integer(Int64(program.commands)),
                "files": .integer(Int64(program.files)),
            ])
        announceBootstrap()
        do {
            try watchSignals()
        } catch {
            logger.error("signals can't be read", ["reason": "\(error)"])
            return .exit(1)
        }
        let ending = node.run()
        // The rest is quick, but if a disk hangs, one more signal should end the process.
        // `holdfast dev` keeps signals blocked, because it has yet to remove its files.
        if node.devClock == nil { StopSignal.unblock() }
        mailboxes.close()
        for thread in threads { thread.join() }
        switch ending {
        case .stopped:
            logger.info("stopped")
            return .exit(0)
        case .restart:
            return .restartProcess
        // In the next two cases, this node's log differs from the cluster's. A marker file keeps
        // the node from starting again, so that an operator can look for sales that only it has.
        case .disowned:
            let reason = DataDirectory(of: configuration).disown()
            logger.error("ended", ["reason": "\(reason)"])
            return .exit(1)
        case .onlyCopy(let index):
            let reason = DataDirectory(of: configuration).disown(keepingEntriesFrom: index)
            logger.error("ended", ["reason": "\(reason)"])
            return .exit(1)
        case .replaceShards:
            do {
                try DataDirectory(of: configuration).requestShardReplacement()
            } catch {
                logger.error("the repair can't begin", ["reason": "\(error)"])
            }
            return .restartProcess
        // The node's files have the wrong contents, so the next startup treats them as damaged.
        case .distrusted:
            do {
                try DataDirectory(of: configuration).distrust()
                logger.error("stopped; the next start gets all data from the other members")
            } catch {
                logger.error("ended by a failure", ["reason": "\(error)"])
            }
            return .exit(1)
        case .failed, .oversold:
            logger.error("ended by a failure")
            return .exit(1)
        }
    }

    /// Logs what a node that can't do anything yet is waiting for.
    private func announceBootstrap() {
        let membership = node.core.raft.membership
        guard !membership.isBootstrapped else { return }
        if membership.members.isEmpty {
            let file = configuration.file
            logger.warn(
                "this node has no data and is waiting to join its cluster",
                [
                    "data_dir": "\(configuration.dataDirectory)",
                    "if_it_had_data":
                        "stop it, mount its disk and start it; if it was removed meanwhile, add it",
                    "if_it_is_new": "add it: `holdfast cluster add \(configuration.httpURL)`",
                    "if_all_are_new":
                        "`holdfast init --new-cluster --config \(file)` once on each node",
                ])
        } else if membership.members.count > 1 {
            let members = membership.members.map { "\($0.id)" }.joined(separator: ", ")
            logger.info(
                "will create the cluster once all members are running", ["members": "\(members)"])
        }
    }

    /// Handles the stop signals. SIGTERM, a supervisor's signal, first waits for load balancers to
    /// notice, and a second signal ends that wait. SIGINT, a person's signal, doesn't wait. A
    /// SIGINT while the node finishes its requests ends the process at once.
    private func watchSignals() throws(SystemError) {
        _ = try node.loop.register(signals.descriptor, for: .read) { [unowned self] _ in
            while let signal = try? signals.next() {
                // `holdfast dev` ends at once, because it has no load balancer, and a test
                // shouldn't have to wait for open connections.
                guard node.devClock == nil else { return node.end(.stopped) }
                switch signal {
                case .hangUp: break
                case .terminate: node.stop(after: configuration.shutdownDelay)
                case .interrupt: interrupt()
                }
            }
        }
    }

    private func interrupt() {
        guard node.isRunning else { exitAtOnce(Self.interrupted) }
        node.stop(after: .zero)
    }

    /// The exit status that shells report for a process that SIGINT ended.
    private static let interrupted: Int32 = 130
}

/// Divides the process's limit on open file descriptors. The node's own files come first, and then
/// its clients. Calls to the payment program get the rest, and whatever the clients aren't using.
struct DescriptorBudget {
    let clientsMax: Int
    /// For clients and payments together.
    let sharedMax: Int

    /// Clients and payments each get this many, however low the limit is.
    private static let shareMin = 16

    init(_ configuration: NodeConfiguration, limit: Int) {
        let loops = configuration.httpLoops
        // Subtract 64 for peers and the log, and 10 for each shard's files and their copies.
        let sockets = limit - 64 - 10 * (configuration.shardCount + 1)
        // Clients leave this many to payments and the HTTP threads. This must not grow, or a node
        // whose operator has set the limit just high enough would accept fewer clients after an
        // upgrade.
        let reserve = 256 + 3 * loops
        clientsMax = min(configuration.server.connectionsMax, max(Self.shareMin, sockets - reserve))
        // Each HTTP thread needs six descriptors: three epoll sets, a wakeup, and listeners for
        // IPv4 and IPv6. Refunds have their own connections, outside the shared ones.
        sharedMax = max(clientsMax + Self.shareMin, sockets - 6 * loops - RefundShare.callsMax)
    }

    func makeAllowance() -> ConnectionAllowance {
        ConnectionAllowance(connectionsMax: clientsMax, descriptorsMax: sharedMax)
    }
}

extension ProgramVersion {
    /// The version of the running program.
    package static var running: ProgramVersion {
        ProgramVersion(
            version: ProgramBuild.version, commit: ProgramBuild.commit,
            peerProtocol: FormatVersions.peerProtocol, commands: FormatVersions.commands,
            files: FormatVersions.files)
    }

    /// The labels of the metric that identifies the running program.
    var labels: [MetricLabelPair] {
        [
            MetricLabelPair("version", version), MetricLabelPair("commit", commit),
            MetricLabelPair("peer_protocol", peerProtocol),
            MetricLabelPair("commands", "\(commands)"), MetricLabelPair("files", "\(files)"),
        ]
    }
}

extension ProcessMetrics {
    /// Refreshes the metrics from the system before they are shown. Unavailable ones keep their
    /// value.
    func measure() {
        processorTime.setTotal(ProcessUsage.processCPUNanoseconds())
        if let stat = ProcessStat(of: "self") {
            residentBytes.set(Int64(stat.residentBytes))
            virtualBytes.set(Int64(stat.virtualBytes))
            // Set only once, because a clock correction must not look like a restart.
            if startedAt.value == 0 { startedAt.set(ProcessUsage.startedAt(stat).rawValue) }
        }
        if let open = ProcessUsage.openDescriptors() { openDescriptors.set(Int64(open)) }
        if let limit = try? ProcessUsage.descriptorsMax() { descriptorsMax.set(Int64(limit)) }
    }
}
