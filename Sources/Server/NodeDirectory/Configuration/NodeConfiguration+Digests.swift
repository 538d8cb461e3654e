import API
import Inventory
import NodeCore
import Primitives
import Raft

/// Some settings should be the same on all members (`SharedSetting`). Nodes exchange digests of
/// these settings, so that they can report a difference without revealing a value.
extension NodeConfiguration {
    /// A digest of each `SharedSetting`. It depends on the value and not on its spelling, and must
    /// stay the same in later versions.
    var settingDigests: [UInt64] {
        SharedSetting.allCases.map { setting in
            let text = Array("\(setting.rawValue)=\(value(of: setting))".utf8)
            // A secret setting is hashed with the cluster's secret, so that nobody can test guesses
            // against its digest.
            let key = setting.isSecret ? clusterSecret.bytes : []
            return HMACSHA256.authenticate(text, key: key).prefix(8).reduce(0) {
                $0 << 8 | UInt64($1)
            }
        }
    }

    /// The setting's value as a canonical text. The cluster secret has no text, because it is the
    /// key of its own digest.
    private func value(of setting: SharedSetting) -> String {
        func list(_ items: [String]) -> String { Set(items).sorted().joined(separator: "\n") }
        let ttl = api.holdTTL
        return switch setting {
        case .clusterSecret: ""
        case .archiveAfterDays: "\(core.retirement.archiveAge.rawValue)"
        case .historyDays: "\(core.retirement.purgeAge.rawValue)"
        case .changesDays: "\(core.feedAge.rawValue)"
        case .replayWindowSeconds: "\(core.expiryStep.replayWindowSeconds)"
        case .endedHoldsBytesMax: "\(core.endedHoldBytesMax)"
        case .apiKeys:
            list(api.keys.map { "\($0.name)\t\($0.role.rawValue)\t\(Hex.encode($0.digest.bytes))" })
        case .buyerTokens: list(tokenValues)
        case .limits:
            list(
                callRules.limits.map {
                    "\($0.calls.rawValue) \($0.caller.rawValue) \($0.quota) \($0.windowSeconds)"
                })
        case .openSales: "\(api.openSales)"
        case .holdTTLSeconds: "\(ttl.minSeconds) \(ttl.defaultSeconds) \(ttl.maxSeconds)"
        case .seatsPerHoldMax: "\(api.seatsPerRequestMax)"
        case .sellerSeatsPerHoldMax: "\(api.sellerSeatsPerRequestMax ?? api.seatsPerRequestMax)"
        case .paymentProviderKind: payments.provider.rawValue
        case .paymentDeadlineSeconds: "\(core.paymentDeadline.rawValue)"
        case .paymentActionSeconds: "\(core.paymentActionTimeout.rawValue)"
        case .sellerPaymentSeconds: "\(core.sellerPaymentTimeout.rawValue)"
        case .openReads: "\(api.openReads)"
        case .openMonitoring: "\(api.openMonitoring)"
        case .corsOrigins: list(api.corsOrigins.map(\.text))
        case .sendsMail: "\(api.sendsMail)"
        case .groups: "\(api.groupCount)"
        case .doubtWaitSeconds: "\(core.raft.doubtTicks)"
        }
    }

    /// One line for each secret of buyers' tokens. If a secret's file has white space around the
    /// secret, `tokenSecrets` has several readings of that file. Only the first, the secret itself,
    /// counts here.
    private var tokenValues: [String] {
        Dictionary(grouping: api.tokenSecrets) {
            "\($0.id)\t\($0.organization ?? "")\t\($0.audience ?? "")"
        }
        .map { terms, readings in "\(terms)\t\(Hex.encode(readings[0].secret))" }
    }
}
