import Primitives
import Testing

@testable import NodeRuntime

@Suite struct BackupLagTests {
    @Test func theTimeAdvancesOnlyAsFarAsTheFolderIsComplete() {
        var lag = BackupLag()
        func record(saved: UInt64, applied: UInt64, at time: Int64) -> Int64? {
            lag.record(LogIndex(saved), present: (LogIndex(applied), WallTime(time)))?.rawValue
        }
        #expect(record(saved: 0, applied: 10, at: 1) == 1)
        #expect(record(saved: 9, applied: 20, at: 2) == nil)
        #expect(record(saved: 10, applied: 30, at: 3) == 1)
        #expect(record(saved: 35, applied: 40, at: 4) == 3)
        #expect(record(saved: 40, applied: 40, at: 5) == 5)
    }
}
