# Alerts on a Holdfast cluster. "Alerts" in the runbook says how to load them, and which numbers to
# change first. One job is one cluster, and its name begins with `holdfast`. If its targets have
# the label `group`, each group has its own alerts.
#
#   severity: page      needs somebody now
#   severity: ticket    needs somebody today
groups:
  # The share of holds that fail. A refusal because somebody else has the seat is no failure. Holds
  # that a node forwards count only at the leader. Less than one request a second counts as one a
  # second, because in a quiet night a single failure is no outage.
  - name: holdfast-objective
    rules:
      - record: job:holdfast_hold_failures:ratio_rate5m
        expr: |
          sum by (job, group) (rate(holdfast_holds_total{outcome=~"unavailable|unknown"}[5m]))
          / clamp_min(sum by (job, group) (
            rate(holdfast_holds_total{outcome!="redirected"}[5m])), 1)
      - record: job:holdfast_hold_failures:ratio_rate30m
        expr: |
          sum by (job, group) (rate(holdfast_holds_total{outcome=~"unavailable|unknown"}[30m]))
          / clamp_min(sum by (job, group) (
            rate(holdfast_holds_total{outcome!="redirected"}[30m])), 1)
      - record: job:holdfast_hold_failures:ratio_rate1h
        expr: |
          sum by (job, group) (rate(holdfast_holds_total{outcome=~"unavailable|unknown"}[1h]))
          / clamp_min(sum by (job, group) (
            rate(holdfast_holds_total{outcome!="redirected"}[1h])), 1)

  # These read many samples, so they run less often.
  - name: holdfast-objective-long
    interval: 1m
    rules:
      - record: job:holdfast_hold_failures:ratio_rate6h
        expr: |
          sum by (job, group) (rate(holdfast_holds_total{outcome=~"unavailable|unknown"}[6h]))
          / clamp_min(sum by (job, group) (
            rate(holdfast_holds_total{outcome!="redirected"}[6h])), 1)
      - record: job:holdfast_hold_failures:ratio_rate3d
        expr: |
          sum by (job, group) (rate(holdfast_holds_total{outcome=~"unavailable|unknown"}[3d]))
          / clamp_min(sum by (job, group) (
            rate(holdfast_holds_total{outcome!="redirected"}[3d])), 1)

  # The objective: over 30 days, 99.95 % of holds don't fail. The rest is the error budget. Windows
  # and factors are those of the Site Reliability Workbook, "Alerting on SLOs": the long window
  # shows that the failures matter, and the short one that they continue.
  - name: holdfast-budget
    rules:
      - alert: HoldfastBudgetBurnsFast
        expr: |
          job:holdfast_hold_failures:ratio_rate1h > 14.4 * 0.0005
          and job:holdfast_hold_failures:ratio_rate5m > 14.4 * 0.0005
        labels: {severity: page}
        annotations:
          summary: So many holds fail that the month's error budget will be gone in two days
          description: '{{ $value | humanizePercentage }} of holds failed in the last hour.'
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#some-holds-fail'
      - alert: HoldfastBudgetBurns
        expr: |
          job:holdfast_hold_failures:ratio_rate6h > 6 * 0.0005
          and job:holdfast_hold_failures:ratio_rate30m > 6 * 0.0005
        labels: {severity: page}
        annotations:
          summary: So many holds fail that the month's error budget will be gone in five days
          description: '{{ $value | humanizePercentage }} of holds failed in the last six hours.'
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#some-holds-fail'
      - alert: HoldfastBudgetShrinks
        expr: |
          job:holdfast_hold_failures:ratio_rate3d > 0.0005
          and job:holdfast_hold_failures:ratio_rate6h > 0.0005
        labels: {severity: ticket}
        annotations:
          summary: Holds fail more often than the objective allows
          description: '{{ $value | humanizePercentage }} of holds failed in the last three days.'
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#some-holds-fail'

  - name: holdfast-soundness
    rules:
      # The node shows this for 15 s, then exits.
      - alert: HoldfastOversell
        expr: max_over_time(holdfast_oversell_total[1h]) > 0
        labels: {severity: page}
        annotations:
          summary: A node's memory and its files disagree about a seat
          description: '{{ $labels.instance }} has left the cluster. Keep a copy of its files.'
          runbook_url: '{{ $externalLabels.runbook }}/Storage.md#oversell'
      - alert: HoldfastPaymentMismatch
        expr: increase(holdfast_payment_mismatches_total[1d]) > 0
        labels: {severity: page}
        annotations:
          summary: The payment provider reports another amount than the cluster
          description: '{{ $labels.instance }} noticed this within the last 24 hours.'
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#another-amount-at-the-provider-'
      - alert: HoldfastMoneyUnbalanced
        expr: holdfast_unbalanced_events > 0
        labels: {severity: page}
        annotations:
          summary: An event's payments don't match its orders and refunds
          description: '{{ $labels.instance }} reports {{ $value }} such events.'
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#money-that-does-not-balance'
      - alert: HoldfastFilesDamaged
        expr: holdfast_files_damaged > 0
        labels: {severity: page}
        annotations:
          summary: A node's files are damaged, so it works from memory
          description: 'Back up another node before you restart {{ $labels.instance }}.'
          runbook_url: '{{ $externalLabels.runbook }}/Storage.md#damaged-files'

  - name: holdfast-cluster
    rules:
      # A node that can't be scraped counts as not leading.
      - alert: HoldfastNoLeader
        expr: max by (job, group) (holdfast_raft_is_leader or 0 * up{job=~"holdfast.*"}) == 0
        for: 10s
        labels: {severity: page}
        annotations:
          summary: Nobody can buy, because no node leads
          description: >-
            No node of {{ $labels.job }}{{ with $labels.group }} group {{ . }}{{ end }} reports that
            it is the leader.
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#no-leader'
      - alert: HoldfastLogInDoubt
        expr: max by (job, group, member) (holdfast_waits_for_member) > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: Nobody can buy, because a node waits for a member that may have its last sales
          description: >-
            A node of {{ $labels.job }}{{ with $labels.group }} group {{ . }}{{ end }} may have lost
            its last entries, and waits for node {{ $labels.member }}.
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#a-node-in-doubt'
      - alert: HoldfastUnwatched
        expr: absent(up{job=~"holdfast.*"})
        for: 1m
        labels: {severity: page}
        annotations:
          summary: Prometheus has no node to scrape, so no other alert can fire
          description: No target has a job name that begins with holdfast.
          runbook_url: '{{ $externalLabels.runbook }}/Monitoring.md#nothing-is-monitored'
      - alert: HoldfastNodeDown
        expr: up{job=~"holdfast.*"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A node doesn't respond to Prometheus
          description: >-
            {{ $labels.instance }} may be down. In a cluster of three, the next failure stops sales.
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#a-dead-node'
      - alert: HoldfastPeerMissing
        expr: |
          holdfast_peers_connected
          < on (job, group) group_left () (count by (job, group) (up{job=~"holdfast.*"}) - 1)
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: A node can't reach all other nodes
          description: '{{ $labels.instance }} reaches only {{ $value }} of them.'
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#peers'
      - alert: HoldfastPeerFramesMalformed
        expr: holdfast_peer_frames_malformed_total > 0
        labels: {severity: ticket}
        annotations:
          summary: A node has received malformed messages from another node
          description: '{{ $labels.instance }} has received {{ $value }} since it started.'
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#peers'
      # A planned restart of three nodes makes three terms at most.
      - alert: HoldfastTermsRise
        expr: |
          max by (job, group) (holdfast_raft_term)
          - max by (job, group) (holdfast_raft_term offset 10m) > 3
        labels: {severity: ticket}
        annotations:
          summary: The leader keeps changing
          description: >-
            {{ $value }} elections in ten minutes. Check the network, the disks and the load.
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#the-leader-keeps-changing'

      # Half of the offset that keeps a node from leading.
      - alert: HoldfastClockDiffers
        expr: abs(holdfast_clock_offset_seconds) > 0.25
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: A node's clock differs from the others'
          description: >-
            {{ $labels.instance }} is off by {{ $value | humanizeDuration }}. Above 0.5 s, it can't
            lead.
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#clocks-disagree'
      # The lead at which nodes report `log_clock_ahead`.
      - alert: HoldfastLogClockAhead
        expr: holdfast_log_clock_ahead_seconds > 10
        labels: {severity: page}
        annotations:
          summary: The cluster's time is ahead, so sales open and close too early
          description: '{{ $labels.instance }} finds it {{ $value | humanizeDuration }} ahead.'
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#the-logs-clock-is-ahead'
      - alert: HoldfastDescriptorsRunOut
        expr: process_open_fds{job=~"holdfast.*"} > 0.9 * process_max_fds
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: A node can accept few more connections
          description: '{{ $labels.instance }} has {{ $value }} files and connections open.'
          runbook_url: '{{ $externalLabels.runbook }}/Sale.md#too-many-connections'

  - name: holdfast-holds
    rules:
      - alert: HoldfastHoldsUnanswered
        expr: |
          sum by (job, group) (rate(holdfast_holds_total{outcome=~"unavailable|unknown"}[1m]))
          / clamp_min(sum by (job, group) (
            rate(holdfast_holds_total{outcome!="redirected"}[1m])), 1)
          > 0.01
        for: 2m
        labels: {severity: page}
        annotations:
          summary: More than 1% of holds fail
          description: '{{ $value | humanizePercentage }} failed in the last minute.'
          runbook_url: '{{ $externalLabels.runbook }}/Cluster.md#some-holds-fail'
      # Includes refusals for any reason except taken seats.
      - alert: HoldfastHoldsFail
        expr: |
          sum by (job, group) (
            rate(holdfast_holds_total{outcome=~"refused|unavailable|unknown"}[5m]))
          / clamp_min(sum by (job, group) (
            rate(holdfast_holds_total{outcome!="redirected"}[5m])), 1)
          > 0.05
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: More than 5% of holds fail for other reasons than taken seats
          description: >-
            {{ $value | humanizePercentage }} failed in the last five minutes. If most are
            "refused", the shop asks for seats that don't exist, or for a sale that isn't open.
          runbook_url: '{{ $externalLabels.runbook }}/Sale.md#holds-are-refused'
      # Looks at a short time, because the first minute of a sale counts most. Less than ten calls a
      # second count as ten, because a script that is stopped in a quiet night is no crowd.
      - alert: HoldfastCallersLimited
        expr: |
          sum by (job, group) (
            rate(holdfast_http_request_duration_seconds_count{status="429"}[30s]))
          / clamp_min(sum by (job, group) (
            rate(holdfast_http_request_duration_seconds_count[30s])), 10)
          > 0.05
        labels: {severity: page}
        annotations:
          summary: Many callers are rejected because they call too often
          description: >-
            {{ $value | humanizePercentage }} of all calls get status 429. If the edges are not in
            trusted_proxies, all buyers share one caller's limit.
          runbook_url: '{{ $externalLabels.runbook }}/Sale.md#callers-are-turned-away'
      # Half of queue_depth_max.
      - alert: HoldfastRequestsQueue
        expr: holdfast_queue_depth{queue="node_mailbox"} > 8192
        for: 30s
        labels: {severity: page}
        annotations:
          summary: Requests pile up in a node, which will soon reject new ones
          description: '{{ $value }} requests are waiting in {{ $labels.instance }}.'
          runbook_url: '{{ $externalLabels.runbook }}/Sale.md#a-crowd-at-the-door'
      # New holds are rejected at 0.75.
      - alert: HoldfastMemoryFills
        expr: holdfast_memory_needed_bytes / holdfast_memory_max_bytes > 0.6
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: A node's memory is filling up, and new holds will soon be rejected
          description: '{{ $labels.instance }} needs {{ $value | humanizePercentage }} of its limit.'
          runbook_url: '{{ $externalLabels.runbook }}/Sale.md#memory-fills-up'
      - alert: HoldfastMemoryFull
        expr: holdfast_memory_full == 1
        labels: {severity: page}
        annotations:
          summary: New holds are rejected because a node is low on memory
          description: '{{ $labels.instance }} reports `memory_full`.'
          runbook_url: '{{ $externalLabels.runbook }}/Sale.md#memory-fills-up'
      # Three quarters of ended_holds_bytes_max.
      - alert: HoldfastEndedHoldsGrow
        expr: holdfast_ended_holds_bytes > 3e9
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: Ended holds fill a node's memory, and new holds will soon be rejected
          description: 'They take {{ $value | humanize1024 }}B in {{ $labels.instance }}.'
          runbook_url: '{{ $externalLabels.runbook }}/Sale.md#ended-holds-fill-the-memory'

  - name: holdfast-payments
    rules:
      # Buyers lose their seats after two minutes, so this must fire within one. A node without a
      # response asks again every few seconds, even if nobody pays.
      - alert: HoldfastPaymentsUnanswered
        expr: |
          increase(holdfast_payment_calls_total{outcome="unanswered"}[30s]) > 2
          unless on (job, instance)
            increase(holdfast_payment_calls_total{outcome="answered"}[30s]) > 0
        labels: {severity: page}
        annotations:
          summary: The payment program doesn't respond, so nobody can pay
          description: '{{ $labels.instance }} has had no response for 30 seconds.'
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#provider-unreachable'
      # A provider that is down declines nothing, so payments stay open. Money that a shop takes
      # itself is no payment attempt. So if no commit waits for a provider, it is enough that some
      # commits get through.
      - alert: HoldfastNobodyPays
        expr: |
          sum by (job, group) (
            increase(holdfast_commits_total{outcome=~"pending|unavailable|unknown"}[5m])) > 20
          unless on (job, group)
            sum by (job, group) (
              increase(holdfast_payment_attempts_total{outcome="succeeded"}[5m])) > 0
          unless on (job, group) (
            sum by (job, group) (
              increase(holdfast_commits_total{outcome=~"paying|confirmed"}[5m])) > 0
            unless sum by (job, group) (
              increase(holdfast_commits_total{outcome="pending"}[5m])) > 0)
        for: 2m
        labels: {severity: page}
        annotations:
          summary: Buyers try to pay, but no payment succeeds
          description: >-
            All {{ printf "%.0f" $value }} attempts of the last five minutes are still open or have
            failed.
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#provider-unreachable'
      # Each node counts all payments, so the share is right for their sum too.
      - alert: HoldfastPaymentsFail
        expr: |
          sum by (job, group) (rate(holdfast_payment_attempts_total{outcome="succeeded"}[5m]))
          / sum by (job, group) (rate(holdfast_payment_attempts_total[5m])) < 0.9
          and max by (job, group) (sum by (job, group, instance) (
            increase(holdfast_payment_attempts_total[5m]))) > 20
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Fewer than 90% of payments succeed
          description: '{{ $value | humanizePercentage }} succeeded in the last five minutes.'
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#some-payments-fail'
      - alert: HoldfastCommitsFail
        expr: |
          sum by (job, group) (
            rate(holdfast_commits_total{outcome=~"declined|unavailable|unknown"}[5m]))
          / sum by (job, group) (rate(holdfast_commits_total{outcome!="redirected"}[5m])) > 0.1
          and sum by (job, group) (increase(holdfast_commits_total{outcome!="redirected"}[5m])) > 20
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: More than 10% of buyers who try to pay are told that it failed
          description: >-
            {{ $value | humanizePercentage }} of commits failed in the last five minutes. Check the
            provider's status page too.
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#some-payments-fail'
      - alert: HoldfastCommitsPending
        expr: |
          sum by (job, group) (rate(holdfast_commits_total{outcome="pending"}[5m]))
          / sum by (job, group) (rate(holdfast_commits_total{outcome!="redirected"}[5m])) > 0.1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The payment provider is slow or can't be reached
          description: >-
            {{ $value | humanizePercentage }} of commits are answered before the payment is
            complete.
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#some-payments-fail'
      - alert: HoldfastRefundsDue
        # The second metric lags by up to a few seconds, so while a shop's own refunds pile up,
        # the difference alone is always positive.
        expr: |
          holdfast_refunds_due - holdfast_refunds_due_by_hand > 0
          unless holdfast_refunds_due offset 10s <= holdfast_refunds_due_by_hand
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: Refunds are waiting for the payment provider
          description: '{{ $labels.instance }} reports {{ $value }} refunds.'
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#refunds-due'
      - alert: HoldfastPaymentsOverdue
        expr: holdfast_payments_overdue > 0
        labels: {severity: ticket}
        annotations:
          summary: Seats are kept for payments that a seller has left open too long
          description: '{{ $labels.instance }} reports {{ $value }} such payments.'
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#payments-overdue'
      - alert: HoldfastPayoutsOverdue
        expr: holdfast_payouts_overdue > 0
        labels: {severity: ticket}
        annotations:
          summary: Buyers have waited over a day for refunds that a seller has to pay out
          description: '{{ $labels.instance }} reports {{ $value }} such refunds.'
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#payouts-overdue'
      - alert: HoldfastWebhooksUnmatched
        expr: increase(holdfast_webhooks_unmatched_total[10m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: The payment provider reports payments that the cluster doesn't know
          description: '{{ $labels.instance }} has saved these reports.'
          runbook_url: '{{ $externalLabels.runbook }}/Payments.md#unmatched-webhooks'

  - name: holdfast-storage
    rules:
      - alert: HoldfastDiskFills
        expr: holdfast_disk_free_bytes < clamp_max(holdfast_disk_size_bytes / 4, 20e9)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A node's disk is filling up
          description: '{{ $labels.instance }} has only {{ $value | humanize1024 }}B left.'
          runbook_url: '{{ $externalLabels.runbook }}/Storage.md#a-disk-that-fills-up'
      - alert: HoldfastDiskRefusesWrites
        expr: increase(holdfast_disk_refusals_total[5m]) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A node can't write to its disk
          description: '{{ $labels.instance }} keeps trying to write this file: {{ $labels.file }}.'
          runbook_url: '{{ $externalLabels.runbook }}/Storage.md#a-disk-that-refuses-writes'
      - alert: HoldfastDiskSlow
        expr: histogram_quantile(0.99, rate(holdfast_wal_fsync_duration_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: A node's disk is slow
          description: >-
            1% of syncs on {{ $labels.instance }} take {{ $value | humanizeDuration }} or longer.
          runbook_url: '{{ $externalLabels.runbook }}/Storage.md#a-disk-that-hangs'
      - alert: HoldfastApplyLags
        expr: holdfast_raft_commit_index - holdfast_raft_applied_index > 10000
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: A node is falling behind the cluster
          description: '{{ $labels.instance }} has yet to apply {{ $value }} log entries.'
          runbook_url: '{{ $externalLabels.runbook }}/Storage.md#write-behind-backlog'
      # Half of write_behind_depth_max.
      - alert: HoldfastRowsQueue
        expr: holdfast_queue_depth{queue="write_behind"} > 200000
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: A node writes to its SQLite files too slowly
          description: '{{ $value }} rows are waiting in {{ $labels.instance }}.'
          runbook_url: '{{ $externalLabels.runbook }}/Storage.md#write-behind-backlog'
      - alert: HoldfastFileHeld
        expr: max by (job, group, instance) (holdfast_sqlite_wal_held) == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: Another process keeps reading a node's SQLite file
          description: >-
            The file grows until that process ends. Look for it on the machine of
            {{ $labels.instance }}.
          runbook_url: '{{ $externalLabels.runbook }}/Storage.md#a-reader-that-holds-a-file'
      # Only for clusters that had a backup program in the last week. `up` leaves out the series
      # from before the targets got their `group`.
      - alert: HoldfastBackupLags
        expr: |
          time() - max by (job, group) (
            max_over_time(holdfast_backup_complete_timestamp_seconds[7d]) > 0) > 60
          and on (job, group) up
        for: 1m
        labels: {severity: page}
        annotations:
          summary: The backup is falling behind
          description: >-
            If {{ $labels.job }}{{ with $labels.group }} group {{ . }}{{ end }} lost its disks now,
            you would lose the sales of the last {{ $value | humanizeDuration }}.
          runbook_url: '{{ $externalLabels.runbook }}/Backups.md#if-it-falls-behind'
      - alert: HoldfastProblem
        expr: max by (job, group, code) (holdfast_problems) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: GET /health lists a problem
          description: >-
            {{ $labels.job }}{{ with $labels.group }} group {{ . }}{{ end }} has the problem
            {{ $labels.code }}. The operator's page says what to do.
          runbook_url: '{{ $externalLabels.runbook }}/Monitoring.md#problems'
      # The backup program takes no snapshot on a day without changes.
      - alert: HoldfastNoBackup
        expr: |
          sum by (job, group) (increase(holdfast_backups_total{outcome="given"}[26h])) == 0
          and max by (job, group) (holdfast_raft_term offset 26h) > 0
          and on (job, group) holdfast_raft_term
          unless time() - max by (job, group) (holdfast_backup_complete_timestamp_seconds) < 3600
        labels: {severity: ticket}
        annotations:
          summary: Nobody has taken a backup since yesterday
          description: >-
            No node of {{ $labels.job }}{{ with $labels.group }} group {{ . }}{{ end }} has sent one
            in the last 26 hours.
          runbook_url: '{{ $externalLabels.runbook }}/Backups.md#if-it-falls-behind'

  - name: holdfast-redundancy
    rules:
      # `holdfast-install` starts these programs on each member, and names each backup `node-…`.
      # Any other cluster should keep the number of copies that it had for most of the last day.
      - record: job:holdfast_program_copies:count
        expr: |
          sum by (job, group, program) (
            min by (job, group, program, name) (holdfast_program_report_age_seconds) < bool 30)
      - alert: HoldfastProgramMissing
        expr: |
          job:holdfast_program_copies:count
            < on (job, group) group_left () count by (job, group) (up{job=~"holdfast.*"})
            and on (job, group)
              holdfast_program_report_age_seconds{program="backup", name=~"node-.*"}
          or job:holdfast_program_copies:count
            < quantile_over_time(0.5, job:holdfast_program_copies:count[1d])
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: A machine's backup, copy off site or webhook program is missing
          description: >-
            holdfast-{{ $labels.program }} runs on only {{ $value }} of the machines of
            {{ $labels.job }}{{ with $labels.group }} group {{ . }}{{ end }}.
          runbook_url: '{{ $externalLabels.runbook }}/Monitoring.md#lost-redundancy'
      - alert: HoldfastEdgeDown
        expr: probe_success{job=~"edges-holdfast.*"} == 0 or up{job=~"edges-holdfast.*"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: An edge doesn't answer, or its certificate is invalid
          description: The probe of {{ $labels.instance }} fails, or the blackbox exporter is down.
          runbook_url: '{{ $externalLabels.runbook }}/Monitoring.md#lost-redundancy'
      - alert: HoldfastCertificateExpires
        expr: probe_ssl_earliest_cert_expiry{job=~"edges-holdfast.*"} - time() < 10 * 86400
        labels: {severity: ticket}
        annotations:
          summary: An edge's certificate expires within ten days
          description: '{{ $labels.instance }} has {{ $value | humanizeDuration }} left.'
          runbook_url: '{{ $externalLabels.runbook }}/Monitoring.md#lost-redundancy'
