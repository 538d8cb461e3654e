import NodeDirectory
import Testing

@testable import NodeRuntime

struct DescriptorBudgetTests {
    @Test(arguments: [(1_024, 614), (20_000, 19_500), (65_536, 19_500)])
    func paymentCallsTakeNoDescriptorsFromClientsOrFiles(limit: Int, clients: Int) throws {
        let configuration = try sampleConfiguration(["http_loops": "0", "shards": "8"])
        let budget = DescriptorBudget(configuration, limit: limit)
        #expect(budget.clientsMax == clients)
        #expect((clients + 240...limit - 154).contains(budget.sharedMax))
    }
}
