import Foundation
import Glibc
import HTTPProtocol
import SystemIO
import Testing

// Machines that restrict what a process may do.

extension ClusterTests {
    @Suite struct MachineTests {
        /// A seccomp filter (seccomp(2)). The first argument lists system calls, which fail with
        /// EPERM in the program that the other arguments name.
        private static let refuse = """
            import ctypes, os, struct, sys
            calls = [int(call) for call in sys.argv[1].split(",")]
            code = [(0x20, 0, 0, 0)] + [
                (0x15, len(calls) - place, 0, call) for place, call in enumerate(calls)
            ] + [(0x06, 0, 0, 0x7FFF0000), (0x06, 0, 0, 0x00050001)]
            lines = b"".join(struct.pack("HBBI", *line) for line in code)
            text = ctypes.create_string_buffer(lines)
            filter = struct.pack("HxxxxxxQ", len(code), ctypes.addressof(text))
            prctl = ctypes.CDLL(None).prctl
            if prctl(38, 1, 0, 0, 0) or prctl(22, 2, filter, 0, 0): sys.exit("no filter")
            os.execv(sys.argv[2], sys.argv[2:])
            """

        /// `setpriority`, `setrlimit` and `setsockopt`.
        #if arch(x86_64)
            private static let hints = "141,160,54"
        #else
            private static let hints = "140,164,208"
        #endif

        @Test(
            .enabled(if: Program.python3 != nil, "python3 is not installed"),
            arguments: HTTPThreads.allCases)
        func nodeRunsWhenKernelTuningCallsAreRefused(_ threads: HTTPThreads) throws {
            let cluster = try TestCluster(.one, .byOrder, settings: threads.settings())
            let files = cluster.files
            let node = try ChildProcess(
                #require(Program.python3),
                [
                    "-c", Self.refuse, Self.hints, Program.holdfast, "serve", "--config",
                    files.config(of: 1),
                ], output: files.log(of: 1), errors: files.log(of: 1))
            _ = try eventually("it is ready") {
                guard node.isRunning else { throw ClusterFailure("it ended: \(node.ending!)") }
                return try? cluster.client.send(.get("/readyz"), to: files.httpPort(of: 1))
                    .status == 200 ? true : nil
            }
            let line = try cluster.log(of: 1)
                .first { $0["message"]?.text?.contains("performance settings") == true }
            let reason = line?["reason"]?.text ?? ""
            #expect(reason.contains("setpriority") && reason.contains("TCP_NODELAY"), "\(reason)")
            node.signal(SIGINT)
            #expect(try node.wait() == .exited(0))
        }

        /// Whether this user may create namespaces, which containers often forbid.
        private static let hasNamespaces =
            Program.unshare.flatMap {
                try? Program.run(["--pid", "--fork", "--mount-proc", "true"], of: $0).exitCode
            } == 0

        /// The kernel drops signals to a container's first process unless it has a handler.
        @Test(
            .enabled(if: hasNamespaces, "unshare makes no namespaces here"),
            arguments: [SIGTERM, SIGINT])
        func signalEndsAStartingNodeThatIsProcess1(_ signal: Int32) throws {
            let folder = try TemporaryFolder()
            // The node blocks on this FIFO, and has re-executed itself by then.
            let config = folder.file("config")
            #expect(mkfifo(config, 0o600) == 0)
            let container = try ChildProcess(
                #require(Program.unshare),
                [
                    "--pid", "--fork", "--kill-child", "--mount-proc", Program.holdfast, "serve",
                    "--config", config,
                ], output: folder.file("log"), errors: folder.file("log"))
            let writer = try eventually("it reads its configuration") {
                let number = open(config, O_WRONLY | O_NONBLOCK | O_CLOEXEC)
                return number < 0 ? nil : Descriptor(owning: number).release()
            }
            defer { close(writer) }
            let children = "/proc/\(container.pid)/task/\(container.pid)/children"
            let first = try String(contentsOfFile: children, encoding: .utf8)
                .split(separator: " ").first.flatMap { pid_t($0) }
            #expect(kill(try #require(first), signal) == 0)
            #expect(try container.wait() == .exited(128 + signal))
        }
    }
}
