package import Primitives

// What `GET /health` needs to know about the sale: who is selling, and which payments and refunds
// still wait for the payment provider or for a person.
extension Inventory {
    /// The organizations that have live events, sorted. Nil stands for keys without one.
    package var sellingOrganizations: [String?] {
        var owners: Set<String> = []
        for shard in eventShards.indices {
            for event in eventShards[shard].events.presentIndices
            where !eventShards[shard].events[event].isArchived {
                owners.insert(eventShards[shard].owner(ofEvent: event) ?? "")
            }
        }
        return Set(owners.map { Owner($0).organization }).sorted { $0 ?? "" < $1 ?? "" }
    }

    /// How many open payments and due refunds wait for a provider.
    package var workOfProvider: (payments: Int, refunds: Int) {
        var work = (payments: 0, refunds: 0)
        for shard in eventShards.indices {
            work.payments += eventShards[shard].openPayments.numbers.count {
                // These two names aren't providers. They mean that a seller or the shop takes the
                // money.
                let provider = eventShards[shard].payments[$0].row.provider
                return provider != PaymentRow.external && provider != PaymentRow.own
            }
            work.refunds += eventShards[shard].dueRefunds.numbers.count {
                let refund = eventShards[shard].refunds[$0].row
                return refund.failedAt == nil && !eventShards[shard].needsPassingOn(refund)
                    && eventShards[shard].payments[refund.paymentIndex].row.provider
                        != PaymentRow.external
            }
        }
        return work
    }

    /// The due refunds that need a person.
    /// - `sellersCount` counts those for money that a seller took.
    /// - `bounced` are those that the provider or a bank has sent back.
    /// - `unexplained` are those that the provider has refused because of a dispute that it hasn't
    ///   reported.
    package var refundsByHand: (sellersCount: Int, bounced: [RefundID], unexplained: [RefundID]) {
        var found = (sellersCount: 0, bounced: [RefundID](), unexplained: [RefundID]())
        for shard in eventShards.indices {
            for index in eventShards[shard].dueRefunds.numbers {
                let refund = eventShards[shard].refunds[index].row
                let payment = eventShards[shard].payments[refund.paymentIndex].row
                if payment.provider == PaymentRow.external {
                    found.sellersCount += 1
                } else if refund.wait == .dispute, payment.disputes.isEmpty {
                    found.unexplained.append(refund.id)
                } else if refund.failedAt != nil || !payment.disputes.isEmpty,
                    [.payout, .review].contains(openRefund(refund.id)?.wait)
                {
                    found.bounced.append(refund.id)
                }
            }
        }
        return found
    }

    /// How many refunds have waited for their payout for a day. Cash is left out, because it waits
    /// for its buyer to come, and so is a refund that waits for a dispute.
    package func overduePayoutCount(at now: WallTime) -> Int {
        shards.dropLast().reduce(0) { count, id in
            let overdue = read(id) { shard in
                shard.dueRefunds.numbers.count { index in
                    let refund = shard.refunds[index].row
                    let payment = shard.payments[refund.paymentIndex].row
                    return max(now, shard.clock) - refund.createdAt >= .seconds(86_400)
                        && payment.provider == PaymentRow.external && !payment.isCash
                        && !payment.isDisputed
                }
            }
            return count + (overdue ?? 0)
        }
    }
}
