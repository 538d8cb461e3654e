import Foundation
import HTTPProtocol
import Primitives
import SystemIO
import Testing

extension ClusterTests {
    @Suite(.enabled(if: FaultyDisk.compiler != nil, "there is no C compiler"))
    struct LogClockTests {
        /// For a node whose wall clock is eight hours ahead.
        private func environment(_ folder: TemporaryFolder) throws -> [String] {
            let environment = try FaultyDisk.preloading("clock-shift", in: folder)
            let nanoseconds: Int64 = 8 * 3_600 * 1_000_000_000
            try withUnsafeBytes(of: nanoseconds) { Data($0) }
                .write(to: URL(filePath: folder.file("control")))
            return environment
        }

        private func inTwoHours() -> String {
            var text: [UInt8] = []
            (SystemClock.wallNow() + .seconds(7_200)).appendRFC3339(to: &text)
            return String(decoding: text, as: UTF8.self)
        }

        @Test(arguments: [[], ["--open"]]) func logClockThatIsAheadIsReportedAndFixedByARestore(
            options: [String]
        )
            throws
        {
            try withCluster(.one) { old in
                let later = try Sale(in: old, key: "a", terms: #","on_sale_at":"\#(inTwoHours())""#)
                let open = try Sale(in: old, key: "b", terms: #","off_sale_at":"\#(inTwoHours())""#)
                try old.kill([1])
                try old.start(1, environment: try environment(old.files.folder))
                let hold = try old.persist(later.hold(["S-A-1"], key: "a"))["hold_id"]?.text
                #expect(try old.persist(later.release(try #require(hold))).status == 204)
                try old.kill([1])
                try old.start(1)
                _ = try eventually("the node says so") {
                    try? old.send(.get("/readyz"), to: 1).text.firstRange(of: "log_clock_ahead")
                }
                try old.kill([1])

                let files = try ClusterFiles(.three)
                for node in files.size.nodes {
                    let source = old.files.dataFolder(of: 1)
                    let made = try Program.run(
                        ["restore", source, "--config", files.config(of: node)] + options
                            + ["--repair", files.folder.file("repair-key")])
                    #expect(made.output.contains("s ahead of this machine's"), "\(made.errors)")
                }
                let new = try TestCluster(files, .byOrder)
                try new.startAll()
                try new.endRepairLock()
                for sale in options.isEmpty ? [later, open] : [] {
                    var resume = Call.post("/events/\(sale.event)", #"{"status":"on_sale"}"#)
                        .asAdmin
                    resume.method = .patch
                    #expect(try new.persist(resume).status == 200)
                }
                let early = Sale(later, in: new).hold(["S-A-2"], key: "b")
                #expect(try new.persist(early).code == "not_on_sale")
                #expect(
                    try new.persist(Sale(open, in: new).hold(["S-A-2"], key: "c")).status == 201)
                #expect(try !new.persist(.get("/readyz")).text.contains("log_clock_ahead"))
                #expect(try new.digestsWhenEqual(Array(new.nodes)).count == 1)
            }
        }
    }
}
