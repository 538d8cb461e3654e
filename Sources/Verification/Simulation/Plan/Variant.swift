// The table that says which seeds get which optional part of a simulation.
//
// Most parameters of a run are random draws from its seed. A variant is chosen by the seed's
// remainder instead, so a new variant leaves the runs of all other seeds as they were.
//
// For example, seed 122 is 58 modulo 64, so it has `tills`. It is also 122 modulo 128, so it has
// `variedTills`.

import Inventory
import NodeCore
import Primitives

/// An optional part of a run: further participants, a setting of the nodes, or a further fault.
///
/// `Scenario` adds a seed's variants in the order of these cases. That order decides the random
/// draws, and a later variant may override a setting of an earlier one.
package enum Variant: String, CaseIterable, Sendable {
    case crowds, eventChanges, boxOffice, door, agency, agencyWithEventChanges
    case twoDevices, providerChanges, postponements, tills, variedTills, exchangeChains
    case lostPaymentProgram, providerWindow, restoredCluster
    case wishes, wishesWithBoxOffice, wishesWithCrowds, wishesBeyondQuota, ownCheckout
    case hostedCheckout, lateMoney, namedPayments, dashboard, seatPrices, lowestPrices
    case hallChanges, seasons, statedOrders, awaitedSeats
    case tornLog, limitedDoubt, monotonicJumps, unevenBoots, lateFrames, mixedClocks,
        tearsDuringSale
    case calls, disconnections, contractOnly
    case troubledProvider, immediateConfirmation, bank

    /// The conditions that a seed must all meet to have this variant.
    package var seeds: [Remainders] {
        switch self {
        case .crowds: [Remainders([9, 15], modulo: 16)]
        case .eventChanges: [Remainders([7, 13], modulo: 16)]
        case .boxOffice: [Remainders([5, 11], modulo: 16)]
        case .door: [Remainders([27], modulo: 32)]
        case .agency: [Remainders([14], modulo: 16)]
        case .agencyWithEventChanges: [Remainders([30], modulo: 32)]
        case .twoDevices: [Remainders([22], modulo: 32)]
        case .providerChanges: [Remainders([54, 86, 118], modulo: 128)]
        case .postponements: [Remainders([19], modulo: 32)]
        case .tills: [Remainders([10, 33, 34, 42, 49, 58], modulo: 64)]
        case .variedTills: [Remainders([97, 113, 122], modulo: 128)]
        case .exchangeChains: [Remainders([26], modulo: 128)]
        case .lostPaymentProgram: [Remainders([54], modulo: 128)]
        case .providerWindow: [Remainders([6], modulo: 64)]
        case .restoredCluster: [Remainders([38], modulo: 64)]
        case .wishes: [Remainders([18, 20, 23], modulo: 32)]
        case .wishesWithBoxOffice: [Remainders([50], modulo: 64)]
        case .wishesWithCrowds: [Remainders([82], modulo: 128)]
        case .wishesBeyondQuota: [Remainders([55], modulo: 64)]
        case .ownCheckout: [Remainders([3, 10], modulo: 32)]
        case .hostedCheckout: [Remainders([66, 106], modulo: 128)]
        case .lateMoney:
            [
                Remainders(1_280...2_047, modulo: 2_048),
                Remainders([10, 42, 58, 66, 74, 98, 106], modulo: 128),
            ]
        case .namedPayments:
            [Remainders(1_280...2_047, modulo: 2_048), Remainders([58, 74, 98], modulo: 128)]
        case .dashboard: [Remainders([45], modulo: 64)]
        case .seatPrices:
            [Remainders(1_824...1_951, modulo: 2_048), Remainders(1...3, modulo: 4)]
        case .lowestPrices:
            [Remainders(1_888...1_951, modulo: 2_048), Remainders(1...3, modulo: 4)]
        case .hallChanges:
            [Remainders(2_304...2_559, modulo: 4_096), Remainders(1...3, modulo: 4)]
        case .statedOrders:
            [Remainders(2_560...3_071, modulo: 4_096), Remainders(1...3, modulo: 4)]
        case .awaitedSeats:
            [Remainders(2_560...2_815, modulo: 4_096), Remainders(1...3, modulo: 4)]
        case .seasons:
            [Remainders(2_048...3_071, modulo: 4_096), Remainders([10, 34, 58], modulo: 64)]
        case .tornLog: [Remainders([1], modulo: 16)]
        case .limitedDoubt: [Remainders([1], modulo: 32)]
        case .monotonicJumps: [Remainders([2], modulo: 32)]
        case .unevenBoots: [Remainders([12], modulo: 16)]
        case .lateFrames: [Remainders([16, 43, 57], modulo: 64)]
        case .mixedClocks: [Remainders([8], modulo: 16)]
        case .tearsDuringSale: [Remainders([16, 25], modulo: 32)]
        case .calls: [Remainders(384...511, modulo: 512)]
        case .disconnections: [Remainders([7, 15, 23, 24, 31], modulo: 32)]
        case .contractOnly: [Remainders([0], modulo: 4)]
        case .troubledProvider: [Remainders([65], modulo: 128)]
        // Whole blocks of seeds, so that the first 1,024, which catch most planted bugs, all
        // confirm payments in a separate call.
        case .immediateConfirmation: [Remainders(1_024...2_047, modulo: 2_048)]
        case .bank: [Remainders(512...1_023, modulo: 1_024), Remainders(0...4, modulo: 8)]
        }
    }

    /// Whether the run of this seed has the variant.
    package func isChosen(by seed: UInt64) -> Bool { seeds.allSatisfy { $0.contains(seed) } }
}

