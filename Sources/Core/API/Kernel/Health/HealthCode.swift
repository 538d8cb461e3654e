package import NodeCore

/// The codes of the incidents in `GET /health`. That list also has the codes of `Impairment`, which
/// are things that don't work on a node that still answers.
package enum HealthCode: String, CaseIterable, Sendable {
    case backupStale = "backup_stale"
    case offsiteStale = "offsite_stale"
    case mailFailing = "mail_failing"
    case webhooksFailing = "webhooks_failing"
    case webhooksBehind = "webhooks_behind"
    case paymentsFailing = "payments_failing"
    case refundsBlocked = "refunds_blocked"
    case underRepair = "under_repair"
    case showInPast = "show_in_past"
    case showHourDiffers = "show_hour_differs"
    case logInDoubt = "log_in_doubt"
    case memberDown = "member_down"
    case memberHeldBack = "member_held_back"
    case settingsDiffer = "settings_differ"
    case oldNodeRunning = "old_node_running"

    /// Including the impairments.
    package static let all = Impairment.allCases.map(\.code) + allCases.map(\.rawValue)
}

/// A daemon that runs beside the nodes. The raw values are its names in the setting `watch`.
package enum WatchedProgram: String, CaseIterable, Sendable {
    case backup, mail, webhooks, offsite
    /// The nodes call the payment program, so they notice its silence without that setting.
    case payments

    package var code: HealthCode {
        switch self {
        case .backup: .backupStale
        case .offsite: .offsiteStale
        case .mail: .mailFailing
        case .webhooks: .webhooksFailing
        case .payments: .paymentsFailing
        }
    }

    /// The message for operators if the daemon stops reporting.
    package var silence: String {
        let advice = "Start it, or see `journalctl -u holdfast-\(rawValue)`."
        return switch self {
        case .backup: "The backup program hasn't confirmed that it has the latest sales. \(advice)"
        case .offsite: "No sales are copied off site, because that program is silent. \(advice)"
        case .mail: "Buyers get no mail, because the mail program is silent. \(advice)"
        case .payments: "Nobody can pay, because the payment program doesn't answer. \(advice)"
        case .webhooks: "The shop gets no webhooks, because their program is silent. \(advice)"
        }
    }
}

extension Impairment {
    /// What an operator should do about the impairment.
    package var advice: String {
        switch self {
        case .storageFull, .diskFull, .writesStalled:
            "Enlarge the disk, or delete files that aren't the node's."
        case .memoryFull: "Give the nodes more memory."
        case .overloaded, .logStalled: "Stop other work on that disk, or use a faster one."
        case .clockDiffers: "Check the machine's clock, and correct it if it is wrong."
        case .logClockAhead: "Follow \"The log's clock is ahead\" in the runbook."
        case .stateDisputed: "Delete nothing, and follow \"Divergence\" in the runbook."
        case .filesDamaged: "Follow \"Damaged files\" in the runbook."
        case .keysOutdated: "Run `holdfast-install` again, without leaving its machine out."
        }
    }
}
