import Primitives
import SystemIO
import Testing

@Suite struct MemoryTests {
    @Test(arguments: [
        ["/proc/self/cgroup": "0::/\n", "/sys/fs/cgroup/memory.max": "500\n"],
        [
            "/proc/self/cgroup": "0::/a/b\n", "/sys/fs/cgroup/a/b/memory.max": "max\n",
            "/sys/fs/cgroup/a/memory.high": "500\n", "/sys/fs/cgroup/a/memory.max": "600\n",
        ],
        [
            "/proc/self/cgroup": "5:cpu:/x\n4:memory:/docker/1\n0::/\n",
            "/sys/fs/cgroup/memory/memory.limit_in_bytes": "500\n",
        ],
    ]) func theLowestLimitOfACgroupAndItsParentsCounts(files: [String: String]) {
        #expect(ControlGroups { files[$0] }.memoryBytesMax == 500)
    }

    @Test func aProcessWithoutACgroupHasNoSuchLimit() {
        #expect(ControlGroups { _ in nil }.memoryBytesMax == .max)
    }

    @Test func aGrantEndsWithItsOwner() {
        let budget = MemoryBudget()
        budget.update(spareBytes: 100)
        let first = budget.reserve(60)
        withExtendedLifetime(first) { #expect(first != nil && budget.reserve(41) == nil) }
        _ = consume first
        #expect(budget.reserve(100) != nil)
    }
}
