import Inventory
import Primitives

extension CommandSamples {
    static var signed: [[Sample]] {
        var hold = Release.hold
        hold.isBySeller = true
        let owner = Owner(name: "till", organization: "globe").text
        return [
            [
                Sample(
                    name: "15d7e71 signed",
                    command: .attributed(
                        by: "root", shard, .giveOrder(GiveOrder(order: id(3), user: "u")))),
                Sample(
                    name: "15d7e71 signed, a seller's hold",
                    command: .attributed(by: owner, shard, .hold(hold))),
            ]
        ]
    }
}
