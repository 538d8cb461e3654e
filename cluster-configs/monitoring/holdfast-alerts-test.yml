# Each alert fires for the cluster `holdfast-ill`, and not for the others, which are almost as bad.
# To run these tests: promtool test rules holdfast-alerts-test.yml
rule_files: [holdfast-alerts.yml]
evaluation_interval: 1m
tests:
  # Fires if 1 in 100 holds fails. Doesn't if that ended or began ten minutes ago.
  - name: HoldfastBudgetBurnsFast
    interval: 1m
    input_series:
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-ill"}
        values: 0+6000x70
      - series: holdfast_holds_total{outcome="unavailable", job="holdfast-ill"}
        values: 0+60x70
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-well-again"}
        values: 0+6000x70
      - series: holdfast_holds_total{outcome="unavailable", job="holdfast-well-again"}
        values: 0+60x60 3636+36x9
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-well-so-far"}
        values: 0+6000x70
      - series: holdfast_holds_total{outcome="unknown", job="holdfast-well-so-far"}
        values: 0x60 240+240x9
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="HoldfastBudgetBurnsFast", alertstate="firing"})
        eval_time: 70m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if 1 in 250 holds fails. Doesn't if that ended or began an hour ago.
  - name: HoldfastBudgetBurns
    interval: 10m
    input_series:
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-ill"}
        values: 0+60000x42
      - series: holdfast_holds_total{outcome="unavailable", job="holdfast-ill"}
        values: 0+240x42
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-well-again"}
        values: 0+60000x42
      - series: holdfast_holds_total{outcome="unavailable", job="holdfast-well-again"}
        values: 0+240x36 8790+150x5
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-well-so-far"}
        values: 0+60000x42
      - series: holdfast_holds_total{outcome="unknown", job="holdfast-well-so-far"}
        values: 0x36 900+900x5
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="HoldfastBudgetBurns", alertstate="firing"})
        eval_time: 7h
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if 1 in 1,000 holds fails. Doesn't if that ended six hours ago, or began an hour ago.
  - name: HoldfastBudgetShrinks
    interval: 10m
    input_series:
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-ill"}
        values: 0+60000x72
      - series: holdfast_holds_total{outcome="unavailable", job="holdfast-ill"}
        values: 0+60x72
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-well-again"}
        values: 0+60000x72
      - series: holdfast_holds_total{outcome="unavailable", job="holdfast-well-again"}
        values: 0+60x36 2184+24x35
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-well-so-far"}
        values: 0+60000x72
      - series: holdfast_holds_total{outcome="unknown", job="holdfast-well-so-far"}
        values: 0x66 288+288x5
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="HoldfastBudgetShrinks", alertstate="firing"})
        eval_time: 12h
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # The node reports it once, and then ends.
  - name: HoldfastOversell
    interval: 1m
    input_series:
      - {series: 'holdfast_oversell_total{job="holdfast-ill"}', values: 0 1 _x30}
      - {series: 'holdfast_oversell_total{job="holdfast-well"}', values: 0x30}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastOversell", alertstate="firing"}[1d]))
        eval_time: 30m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires for a new mismatch. Doesn't for an old one.
  - name: HoldfastPaymentMismatch
    interval: 1m
    input_series:
      - {series: 'holdfast_payment_mismatches_total{job="holdfast-ill"}', values: 0 1x3}
      - {series: 'holdfast_payment_mismatches_total{job="holdfast-well"}', values: 1x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastPaymentMismatch", alertstate="firing"}[1d]))
        eval_time: 3m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastMoneyUnbalanced
    interval: 1m
    input_series:
      - {series: 'holdfast_unbalanced_events{job="holdfast-ill"}', values: 0 1x3}
      - {series: 'holdfast_unbalanced_events{job="holdfast-well"}', values: 0x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastMoneyUnbalanced", alertstate="firing"}[1d]))
        eval_time: 3m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastFilesDamaged
    interval: 1m
    input_series:
      - {series: 'holdfast_files_damaged{job="holdfast-ill"}', values: 0 1x3}
      - {series: 'holdfast_files_damaged{job="holdfast-well"}', values: 0x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastFilesDamaged", alertstate="firing"}[1d]))
        eval_time: 3m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if no node replaces a lost leader. Doesn't if one does within a minute.
  - name: HoldfastNoLeader
    interval: 1m
    input_series:
      - {series: 'holdfast_raft_is_leader{instance="a", job="holdfast-ill"}', values: 1 1 stale}
      - {series: 'holdfast_raft_is_leader{instance="b", job="holdfast-ill"}', values: 0x5}
      - {series: 'up{instance="a", job="holdfast-ill"}', values: 1 1 0x3}
      - {series: 'holdfast_raft_is_leader{instance="a", job="holdfast-well"}', values: 1 1 stale}
      - {series: 'holdfast_raft_is_leader{instance="b", job="holdfast-well"}', values: 0 0 0 1x2}
      - {series: 'up{instance="a", job="holdfast-well"}', values: 1 1 0x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastNoLeader", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastLogInDoubt
    interval: 1m
    input_series:
      - {series: 'holdfast_waits_for_member{member="3", job="holdfast-ill"}', values: 0 1x4}
      - {series: 'holdfast_waits_for_member{member="3", job="holdfast-well"}', values: 0 1 0x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastLogInDoubt", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Group 0 is healthy. Group 1 has lost its leader, and fails so few holds that their share of both
  # groups' holds would pass. Neither misses the other's nodes as peers.
  - name: EachGroupHasItsOwnAlerts
    interval: 1m
    input_series:
      - {series: 'holdfast_raft_is_leader{instance="a", job="holdfast", group="0"}', values: 1x5}
      - {series: 'holdfast_raft_is_leader{instance="b", job="holdfast", group="1"}', values: 0x5}
      - {series: 'holdfast_peers_connected{instance="a", job="holdfast", group="0"}', values: 0x5}
      - {series: 'up{instance="a", job="holdfast", group="0"}', values: 1x5}
      - {series: 'up{instance="b", job="holdfast", group="1"}', values: 1x5}
      - series: holdfast_holds_total{outcome="accepted", job="holdfast", group="0"}
        values: 0+600000x5
      - series: holdfast_holds_total{outcome="unavailable", job="holdfast", group="1"}
        values: 0+600x5
    promql_expr_test:
      - expr: |
          count by (alertname, group) (
            ALERTS{alertname=~".*(NoLeader|PeerMissing|BurnsFast)", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="HoldfastNoLeader", group="1"}', value: 1}
          - {labels: '{alertname="HoldfastBudgetBurnsFast", group="1"}', value: 1}
  # Fires if a node is down for three minutes. Doesn't if it is back within one.
  - name: HoldfastNodeDown
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast-ill"}', values: 1 0x4}
      - {series: 'up{job="holdfast-well"}', values: 1 0 1x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastNodeDown", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if one of two peers is missing. Doesn't if it is missing only for a moment.
  - name: HoldfastPeerMissing
    interval: 1m
    input_series:
      - {series: 'holdfast_peers_connected{instance="a", job="holdfast-ill"}', values: 1x5}
      - {series: 'up{instance="a", job="holdfast-ill"}', values: 1x5}
      - {series: 'up{instance="b", job="holdfast-ill"}', values: 1x5}
      - {series: 'up{instance="c", job="holdfast-ill"}', values: 1x5}
      - {series: 'holdfast_peers_connected{instance="a", job="holdfast-well"}', values: 2 1 2x3}
      - {series: 'up{instance="a", job="holdfast-well"}', values: 1x5}
      - {series: 'up{instance="b", job="holdfast-well"}', values: 1x5}
      - {series: 'up{instance="c", job="holdfast-well"}', values: 1x5}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastPeerMissing", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastPeerFramesMalformed
    interval: 1m
    input_series:
      - {series: 'holdfast_peer_frames_malformed_total{job="holdfast-ill"}', values: 0 1x3}
      - {series: 'holdfast_peer_frames_malformed_total{job="holdfast-well"}', values: 0x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastPeerFramesMalformed", alertstate="firing"}[1d]))
        eval_time: 3m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires at four new terms in ten minutes. Doesn't at three, as in a planned restart.
  - name: HoldfastTermsRise
    interval: 1m
    input_series:
      - {series: 'holdfast_raft_term{job="holdfast-ill"}', values: 5x5 9x5}
      - {series: 'holdfast_raft_term{job="holdfast-well"}', values: 5x5 8x5}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastTermsRise", alertstate="firing"}[1d]))
        eval_time: 11m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if a clock is off by 0.3 s. Doesn't at 0.25 s, or if it is off by more for a moment.
  - name: HoldfastClockDiffers
    interval: 1m
    input_series:
      - {series: 'holdfast_clock_offset_seconds{job="holdfast-ill"}', values: -0.3x5}
      - {series: 'holdfast_clock_offset_seconds{job="holdfast-well"}', values: -0.25 -0.3 -0.25x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastClockDiffers", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastDescriptorsRunOut
    interval: 1m
    input_series:
      - {series: 'process_open_fds{job="holdfast-ill"}', values: 91x5}
      - {series: 'process_max_fds{job="holdfast-ill"}', values: 100x5}
      - {series: 'process_open_fds{job="holdfast-well"}', values: 90 91 90x3}
      - {series: 'process_max_fds{job="holdfast-well"}', values: 100x5}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastDescriptorsRunOut", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if 1 in 50 holds fails. Doesn't if 8 in 1,000 do, and more for a moment.
  - name: HoldfastHoldsUnanswered
    interval: 10s
    input_series:
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-ill"}
        values: 0+980x30
      - series: holdfast_holds_total{outcome="unavailable", job="holdfast-ill"}
        values: 0+20x30
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-well"}
        values: 0+992x30
      - series: holdfast_holds_total{outcome="unknown", job="holdfast-well"}
        values: 0+8x12 204+8x17
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastHoldsUnanswered", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if 1 in 10 holds is refused. Doesn't if 1 in 25 is, and half find their seats taken.
  - name: HoldfastHoldsFail
    interval: 1m
    input_series:
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-ill"}
        values: 0+900x12
      - series: holdfast_holds_total{outcome="refused", job="holdfast-ill"}
        values: 0+100x12
      - series: holdfast_holds_total{outcome="accepted", job="holdfast-well"}
        values: 0+460x12
      - series: holdfast_holds_total{outcome="seats_unavailable", job="holdfast-well"}
        values: 0+500x12
      - series: holdfast_holds_total{outcome="refused", job="holdfast-well"}
        values: 0+40x5 400+40x6
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastHoldsFail", alertstate="firing"}[1d]))
        eval_time: 12m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if 1 in 10 calls has been limited for a minute. Doesn't if 1 in 50 is.
  - name: HoldfastCallersLimited
    interval: 10s
    input_series:
      - series: holdfast_http_request_duration_seconds_count{status="201", job="holdfast-ill"}
        values: 0+1000x30 30900+900x6
      - series: holdfast_http_request_duration_seconds_count{status="429", job="holdfast-ill"}
        values: 0x30 100+100x6
      - series: holdfast_http_request_duration_seconds_count{status="201", job="holdfast-well"}
        values: 0+980x36
      - series: holdfast_http_request_duration_seconds_count{status="429", job="holdfast-well"}
        values: 0+20x36
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="HoldfastCallersLimited", alertstate="firing"})
        eval_time: 6m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastRequestsQueue
    interval: 1m
    input_series:
      - series: holdfast_queue_depth{queue="node_mailbox", job="holdfast-ill"}
        values: 8193x5
      - series: holdfast_queue_depth{queue="node_mailbox", job="holdfast-well"}
        values: 8192 8193 8192x3
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastRequestsQueue", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastLogClockAhead
    interval: 1m
    input_series:
      - {series: 'holdfast_log_clock_ahead_seconds{job="holdfast-ill"}', values: 11x5}
      - {series: 'holdfast_log_clock_ahead_seconds{job="holdfast-well"}', values: 10x5}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastLogClockAhead", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastMemoryFills
    interval: 1m
    input_series:
      - {series: 'holdfast_memory_needed_bytes{job="holdfast-ill"}', values: 61x5}
      - {series: 'holdfast_memory_max_bytes{job="holdfast-ill"}', values: 100x5}
      - {series: 'holdfast_memory_needed_bytes{job="holdfast-well"}', values: 60 61 60x3}
      - {series: 'holdfast_memory_max_bytes{job="holdfast-well"}', values: 100x5}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastMemoryFills", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastMemoryFull
    interval: 1m
    input_series:
      - {series: 'holdfast_memory_full{job="holdfast-ill"}', values: 0 1 0x3}
      - {series: 'holdfast_memory_full{job="holdfast-well"}', values: 0x5}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastMemoryFull", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastEndedHoldsGrow
    interval: 1m
    input_series:
      - {series: 'holdfast_ended_holds_bytes{job="holdfast-ill"}', values: 3.1e9x5}
      - {series: 'holdfast_ended_holds_bytes{job="holdfast-well"}', values: 3e9 3.1e9 3e9x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastEndedHoldsGrow", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires a minute after the program dies. Doesn't if some calls are answered, or if the program was
  # restarted.
  - name: HoldfastPaymentsUnanswered
    interval: 10s
    input_series:
      - series: holdfast_payment_calls_total{outcome="answered", job="holdfast-ill"}
        values: 0+5x12 60x6
      - series: holdfast_payment_calls_total{outcome="unanswered", job="holdfast-ill"}
        values: 0x12 2+2x5
      - series: holdfast_payment_calls_total{outcome="answered", job="holdfast-well"}
        values: 0+1x18
      - series: holdfast_payment_calls_total{outcome="unanswered", job="holdfast-well"}
        values: 0+9x18
      - series: holdfast_payment_calls_total{outcome="answered", job="holdfast-well-again"}
        values: 0+5x12 60x1 65+5x3
      - series: holdfast_payment_calls_total{outcome="unanswered", job="holdfast-well-again"}
        values: 0x12 9 18x4
    promql_expr_test:
      - expr: |
          count by (job) (ALERTS{alertname="HoldfastPaymentsUnanswered", alertstate="firing"})
        eval_time: 3m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if cards no longer succeed while the box office sells, or if a shop's commits all fail.
  # Doesn't if one card a minute succeeds, or if few buyers try.
  - name: HoldfastNobodyPays
    interval: 1m
    input_series:
      - series: holdfast_commits_total{outcome="pending", job="holdfast-ill"}
        values: 0+10x15
      - series: holdfast_payment_attempts_total{outcome="succeeded", job="holdfast-ill"}
        values: 0+9x3 27x11
      - series: holdfast_commits_total{outcome="paying", job="holdfast-ill"}
        values: 0+10x15
      - series: holdfast_commits_total{outcome="paying", job="holdfast-ill-shop"}
        values: 0+9x3 27x11
      - series: holdfast_commits_total{outcome="unavailable", job="holdfast-ill-shop"}
        values: 0x3 10+10x11
      - series: holdfast_commits_total{outcome="pending", job="holdfast-well"}
        values: 0+10x15
      - series: holdfast_payment_attempts_total{outcome="succeeded", job="holdfast-well"}
        values: 0+1x15
      - series: holdfast_commits_total{outcome="pending", job="holdfast-well-at-night"}
        values: 0+3x15
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastNobodyPays", alertstate="firing"}[1d]))
        eval_time: 15m
        exp_samples:
          - {labels: '{job="holdfast-ill"}', value: 1}
          - {labels: '{job="holdfast-ill-shop"}', value: 1}
  # Fires if 15 % are declined. Doesn't if 8 % are, or if all are but only 15 in five minutes.
  - name: HoldfastPaymentsFail
    interval: 1m
    input_series:
      - series: holdfast_payment_attempts_total{outcome="succeeded", job="holdfast-ill"}
        values: 0+85x12
      - series: holdfast_payment_attempts_total{outcome="declined", job="holdfast-ill"}
        values: 0+15x12
      - series: holdfast_payment_attempts_total{outcome="succeeded", job="holdfast-well"}
        values: 0+92x12
      - series: holdfast_payment_attempts_total{outcome="declined", job="holdfast-well"}
        values: 0+8x5 80+8x6
      - series: holdfast_payment_attempts_total{outcome="succeeded", job="holdfast-well-at-night"}
        values: 0x12
      - series: holdfast_payment_attempts_total{outcome="declined", job="holdfast-well-at-night"}
        values: 0+3x12
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastPaymentsFail", alertstate="firing"}[1d]))
        eval_time: 12m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if 15 % fail. Doesn't if 8 % do, or if all do but only 15 in five minutes.
  - name: HoldfastCommitsFail
    interval: 1m
    input_series:
      - series: holdfast_commits_total{outcome="confirmed", job="holdfast-ill"}
        values: 0+85x12
      - series: holdfast_commits_total{outcome="unavailable", job="holdfast-ill"}
        values: 0+15x12
      - series: holdfast_commits_total{outcome="confirmed", job="holdfast-well"}
        values: 0+92x12
      - series: holdfast_commits_total{outcome="unavailable", job="holdfast-well"}
        values: 0+8x5 80+8x6
      - series: holdfast_commits_total{outcome="declined", job="holdfast-well-at-night"}
        values: 0+3x12
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastCommitsFail", alertstate="firing"}[1d]))
        eval_time: 12m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if 15 % are pending. Doesn't if 8 % are.
  - name: HoldfastCommitsPending
    interval: 1m
    input_series:
      - series: holdfast_commits_total{outcome="confirmed", job="holdfast-ill"}
        values: 0+85x12
      - series: holdfast_commits_total{outcome="pending", job="holdfast-ill"}
        values: 0+15x12
      - series: holdfast_commits_total{outcome="confirmed", job="holdfast-well"}
        values: 0+92x12
      - series: holdfast_commits_total{outcome="pending", job="holdfast-well"}
        values: 0+8x5 80+8x6
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastCommitsPending", alertstate="firing"}[1d]))
        eval_time: 12m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if a refund stays unconfirmed. Doesn't if it is confirmed after nine minutes.
  - name: HoldfastRefundsDue
    interval: 1m
    input_series:
      - {series: 'holdfast_refunds_due{job="holdfast-ill"}', values: 1x15}
      - {series: 'holdfast_refunds_due_by_hand{job="holdfast-ill"}', values: 0x15}
      - {series: 'holdfast_refunds_due{job="holdfast-well"}', values: 1x8 0x6}
      - {series: 'holdfast_refunds_due_by_hand{job="holdfast-well"}', values: 0x15}
      - {series: 'holdfast_refunds_due{job="holdfast-cash"}', values: 1x15}
      - {series: 'holdfast_refunds_due_by_hand{job="holdfast-cash"}', values: 1x15}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastRefundsDue", alertstate="firing"}[1d]))
        eval_time: 15m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastProblem
    interval: 1m
    input_series:
      - {series: 'holdfast_problems{code="mail_failing", job="holdfast-ill"}', values: 0 1x3}
      - {series: 'holdfast_problems{code="mail_failing", job="holdfast-well"}', values: 0x4}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastProblem", alertstate="firing"}[1d]))
        eval_time: 4m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastPaymentsOverdue
    interval: 1m
    input_series:
      - {series: 'holdfast_payments_overdue{job="holdfast-ill"}', values: 0 1x3}
      - {series: 'holdfast_payments_overdue{job="holdfast-well"}', values: 0x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastPaymentsOverdue", alertstate="firing"}[1d]))
        eval_time: 3m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastPayoutsOverdue
    interval: 1m
    input_series:
      - {series: 'holdfast_payouts_overdue{job="holdfast-ill"}', values: 0 1x3}
      - {series: 'holdfast_payouts_overdue{job="holdfast-well"}', values: 0x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastPayoutsOverdue", alertstate="firing"}[1d]))
        eval_time: 3m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires for a new webhook. Doesn't for an old one.
  - name: HoldfastWebhooksUnmatched
    interval: 1m
    input_series:
      - {series: 'holdfast_webhooks_unmatched_total{job="holdfast-ill"}', values: 0x10 1x4}
      - {series: 'holdfast_webhooks_unmatched_total{job="holdfast-well"}', values: 1x15}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastWebhooksUnmatched", alertstate="firing"}[1d]))
        eval_time: 15m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastDiskFills
    interval: 1m
    input_series:
      - {series: 'holdfast_disk_free_bytes{job="holdfast-ill"}', values: 24x5}
      - {series: 'holdfast_disk_size_bytes{job="holdfast-ill"}', values: 100x5}
      - {series: 'holdfast_disk_free_bytes{job="holdfast-well"}', values: 25 24 25x3}
      - {series: 'holdfast_disk_size_bytes{job="holdfast-well"}', values: 100x5}
      - {series: 'holdfast_disk_free_bytes{job="holdfast-well-and-large"}', values: 21e9x5}
      - {series: 'holdfast_disk_size_bytes{job="holdfast-well-and-large"}', values: 1e12x5}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastDiskFills", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires while the disk keeps refusing writes. Doesn't if it refused one long ago.
  - name: HoldfastDiskRefusesWrites
    interval: 1m
    input_series:
      - {series: 'holdfast_disk_refusals_total{file="log", job="holdfast-ill"}', values: 0+1x12}
      - {series: 'holdfast_disk_refusals_total{file="log", job="holdfast-well"}', values: 1x12}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastDiskRefusesWrites", alertstate="firing"}[1d]))
        eval_time: 12m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if 1 in 50 syncs takes more than 0.1 s. Doesn't if 1 in 200 does.
  - name: HoldfastDiskSlow
    interval: 1m
    input_series:
      - series: holdfast_wal_fsync_duration_seconds_bucket{le="0.1", job="holdfast-ill"}
        values: 0+980x12
      - series: holdfast_wal_fsync_duration_seconds_bucket{le="0.25", job="holdfast-ill"}
        values: 0+1000x12
      - series: holdfast_wal_fsync_duration_seconds_bucket{le="+Inf", job="holdfast-ill"}
        values: 0+1000x12
      - series: holdfast_wal_fsync_duration_seconds_bucket{le="0.1", job="holdfast-well"}
        values: 0+995x5 5900+995x6
      - series: holdfast_wal_fsync_duration_seconds_bucket{le="0.25", job="holdfast-well"}
        values: 0+1000x12
      - series: holdfast_wal_fsync_duration_seconds_bucket{le="+Inf", job="holdfast-well"}
        values: 0+1000x12
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastDiskSlow", alertstate="firing"}[1d]))
        eval_time: 12m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastApplyLags
    interval: 1m
    input_series:
      - {series: 'holdfast_raft_commit_index{job="holdfast-ill"}', values: 20001x5}
      - {series: 'holdfast_raft_applied_index{job="holdfast-ill"}', values: 10000x5}
      - {series: 'holdfast_raft_commit_index{job="holdfast-well"}', values: 20000 20001 20000x3}
      - {series: 'holdfast_raft_applied_index{job="holdfast-well"}', values: 10000x5}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastApplyLags", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  - name: HoldfastRowsQueue
    interval: 1m
    input_series:
      - series: holdfast_queue_depth{queue="write_behind", job="holdfast-ill"}
        values: 200001x5
      - series: holdfast_queue_depth{queue="write_behind", job="holdfast-well"}
        values: 200000 200001 200000x3
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastRowsQueue", alertstate="firing"}[1d]))
        eval_time: 5m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if a file is held for six minutes. Doesn't if it is held for four.
  - name: HoldfastFileHeld
    interval: 1m
    input_series:
      - {series: 'holdfast_sqlite_wal_held{shard="00", job="holdfast-ill"}', values: 1x8}
      - {series: 'holdfast_sqlite_wal_held{shard="00", job="holdfast-well"}', values: 1x4 0x3}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastFileHeld", alertstate="firing"}[1d]))
        eval_time: 8m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires if the backup program stops, also after the nodes have restarted. Doesn't if it keeps up
  # through one node, or if there has never been one.
  - name: HoldfastBackupLags
    interval: 1m
    input_series:
      - series: holdfast_backup_complete_timestamp_seconds{job="holdfast-ill"}
        values: 0+60x3 0x5
      - series: holdfast_backup_complete_timestamp_seconds{job="holdfast-well", instance="1"}
        values: 0+60x9
      - series: holdfast_backup_complete_timestamp_seconds{job="holdfast-well", instance="2"}
        values: 60x9
      - series: holdfast_backup_complete_timestamp_seconds{job="holdfast-well-without"}
        values: 0x9
      - series: holdfast_backup_complete_timestamp_seconds{job="holdfast-well-relabelled"}
        values: 0+60x2 stale
      - {series: 'up{job="holdfast-ill"}', values: 1x9}
      - {series: 'up{job="holdfast-well"}', values: 1x9}
      - {series: 'up{job="holdfast-well-without"}', values: 1x9}
      - {series: 'up{job="holdfast-well-relabelled"}', values: 1x2 stale}
      - {series: 'up{job="holdfast-well-relabelled", group="0"}', values: _x3 1x6}
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastBackupLags", alertstate="firing"}[1d]))
        eval_time: 9m
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires after 27 hours without a backup. Doesn't if there was one 25 hours ago, if the cluster is
  # only 25 hours old, or if a backup program keeps up.
  - name: HoldfastNoBackup
    interval: 10m
    input_series:
      - series: holdfast_backups_total{outcome="given", job="holdfast-ill"}
        values: 0x162
      - series: holdfast_raft_term{job="holdfast-ill"}
        values: 1x162
      - series: holdfast_backups_total{outcome="given", job="holdfast-well"}
        values: 0x12 1x149
      - series: holdfast_raft_term{job="holdfast-well"}
        values: 1x162
      - series: holdfast_backups_total{outcome="given", job="holdfast-well-so-far"}
        values: _x12 0x149
      - series: holdfast_raft_term{job="holdfast-well-so-far"}
        values: _x12 1x149
      - series: holdfast_backups_total{outcome="given", job="holdfast-well-followed"}
        values: 0x162
      - series: holdfast_raft_term{job="holdfast-well-followed"}
        values: 1x162
      - series: holdfast_backup_complete_timestamp_seconds{job="holdfast-well-followed"}
        values: 0+600x162
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastNoBackup", alertstate="firing"}[1d]))
        eval_time: 27h
        exp_samples: [{labels: '{job="holdfast-ill"}', value: 1}]
  # Fires while there is no job of that name, and stops when there is one.
  - name: HoldfastUnwatched
    interval: 1m
    input_series:
      - {series: 'up{job="node"}', values: 1x10}
      - {series: 'up{job="holdfast-well"}', values: _x4 1x5}
    promql_expr_test:
      - expr: ALERTS{alertname="HoldfastUnwatched", alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertname="HoldfastUnwatched", alertstate="firing", severity="page"}
            value: 1
      - expr: ALERTS{alertname="HoldfastUnwatched", alertstate="firing"}
        eval_time: 6m

  # A shop takes the money itself, at 5,000 holds and 2,000 commits a second. It has an election in
  # the tenth minute. Then it cancels 40,000 orders one by one, and pays them back within an hour.
  # A node counts the refunds by hand only every two seconds, so that gauge lags.
  - name: a shop with its own checkout
    interval: 1m
    input_series:
      - {series: 'holdfast_holds_total{outcome="accepted", job="holdfast"}', values: 0+300000x80}
      - {series: 'holdfast_holds_total{outcome="unknown", job="holdfast"}', values: 0x9 500x70}
      - {series: 'holdfast_commits_total{outcome="paying", job="holdfast"}', values: 0+120000x80}
      - {series: 'holdfast_commits_total{outcome="pending", job="holdfast"}', values: 0x80}
      - {series: 'holdfast_commits_total{outcome="unknown", job="holdfast"}', values: 0x9 200x70}
      - series: holdfast_payment_attempts_total{outcome="succeeded", job="holdfast"}
        values: 0x80
      - series: holdfast_refunds_due{job="holdfast"}
        values: 0x19 0+1000x20 19500-500x39
      - series: holdfast_refunds_due_by_hand{job="holdfast"}
        values: 0x20 980+1000x19 19510-500x38 0
    promql_expr_test:
      - expr: |
          count by (alertname) (max_over_time(ALERTS{alertstate="firing", job="holdfast"}[1d]))
        eval_time: 80m

  # Fires if a site's machine has never had a backup, or if any cluster loses a standby. Doesn't
  # during a restart, or for a cluster that was set up with one backup.
  - name: HoldfastProgramMissing
    interval: 1m
    input_series:
      - series: >-
          holdfast_program_report_age_seconds{
          job="holdfast-ill", program="backup", name="node-1"}
        values: 1x9
      - series: >-
          holdfast_program_report_age_seconds{
          job="holdfast-ill-standby", program="webhooks", name="a"}
        values: 1x9
      - series: >-
          holdfast_program_report_age_seconds{
          job="holdfast-ill-standby", program="webhooks", name="b"}
        values: 1x5 60+60x3
      - series: >-
          holdfast_program_report_age_seconds{
          job="holdfast-well", program="backup", name="node-1"}
        values: 1x9
      - series: >-
          holdfast_program_report_age_seconds{
          job="holdfast-well", program="backup", name="node-2"}
        values: 1x4 60 1x3
      - series: >-
          holdfast_program_report_age_seconds{
          job="holdfast-well-alone", program="backup", name="5e"}
        values: 1x9
      - series: up{job="holdfast-ill", instance="1"}
        values: 1x9
      - series: up{job="holdfast-ill", instance="2"}
        values: 1x9
      - series: up{job="holdfast-well", instance="1"}
        values: 1x9
      - series: up{job="holdfast-well", instance="2"}
        values: 1x9
      - series: up{job="holdfast-well-alone", instance="1"}
        values: 1x9
      - series: up{job="holdfast-well-alone", instance="2"}
        values: 1x9
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastProgramMissing", alertstate="firing"}[1d]))
        eval_time: 9m
        exp_samples:
          - {labels: '{job="holdfast-ill"}', value: 1}
          - {labels: '{job="holdfast-ill-standby"}', value: 1}
  # Fires if the probe or the exporter fails. Doesn't for one failure.
  - name: HoldfastEdgeDown
    interval: 1m
    input_series:
      - series: probe_success{job="edges-holdfast-ill"}
        values: 1 0x8
      - series: up{job="edges-holdfast-ill-exporter"}
        values: 1 0x8
      - series: probe_success{job="edges-holdfast-well"}
        values: 1 0 1x7
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastEdgeDown", alertstate="firing"}[1d]))
        eval_time: 9m
        exp_samples:
          - {labels: '{job="edges-holdfast-ill"}', value: 1}
          - {labels: '{job="edges-holdfast-ill-exporter"}', value: 1}
  # Fires with 9 days left, and not with 14, just after a certificate of 45 days is due for renewal.
  - name: HoldfastCertificateExpires
    interval: 1m
    input_series:
      - series: probe_ssl_earliest_cert_expiry{job="edges-holdfast-ill"}
        values: 777600x9
      - series: probe_ssl_earliest_cert_expiry{job="edges-holdfast-well"}
        values: 1209600x9
    promql_expr_test:
      - expr: |
          count by (job) (
            max_over_time(ALERTS{alertname="HoldfastCertificateExpires", alertstate="firing"}[1d]))
        eval_time: 9m
        exp_samples:
          - {labels: '{job="edges-holdfast-ill"}', value: 1}
  # What people are told. The link begins with the label `runbook` from prometheus.yml.
  - interval: 1m
    external_labels:
      runbook: https://git.example.net/holdfast/Runbook
    input_series:
      - {series: 'holdfast_holds_total{outcome="accepted", job="holdfast"}', values: 0+980x10}
      - {series: 'holdfast_holds_total{outcome="unknown", job="holdfast"}', values: 0+20x10}
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastBudgetBurnsFast
        exp_alerts:
          - exp_labels: {severity: page, job: holdfast}
            exp_annotations:
              summary: >-
                So many holds fail that the month's error budget will be gone in two days
              description: 2% of holds failed in the last hour.
              runbook_url: https://git.example.net/holdfast/Runbook/Cluster.md#some-holds-fail
