import Glibc
import SystemIO
import Testing

@Suite struct ProcessUsageTests {
    @Test func processorTimeGrowsWithWork() {
        let before = ProcessUsage.threadCPUNanoseconds()
        while ProcessUsage.threadCPUNanoseconds() < before + 1_000_000 {}
        #expect(ProcessUsage.processCPUNanoseconds() >= 1_000_000)
    }

    @Test func theDescriptorLimitIsRaisedToItsMaximum() throws {
        let limit = try ProcessUsage.raiseDescriptorLimit()
        #expect(limit >= 256)
        #expect(try ProcessUsage.raiseDescriptorLimit() == limit)
        #expect(try ProcessUsage.descriptorsMax() == limit)
    }

    /// Other tests have descriptors open too, some of them over a thousand.
    @Test func openDescriptorsAreCounted() throws {
        let opened = (0..<2_000).map { _ in open("/dev/null", O_RDONLY) }
        let count = try #require(ProcessUsage.openDescriptors())
        for descriptor in opened { close(descriptor) }
        #expect(opened.allSatisfy { $0 >= 0 })
        #expect(try count >= 2_000 && count < ProcessUsage.descriptorsMax())
    }

    @Test func fieldsOfAStatFollowTheCommandsLastBracket() throws {
        let text = "77 (a (b) c) S 1 77 77 0 -1 4194304 9 8 7 6 120 30 0 0 20 0 4 0 99 8192 5"
        let stat = try #require(ProcessStat(Array(text.utf8)))
        let ticksPerSecond = UInt64(sysconf(Int32(_SC_CLK_TCK)))
        #expect(stat.processorNanoseconds == 150 * (1_000_000_000 / ticksPerSecond))
        #expect(stat.startNanoseconds == 99 * (1_000_000_000 / ticksPerSecond))
        #expect(stat.virtualBytes == 8_192)
        #expect(stat.residentBytes == 5 * sysconf(Int32(_SC_PAGESIZE)))
        #expect(ProcessStat(Array("77 (a) S 1".utf8)) == nil)
        #expect(ProcessStat([]) == nil)
    }

    @Test func aProcessBeganBeforeNow() throws {
        let stat = try #require(ProcessStat(of: "self"))
        let began = ProcessUsage.startedAt(stat)
        #expect(began <= SystemClock.wallNow())
        // A process can't be older than its machine.
        #expect(stat.startNanoseconds > 0)
        #expect(stat.residentBytes > 0 && stat.residentBytes <= stat.virtualBytes)
        #expect(ProcessStat(of: "0") == nil)
    }
}
