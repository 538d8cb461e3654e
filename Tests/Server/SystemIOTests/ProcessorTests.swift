import SystemIO
import Testing

@Test(arguments: [
    ("0::/a/b", ["a/cpu.max": "350000 100000\n", "a/b/cpu.max": "max 100000\n"], 3),
    ("0::/", ["cpu.max": "max 100000\n"], Int.max),
    ("0::/", ["cpu.max": "100 0\n"], Int.max),
    ("3:cpu,cpuacct:/x", ["cpu/cpu.cfs_quota_us": "400\n", "cpu/cpu.cfs_period_us": "100\n"], 4),
    ("3:cpu:/", ["cpu/cpu.cfs_quota_us": "-1\n", "cpu/cpu.cfs_period_us": "100\n"], Int.max),
]) func aCgroupsQuotaLimitsTheProcessors(group: String, files: [String: String], limit: Int) {
    let groups = ControlGroups { path in
        path == "/proc/self/cgroup" ? group : files[path.replacing("/sys/fs/cgroup/", with: "")]
    }
    #expect(groups.processorsMax == limit)
}
