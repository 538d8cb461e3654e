extension Inventory {
    /// A confirming report for each of the walk's next due refunds whose money the buyer already
    /// has through lost disputes. Below feature level 11, such refunds stayed due.
    package func nextChargedBackRefunds(_ walk: inout ShardWalk) -> [ObserveRefund] {
        var reports: [ObserveRefund] = []
        for _ in 0..<Self.refundsScannedMax {
            let next = walk.next(of: shardCount) { eventShards[$0].dueRefunds.next(after: $1) }
            guard let (shardNumber, index) = next else { break }
            if let report = read(shards[shardNumber], { $0.report(ifChargedBack: index) }) {
                reports.append(report)
            }
        }
        return reports
    }

    private static let refundsScannedMax = 256
}

extension EventShard {
    fileprivate func report(ifChargedBack index: RefundIndex) -> ObserveRefund? {
        guard openRefund(index) == nil else { return nil }
        let refund = refunds[index].row
        let lost = payments[refund.paymentIndex].row.disputes.last { $0.status == .lost }
        return ObserveRefund(refund: refund.id, reference: lost?.reference ?? "", status: .paidOut)
    }
}
