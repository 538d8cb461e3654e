import TestSupport

#if MUTANTS
    import Foundation
    import Primitives
    import Testing

    /// Every planted bug is caught, by a seed that does it quickly. If a change to the program
    /// alters what a seed does, one of the next seeds may catch the bug. If none does,
    /// `holdfast-sim mutants NAME` finds another.
    @Suite struct MutantTests {
        /// Where to look for a planted bug.
        struct Regression: Sendable, CustomTestStringConvertible {
            var mutant: Mutant
            var seed: UInt64
            /// The length of the sale in milliseconds, or nil to let the seed draw it.
            var span: Int?
            /// The faults, for a bug that drawn faults show only once in thousands of seeds.
            var plan: String?
            var testDescription: String { mutant.rawValue }
        }

        private static let seedsMax = 40

        /// Each node in turn wakes up to requests, which are followed by news of another leader.
        private static let lateAwakenings = """
            at 1000 pause 1 for 1600; at 1000 split 1|2,3 for 1450
            at 3000 pause 2 for 1600; at 3000 split 2|1,3 for 1450
            at 5000 pause 3 for 1600; at 5000 split 3|1,2 for 1450
            """

        static let regressions: [Regression] = [
            Regression(mutant: .voteBeforeSync, seed: 1),
            Regression(mutant: .voteNotWritten, seed: 1),
            Regression(mutant: .voteTwice, seed: 16),
            Regression(mutant: .staleLogElected, seed: 17),
            Regression(mutant: .leaderRemovesItself, seed: 4),
            Regression(mutant: .acceptBeforeSync, seed: 1),
            Regression(mutant: .ownCopyUnsynced, seed: 1),
            Regression(mutant: .oldTermsCounted, seed: 25),
            Regression(mutant: .previousNotCompared, seed: 184),
            Regression(mutant: .truncateOnOverlap, seed: 5),
            Regression(mutant: .commitBeyondVerified, seed: 69),
            Regression(mutant: .heartbeatCommitUnbounded, seed: 7),
            Regression(mutant: .lostWindowNotProbed, seed: 8),
            Regression(mutant: .staleCompletionCounts, seed: 4311, span: 8_000),
            Regression(mutant: .readBeforeFirstCommit, seed: 9),
            Regression(mutant: .readWithoutQuorum, seed: 211),
            Regression(mutant: .readJoinsRound, seed: 4),
            Regression(mutant: .logNotSynced, seed: 2),
            Regression(mutant: .failedWriteRetried, seed: 7),
            Regression(mutant: .damageTakenForTail, seed: 29),
            Regression(mutant: .shortFileTrusted, seed: 65, span: 1_000),
            Regression(mutant: .doubtIgnored, seed: 113, span: 1_000),
            Regression(mutant: .onlyCopyDropped, seed: 1201, span: 1_000),
            Regression(mutant: .wrongClockBarsOnlyCopy, seed: 849, span: 1_000),
            Regression(mutant: .latestLeaderIgnored, seed: 1, span: 1_000),
            Regression(mutant: .deposedLeaderTrusted, seed: 673, span: 1_000),
            Regression(mutant: .newerLogPassedOver, seed: 6337, span: 1_000),
            Regression(mutant: .minuteRunsAlone, seed: 737, span: 1_000),
            Regression(mutant: .waitNotShared, seed: 13601, span: 1_000),
            Regression(mutant: .waitEndsUnasked, seed: 497, span: 1_000),
            Regression(mutant: .acceptanceIgnored, seed: 17, span: 1_000),
            Regression(mutant: .doubtKeepsTerm, seed: 17, span: 1_000),
            Regression(mutant: .doubtEndsEarly, seed: 17, span: 1_000),
            Regression(mutant: .doubtLostInRestart, seed: 112),
            Regression(mutant: .secondTearIgnored, seed: 112),
            Regression(mutant: .termLostWithLog, seed: 1, span: 1_000),
            Regression(mutant: .termsNotSkipped, seed: 1057, span: 1_000),
            Regression(mutant: .truncatedEntriesTrusted, seed: 81, span: 1_000),
            Regression(mutant: .earlierElectionsForgotten, seed: 1201, span: 1_000),
            Regression(mutant: .lateHoldsHalt, seed: 1, span: 1_000),
            Regression(mutant: .heldSeatsGiven, seed: 1),
            Regression(mutant: .retryAppliedTwice, seed: 4),
            Regression(mutant: .releasedSeatsKept, seed: 10),
            Regression(mutant: .expiryNotChecked, seed: 1),
            Regression(mutant: .lockedSeatsExpire, seed: 1),
            Regression(mutant: .successAppliedTwice, seed: 2),
            Regression(mutant: .lateSuccessTakesSeats, seed: 35),
            Regression(mutant: .lateSuccessNotOwed, seed: 5),
            Regression(mutant: .cancelledOrderNotOwed, seed: 1),
            Regression(mutant: .chargedTwice, seed: 33),
            Regression(mutant: .freedWhileBuyerActs, seed: 2),
            Regression(mutant: .partNotOwed, seed: 2),
            Regression(mutant: .appliedAgain, seed: 5),
            Regression(mutant: .ownReplayWindow, seed: 26),
            Regression(mutant: .paidSeatsReleased, seed: 2),
            Regression(mutant: .lapsedHoldPaid, seed: 2),
            Regression(mutant: .expectedAmountIgnored, seed: 22),
            Regression(mutant: .risenAmountCharged, seed: 22),
            Regression(mutant: .risenAmountCollected, seed: 34),
            Regression(mutant: .ownPaymentDriven, seed: 214),
            Regression(mutant: .purchaseKeyPerHold, seed: 15),
            Regression(mutant: .claimedSeatsBlocked, seed: 2),
            Regression(mutant: .claimsForgotten, seed: 96),
            Regression(mutant: .secondPlaceGiven, seed: 9),
            Regression(mutant: .buyerRejoins, seed: 25),
            Regression(mutant: .ticketNotAdmitted, seed: 15),
            Regression(mutant: .roomOverfilled, seed: 25),
            Regression(mutant: .turnsRunWhilePaused, seed: 31),
            Regression(mutant: .turnOutlivedByBasket, seed: 25),
            Regression(mutant: .closedEventSold, seed: 7),
            Regression(mutant: .saleOutlastsShow, seed: 109),
            Regression(mutant: .saleEndLeftBehind, seed: 7, span: 5_000),
            Regression(mutant: .takenSeatUnmarked, seed: 2305),
            Regression(mutant: .pausedExchangeGrows, seed: 2307),
            Regression(mutant: .newSeatAtFormerPrice, seed: 2305),
            Regression(mutant: .newCategoryForOldHold, seed: 2305),
            Regression(mutant: .replacedOverLimit, seed: 2305),
            Regression(mutant: .cancelledEventKept, seed: 45),
            Regression(mutant: .newPriceForOldHold, seed: 20),
            Regression(mutant: .seatAtRowPrice, seed: 1826),
            Regression(mutant: .pickedByFormerPrices, seed: 1826),
            Regression(mutant: .pickedBelowMinimum, seed: 1889),
            Regression(mutant: .priceDifferencesIgnored, seed: 20),
            Regression(mutant: .takenSeatChosen, seed: 5),
            Regression(mutant: .codeNotCompared, seed: 69),
            Regression(mutant: .houseSeatsOpen, seed: 5),
            Regression(mutant: .exchangedTwice, seed: 5),
            Regression(mutant: .differenceKept, seed: 11),
            Regression(mutant: .movedWithoutPledge, seed: 14),
            Regression(mutant: .typeNotInherited, seed: 14),
            Regression(mutant: .feeTakesAll, seed: 14),
            Regression(mutant: .ledgerRewritten, seed: 512),
            Regression(mutant: .earlyChargebackMoves, seed: 60_010_196),
            Regression(mutant: .bounceNotPosted, seed: 512),
            Regression(mutant: .reservationKeepsAmount, seed: 34),
            Regression(mutant: .reportedAmountIgnored, seed: 49),
            Regression(mutant: .cancelledReservationPaid, seed: 122),
            Regression(mutant: .refusedReportBooked, seed: 42),
            Regression(mutant: .failedReferenceKept, seed: 227),
            Regression(mutant: .limitReportedAsRelease, seed: 3747),
            Regression(mutant: .releaseNotPublished, seed: 34),
            Regression(mutant: .debtHandedOver, seed: 34),
            Regression(mutant: .paidOutTwice, seed: 34),
            Regression(mutant: .payoutAmountIgnored, seed: 1018),
            Regression(mutant: .anyRefundPaidOut, seed: 34),
            Regression(mutant: .sellerBooksDeclinedCard, seed: 3502),
            Regression(mutant: .unusedMoneyKept, seed: 66, span: 5_000),
            Regression(mutant: .secondChargeDropped, seed: 66, span: 5_000),
            Regression(mutant: .returnedMoneyBooks, seed: 66, span: 5_000),
            Regression(mutant: .refusedMoneyOwed, seed: 1002, span: 5_000),
            Regression(mutant: .reviewSkipped, seed: 66, span: 5_000),
            Regression(mutant: .lateMethodLost, seed: 2882, span: 5_000),
            Regression(mutant: .wrongChargeDisputed, seed: 66, span: 5_000),
            Regression(mutant: .payoutMovesBack, seed: 66, span: 5_000),
            Regression(mutant: .pendingPayoutIgnored, seed: 66, span: 5_000),
            Regression(mutant: .pendingPayoutCovered, seed: 66, span: 5_000),
            Regression(mutant: .disputedPayoutBegun, seed: 1474, span: 5_000),
            Regression(mutant: .failedPayoutCounts, seed: 66, span: 5_000),
            Regression(mutant: .shortfallForgotten, seed: 962, span: 5_000),
            Regression(mutant: .otherMethodCounted, seed: 66, span: 5_000),
            Regression(mutant: .pastShowSold, seed: 1386, span: 5_000),
            Regression(mutant: .lockOutlastsShow, seed: 3394, span: 5_000),
            Regression(mutant: .lateReportBooked, seed: 1346, span: 5_000),
            Regression(mutant: .plainChargeDropped, seed: 66, span: 5_000),
            Regression(mutant: .paidRefundOwed, seed: 109, span: 5_000),
            Regression(mutant: .statedSeatTaken, seed: 2561),
            Regression(mutant: .statedShortfallBooked, seed: 2561),
            Regression(mutant: .statedCodesRenumbered, seed: 2561),
            Regression(mutant: .statedRefundOwed, seed: 2561),
            Regression(mutant: .bookingEndsBlock, seed: 2561),
            Regression(mutant: .blockEndsWait, seed: 2561),
            Regression(mutant: .foreignRefundIgnored, seed: 45),
            Regression(mutant: .chargeAfterStaffDropped, seed: 1346, span: 5_000),
            Regression(mutant: .methodNotCompared, seed: 1346, span: 5_000),
            Regression(mutant: .sameMoneyForgotten, seed: 1346, span: 5_000),
            Regression(mutant: .namedPaymentIgnored, seed: 1506, span: 5_000),
            Regression(mutant: .cashDisputed, seed: 1474, span: 5_000),
            Regression(mutant: .sellersTypeUnguarded, seed: 58),
            Regression(mutant: .wonDisputeKept, seed: 34),
            Regression(mutant: .renewalPaidAgain, seed: 4833),
            Regression(mutant: .earlyNoticeDropped, seed: 1),
            Regression(mutant: .closedPoolBindsHold, seed: 113),
            Regression(mutant: .allotmentOpenedEarly, seed: 1393),
            Regression(mutant: .bounceNotPassedBack, seed: 26),
            Regression(mutant: .correctionLost, seed: 34),
            Regression(mutant: .reportLacksCorrection, seed: 442),
            Regression(mutant: .refundOrderReversed, seed: 37),
            Regression(mutant: .lateMoneyUnnamed, seed: 30_002_337),
            Regression(mutant: .forgottenDebtUncounted, seed: 26),
            Regression(mutant: .forgottenRefundFails, seed: 26),
            Regression(mutant: .creditorNotErased, seed: 481),
            Regression(mutant: .currenciesMixed, seed: 26),
            Regression(mutant: .foreignMoneyTaken, seed: 65),
            Regression(mutant: .lostProgramDeclines, seed: 182),
            Regression(mutant: .earlierRefundsIgnored, seed: 38),
            Regression(mutant: .offerBeyondQuota, seed: 247),
            Regression(mutant: .organizationIgnored, seed: 34),
            Regression(mutant: .erasureEndsEarly, seed: 14),
            Regression(mutant: .revokedKeyWorks, seed: 14),
            Regression(mutant: .disputeUnspread, seed: 2058, span: 5_000),
            Regression(mutant: .disputeCopiesRace, seed: 912_001_954),
            Regression(mutant: .admittedTwice, seed: 27),
            Regression(mutant: .usedTicketRenewed, seed: 27),
            Regression(mutant: .secondWishTaken, seed: 18),
            Regression(mutant: .wishesOvertaken, seed: 18),
            Regression(mutant: .wishSkipped, seed: 18),
            Regression(mutant: .partySplit, seed: 18),
            Regression(mutant: .offerAboveLimit, seed: 18),
            Regression(mutant: .offeredWhilePaused, seed: 20),
            Regression(mutant: .ownAgesUsed, seed: 5),
            Regression(mutant: .endedPauseIgnored, seed: 211),
            Regression(mutant: .changedOrderEvicted, seed: 5),
            Regression(mutant: .evictedOrderUnknown, seed: 5),
            Regression(mutant: .refusalNotConfirmed, seed: 7),
            Regression(mutant: .refusalOutlivesTerm, seed: 1, span: 7_000, plan: lateAwakenings),
            Regression(mutant: .readNotConfirmed, seed: 4),
            Regression(mutant: .unknownReportedAsRefused, seed: 20),
            Regression(mutant: .lostAttemptForgotten, seed: 42),
            Regression(mutant: .closedAttemptServed, seed: 202),
            Regression(mutant: .answeredCallRepeated, seed: 35),
            Regression(mutant: .oldTermAttemptServed, seed: 163),
            Regression(mutant: .forgottenAttemptServed, seed: 714),
            Regression(mutant: .predecessorsCallRepeated, seed: 3),
            Regression(mutant: .callAdmittedEarly, seed: 579),
            Regression(mutant: .callsLostInRestart, seed: 163),
            Regression(mutant: .rowsBeforeLog, seed: 4),
            Regression(mutant: .stampGoesBack, seed: 42),
            Regression(mutant: .levelGoesBack, seed: 122, span: 4_000),
            Regression(mutant: .fastestClockFollowed, seed: 51),
            Regression(mutant: .monotonicJumpCounted, seed: 2),
            Regression(mutant: .twoClocksStopSales, seed: 674),
            Regression(mutant: .laterClockFollowed, seed: 8),
            Regression(mutant: .lateFramesCredited, seed: 8),
            Regression(mutant: .fasterClockFollowed, seed: 354),
            Regression(mutant: .heardClocksFollowed, seed: 44, span: 1_000),
            Regression(mutant: .lagNotClosed, seed: 412, span: 1_000),
            Regression(mutant: .cancelNotAsked, seed: 164),
            Regression(mutant: .lostAnswerDeclines, seed: 101),
            Regression(mutant: .paymentsNotResumed, seed: 1),
        ]

        @Test func everyPlantedBugHasItsSeed() {
            #expect(Self.regressions.map(\.mutant) == Mutant.allCases)
            #expect(Mutant.allCases.count >= 25)
        }

        @Test(arguments: regressions)
        func everyPlantedBugIsCaught(_ regression: Regression) throws {
            var arguments = [
                "mutants", regression.mutant.rawValue, "\(regression.seed)", "--seeds",
                "\(Self.seedsMax)",
            ]
            if let span = regression.span { arguments += ["--span", "\(span)"] }
            if let plan = regression.plan { arguments += ["--plan", plan] }
            let result = try SimulationProcess.run(arguments)
            #expect(result.exitCode == 0, "\(result)")
            #expect(result.output.contains("1 of 1 planted bugs are caught."), "\(result)")
        }

        /// None of CI's seeds with real files has a hosted checkout.
        @Test func sellersReportsSurviveInRealFiles() throws {
            let result = try SimulationProcess.run(["run", "66", "--files", "--span", "5000"])
            #expect(result.exitCode == 0, "\(result)")
        }

        /// These seeds once failed.
        @Test(arguments: [
            // A leader's feature level fell while its first entry of that level was under way, and
            // a removed node of an old version stopped.
            "5726", "10707", "10530", "10594",
            // Wrong clocks, a show that was archived early, and a wish beyond its quota.
            "501018", "501054", "9100279",
            // Late money was owed by the wrong order, a seller reported a declined card as paid,
            // and a chargeback moved in the ledger.
            "30002337", "60004750", "60010196",
            // The checks didn't allow for a refund, a call, a slow catch-up or a late node's doubt.
            "20000541", "30001658", "60008363", "60004443", "60007605", "60006993",
            // They misjudged a late node's rows, a snapshot's term, a slow read, a pay-later order
            // in the entry of a cancellation, and two shards' replay windows in one entry.
            "60000529", "60004487", "60010035", "60012970", "60015977",
            // A wrong clock barred the only node that knew of a new voter, and a late node
            // acknowledged a compacted entry that the cluster had lost.
            "81004508", "81004545",
            // A share of a season's dispute was taken for another call's report.
            "2786", "286727034",
            // A waiting command raised its entry's level, and the next entry fell back.
            "286726969",
            // The checks didn't allow for a provider's foreign money, or for much to archive.
            "31277", "286726721", "286726758", "286727002",
            // The simulator destroyed two disks of three.
            "81007079",
            // The checks forgot the replay window, and a refund for a purged order.
            "778202529", "200000049",
            // A clock that jumped to and fro let a fast leader run ahead, and one was set to 1960.
            "904108744", "904104808",
            // The leader was still ending holds one by one.
            "905206954",
            // Repeated acceptances made a leader send its whole window again and again.
            "18944001241706",
            // The check of the log's clock judged a stamp by voters who had only just come in.
            "18944001240184",
            // A follower earned no time to catch up, because a removed node was further behind.
            "85561266",
            // A follower stamped the time of former voters, and the checker's books misplaced the
            // disputes of two payments that are one charge.
            "1280000502", "1280001738", "912401802",
            // Cash was dropped, because its commit had the key of a card's open payment.
            "1350001590",
            // A seller whose report added its reference to another's payment could pay its refunds.
            "1351001866",
            // The audit didn't know that reopening a sale ends a ballot that has only just begun.
            "2519",
            // A seller who reported a second charge for a failed order could cancel that order.
            "16524913500593",
            // Two copies of a season's chargeback took their steps at once, and lost a share more.
            "912001954",
            // The audit didn't know what else an entry may do: carry out a scheduled cancellation
            // after a wish, or state a refund as due beside one that is paid.
            "912001879", "912001965", "912002029",
        ])
        func formerFindingsPass(seed: String) throws {
            let result = try SimulationProcess.run(["run", seed])
            #expect(result.exitCode == 0, "\(result)")
        }
    }
#endif