/// The seeds that leave one of some remainders when they are divided by a modulus.
package struct Remainders {
    private let ranges: [ClosedRange<UInt64>]
    private let modulus: UInt64

    fileprivate init(_ values: [UInt64], modulo modulus: UInt64) {
        (ranges, self.modulus) = (values.map { $0...$0 }, modulus)
    }

    fileprivate init(_ range: ClosedRange<UInt64>, modulo modulus: UInt64) {
        (ranges, self.modulus) = ([range], modulus)
    }

    fileprivate func contains(_ seed: UInt64) -> Bool {
        ranges.contains { $0.contains(seed % modulus) }
    }
}

extension Scenario {
    /// Changes the scenario as the variant requires.
    mutating func add(_ variant: Variant, _ random: inout PRNG) {
        switch variant {
        case .crowds: clientLoad.hasCrowds = true
        case .eventChanges: clientLoad.changesEvents = true
        case .boxOffice: clientLoad.hasBoxOffice = true
        case .door: clientLoad.hasDoor = true
        case .agency:
            clientLoad.hasAgency = true
            openSalesOften()
        case .agencyWithEventChanges: clientLoad.changesEvents = true
        case .twoDevices:
            clientLoad.hasTwoDeviceClient = true
            openSalesOften()
        case .providerChanges: limits.isOwnAtFirst = true
        case .postponements:
            clientLoad.postponesShows = true
            limits.retirement = limits.retirement ?? RetentionPolicy(drawnFrom: &random)
            openSalesOften()
        case .tills: addCashiers()
        case .variedTills: clientLoad.hasVariedCashiers = true
        case .exchangeChains: addExchangeChains()
        case .lostPaymentProgram: limits.losesPaymentProgram = true
        case .providerWindow: limits.paysInWindow = true
        case .restoredCluster: limits.beganWithBackup = true
        case .wishes:
            clientLoad.hasWishes = true
            // Small steps of background work, so that a ballot needs many of them.
            limits.expiryStepMax = min(limits.expiryStepMax, 20)
            openSalesOften()
        case .wishesWithBoxOffice: clientLoad.hasBoxOffice = true
        case .wishesWithCrowds: clientLoad.hasCrowds = true
        case .ownCheckout: addOwnCheckout(&random)
        case .hostedCheckout:
            if !clientLoad.hasCashiers { addCashiers() }
            clientLoad.hasHostedCheckout = true
        case .lateMoney: addBackOffice()
        case .namedPayments: clientLoad.namesPayments = true
        case .dashboard: clientLoad.usesDashboard = true
        case .seatPrices: clientLoad.pricesSeats = true
        case .lowestPrices: clientLoad.setsMinimums = true
        case .hallChanges:
            clientLoad.changesHalls = true
            openSalesOften()
        case .statedOrders:
            clientLoad.statesOrders = true
            openSalesOften()
        case .awaitedSeats: clientLoad.awaitsSeats = true
        case .seasons: clientLoad.sellsSeasons = true
        case .tornLog: tearsLog = true
        case .limitedDoubt: limitsDoubt = true
        case .monotonicJumps:
            hasWrongClockAtLosses = nodes > 1
            plan.addMonotonicJumps(nodes: nodes, within: span, &random)
        case .unevenBoots: hasUnevenBoots = true
        case .lateFrames: plan.addLateFrames(nodes: nodes, within: span, &random)
        case .mixedClocks: plan.addMixedClocks(nodes: nodes, within: span, &random)
        case .tearsDuringSale: plan.addTears(nodes: nodes, within: span, &random)
        case .calls: clientLoad.playsCalls = true
        case .disconnections: timings.reportsDisconnections = true
        case .contractOnly: restrictToCheckableRules()
        // These change no parameter. `SimulationRun` and `Wishers` ask for them directly.
        case .wishesBeyondQuota, .troubledProvider, .immediateConfirmation, .bank: break
        }
    }

