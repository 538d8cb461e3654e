import NodeCore
import NodeDirectory
import Testing

@Test(arguments: [
    ("open_reads", "true"), ("open_monitoring", "false"), ("sends_mail", "true"), ("groups", "2"),
    ("cors_origins", #"["https://shop.example"]"#),
])
func settingThatCallersNoticeChangesOneDigest(key: String, value: String) throws {
    let pairs = zip(try load().core.settingDigests, try load([key: value]).core.settingDigests)
    #expect(pairs.count { $0 != $1 } == 1)
}