    /// Puts a new event on sale at least every 3 s.
    private mutating func openSalesOften() {
        clientLoad.saleInterval = min(clientLoad.saleInterval, .seconds(3))
    }

    private mutating func addOwnCheckout(_ random: inout PRNG) {
        clientLoad.hasOwnCheckout = true
        clientLoad.playsCalls = true
        clientLoad.operationsPerSecond = 10
        clientLoad.saleInterval = .seconds(3)
        let forEightCalls = 16 * CallMemory.bytesPerCall
        limits.recentCallBytesMax = [forEightCalls, limits.recentCallBytesMax].pick(&random)
        plan.addFreezes(nodes: nodes, within: span, &random)
    }

    /// Adds a theatre's cashiers. There are few other buyers, so that the bank's disputes mostly
    /// hit the cashiers' sales.
    private mutating func addCashiers() {
        clientLoad.hasAgency = true
        clientLoad.hasCashiers = true
        clientLoad.operationsPerSecond = 10
        clientLoad.webhookInterval = Milliseconds(250)
        // An order needs time for several changes before its event is archived.
        limits.retirement?.archiveAge.rawValue += 3_000
        limits.retirement?.purgeAge.rawValue += 3_000
        openSalesOften()
    }

    /// Adds `BackOffice` and its shop to the cashiers. Shows follow each other quickly, and the
    /// provider often has the money of a payment that it has declined.
    private mutating func addBackOffice() {
        clientLoad.hasHostedCheckout = true
        clientLoad.hasBackOffice = true
        clientLoad.saleInterval = .seconds(1)
        clientLoad.reversalPermille = 700
    }

    /// Adds `ExchangeChainClient`, with the shows, books and bank of `tills` but no cashiers.
    /// Nobody takes cash, because a refund that waits for its payout would keep its event from
    /// being purged.
    private mutating func addExchangeChains() {
        addCashiers()
        clientLoad.hasExchangeChainClient = true
        clientLoad.hasAgency = false
        clientLoad.blocksSeats = false
        clientLoad.saleInterval = .seconds(1)
        limits.retirement = RetentionPolicy(
            archiveAge: .seconds(3), purgeAge: .seconds(3), stepMax: 3)
    }

    /// Restricts the run to what the linearizability checker understands. That checker knows
    /// nothing about archived events, expired idempotency keys and seats that are off sale.
    private mutating func restrictToCheckableRules() {
        limits.replayWindowSeconds = ExpireDue.replayWindowSecondsDefault
        limits.retirement = nil
        clientLoad.blocksSeats = false
    }
}
