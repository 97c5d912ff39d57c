# promtool test rules dashboards/alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a run that stands still is reported after ten minutes, an idle server never
    interval: 15s
    input_series:
      - { series: 'laconic_run_active{job="laconic", instance="s:9551"}', values: "1x80" }
      - { series: 'laconic_rounds_total{job="laconic", instance="s:9551"}', values: "0+10x19 200x60" }
      - { series: 'laconic_run_active{job="laconic", instance="idle:9551"}', values: "0x80" }
      - { series: 'laconic_rounds_total{job="laconic", instance="idle:9551"}', values: "7x80" }
    alert_rule_test:
      - { eval_time: 5m, alertname: LaconicNoProgress }
      - { eval_time: 14m, alertname: LaconicNoProgress }
      - eval_time: 16m
        alertname: LaconicNoProgress
        exp_alerts:
          - exp_labels: { severity: critical, job: laconic, instance: "s:9551" }
            exp_annotations:
              summary: A run makes no progress.
              description: No round has closed at s:9551 for ten minutes, and no answer is missing. The server itself is at it, or waits for members.

  - name: a script is judged by its steps, although its rounds are reported rarely
    interval: 15s
    input_series:
      - { series: 'laconic_run_active{job="laconic", instance="s:9551"}', values: "1x140" }
      - { series: 'laconic_rounds_total{job="laconic", instance="s:9551"}', values: "0x140" }
      - { series: 'laconic_script_step{job="laconic", instance="s:9551"}', values: "0+10x80 800x60" }
    alert_rule_test:
      - { eval_time: 19m, alertname: LaconicNoProgress }
      - { eval_time: 29m, alertname: LaconicNoSteps }
      - eval_time: 31m
        alertname: LaconicNoSteps
        exp_alerts:
          - exp_labels: { severity: critical, job: laconic, instance: "s:9551" }
            exp_annotations:
              summary: A run takes no steps.
              description: The training loops of the run at s:9551 have taken no step for ten minutes.

  - name: a lost worker is reported after ten seconds, and until it is back
    interval: 15s
    input_series:
      - { series: 'laconic_workers_lost{job="laconic", instance="s:9551"}', values: "0x8 1 0x10 2x20 0x20" }
    alert_rule_test:
      - { eval_time: 135s, alertname: LaconicWorkerLost }
      - eval_time: 7m
        alertname: LaconicWorkerLost
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: "s:9551" }
            exp_annotations:
              summary: A worker is lost.
              description: The run at s:9551 lacks 2 of its workers.
      - { eval_time: 12m, alertname: LaconicWorkerLost }

  - name: a run that waits for answers is reported by that name only
    interval: 15s
    input_series:
      - { series: 'laconic_run_active{job="laconic", instance="s:9551"}', values: "1x80" }
      - { series: 'laconic_rounds_total{job="laconic", instance="s:9551"}', values: "0+10x19 200x60" }
      - { series: 'laconic_incidents_total{job="laconic", instance="s:9551", kind="asked_again"}', values: "0x20 1+1x60" }
    alert_rule_test:
      - { eval_time: 16m, alertname: LaconicNoProgress }
      - eval_time: 16m
        alertname: LaconicAnswersMissing
        exp_alerts:
          - exp_labels: { severity: critical, job: laconic, instance: "s:9551" }
            exp_annotations:
              summary: A run waits for answers.
              description: "No round has closed at s:9551 for ten minutes: too few workers or peers answer."

  - name: a certificate is reported two weeks before it expires, none never
    interval: 15s
    input_series:
      - { series: 'laconic_certificate_left_seconds{job="laconic", instance="w:9561"}', values: "1209700-15x40" }
      - { series: 'laconic_certificate_left_seconds{job="laconic", instance="s:9551"}', values: "NaN NaN NaN NaN NaN NaN NaN NaN" }
    alert_rule_test:
      - { eval_time: 1m, alertname: LaconicCertificateExpires }
      - eval_time: 5m
        alertname: LaconicCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: "w:9561" }
            exp_annotations:
              summary: A certificate expires soon.
              description: "The certificate of w:9561 expires in 13d 23h 56m 40s; then nobody lets it connect."

  - name: a response rate below a half is reported after five minutes, NaN never
    interval: 15s
    input_series:
      - { series: 'laconic_response_rate{job="laconic", instance="s:9551"}', values: "0.75x20 0.25x40" }
      - { series: 'laconic_response_rate{job="laconic", instance="idle:9551"}', values: "NaN NaN NaN NaN NaN NaN NaN NaN" }
    alert_rule_test:
      - { eval_time: 1m, alertname: LaconicLowResponseRate }
      - { eval_time: 9m, alertname: LaconicLowResponseRate }
      - eval_time: 11m
        alertname: LaconicLowResponseRate
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: "s:9551" }
            exp_annotations:
              summary: Most asked workers do not answer in time.
              description: Only 25% of the workers asked by s:9551 answer before their round closes.

  - name: one digest mismatch is reported at once, other incidents are not
    interval: 15s
    input_series:
      - { series: 'laconic_incidents_total{job="laconic", instance="s:9551", kind="digest_mismatch"}', values: "0x20 1x20" }
      - { series: 'laconic_incidents_total{job="laconic", instance="s:9551", kind="late"}', values: "0+9x40" }
    alert_rule_test:
      - { eval_time: 5m, alertname: LaconicDigestMismatch }
      - eval_time: 6m
        alertname: LaconicDigestMismatch
        exp_alerts:
          - exp_labels: { severity: critical, job: laconic, instance: "s:9551", kind: digest_mismatch }
            exp_annotations:
              summary: Two copies of one vector differ.
              description: Copies that must be equal bit for bit differed in a run at s:9551.

  - name: a storm of repairs is a share of all payloads
    interval: 15s
    input_series:
      - { series: 'laconic_resync_payload_bytes_total{job="laconic", instance="s:9551"}', values: "0+1x40 40+50x40" }
      - { series: 'laconic_payload_bytes_total{job="laconic", instance="s:9551", direction="up"}', values: "0+50x80" }
      - { series: 'laconic_payload_bytes_total{job="laconic", instance="s:9551", direction="down"}', values: "0+50x80" }
      - { series: 'laconic_payload_bytes_total{job="laconic", instance="s:9551", direction="gossip"}', values: "0x80" }
    alert_rule_test:
      - { eval_time: 10m, alertname: LaconicResyncStorm }
      - eval_time: 20m
        alertname: LaconicResyncStorm
        exp_alerts:
          - exp_labels: { severity: warning, instance: "s:9551" }
            exp_annotations:
              summary: Much of what is sent is repair.
              description: 50% of the payloads of s:9551's run bring nodes up to date that lost something.

  - name: a checkpoint of more than 15 minutes is too old, none is not
    interval: 15s
    input_series:
      - { series: 'laconic_checkpoint_age_seconds{job="laconic", instance="s:9551"}', values: "0+15x80" }
      - { series: 'laconic_checkpoint_age_seconds{job="laconic", instance="w:9561"}', values: "NaN NaN NaN NaN NaN NaN NaN NaN" }
    alert_rule_test:
      - { eval_time: 15m, alertname: LaconicCheckpointTooOld }
      - eval_time: 16m
        alertname: LaconicCheckpointTooOld
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: "s:9551" }
            exp_annotations:
              summary: The newest checkpoint is old.
              description: s:9551 wrote its newest checkpoint 16m 0s ago; a crash loses that much work.

  - name: peers that drift apart are reported, those that begin at one point are not
    interval: 15s
    input_series:
      - { series: 'laconic_consensus_distance{job="laconic", instance="s:9551"}', values: "0x4 0.01x20 1x60" }
      - { series: 'laconic_consensus_distance{job="laconic", instance="t:9551"}', values: "0x4 0.01x80" }
    alert_rule_test:
      - { eval_time: 5m, alertname: LaconicConsensusDiverging }
      - eval_time: 13m
        alertname: LaconicConsensusDiverging
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: "s:9551" }
            exp_annotations:
              summary: The peers drift apart.
              description: The consensus distance at s:9551 is 100 times its least value of the last 15 minutes.

  - name: runs that diverge or fail
    interval: 15s
    input_series:
      - { series: 'laconic_runs_total{job="laconic", instance="s:9551", outcome="stopped"}', values: "0x20 1x20" }
      - { series: 'laconic_runs_total{job="laconic", instance="s:9551", outcome="diverged"}', values: "0x40 1x20" }
      - { series: 'laconic_runs_total{job="laconic", instance="s:9551", outcome="failed"}', values: "0x20 1x40" }
      - { series: 'laconic_runs_total{job="laconic", instance="t:9551", outcome="cancelled"}', values: "0x20 1x40" }
    alert_rule_test:
      - { eval_time: 6m, alertname: LaconicRunDiverged }
      - eval_time: 11m
        alertname: LaconicRunDiverged
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: "s:9551", outcome: diverged }
            exp_annotations:
              summary: A run diverged.
              description: In a run at s:9551 the loss was beyond float32, or a vector was not finite.
      - eval_time: 6m
        alertname: LaconicRunFailed
        exp_alerts:
          - exp_labels: { severity: critical, job: laconic, instance: "s:9551", outcome: failed }
            exp_annotations:
              summary: A run could not be finished.
              description: A run at s:9551 ended before a stop criterion was met.

  - name: a run that ends well, and one whose machine dies
    interval: 15s
    input_series:
      - { series: 'up{job="laconic", instance="good", lifetime="run"}', values: 1x4 0x20 }
      - { series: 'laconic_run_active{instance="good"}', values: 1x3 0 stale }
      - { series: 'up{job="laconic", instance="dead", lifetime="run"}', values: 1x4 0x20 }
      - { series: 'laconic_run_active{instance="dead"}', values: 1x4 stale }
    alert_rule_test:
      - eval_time: 4m
        alertname: LaconicMemberDown
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: dead, lifetime: run }
            exp_annotations:
              summary: A member does not answer.
              description: Prometheus cannot scrape dead.

  - name: a takeover before a good end, and a run without machines
    interval: 15s
    input_series:
      - { series: 'laconic_leader{cluster="a", instance="0"}', values: 0 1x8 stale }
      - { series: 'laconic_leader_term{cluster="a", instance="0"}', values: 0 1x8 stale }
      - { series: 'laconic_leader{cluster="a", instance="1"}', values: 0x10 1x8 stale }
      - { series: 'laconic_leader_term{cluster="a", instance="1"}', values: 0 1x9 2x8 stale }
      - { series: 'laconic_keeper_run{cluster="a", state="unfinished"}', values: 1x19 0x60 }
      - { series: 'laconic_keeper_run{cluster="b", state="unfinished"}', values: 1x80 }
    alert_rule_test:
      - { eval_time: 2m, alertname: LaconicTakeover }
      - eval_time: 4m
        alertname: LaconicTakeover
        exp_alerts:
          - exp_labels: { severity: warning, cluster: a }
            exp_annotations:
              summary: A standby has taken over.
              description: The run a has lost its leader, and goes on in term 2.
      - { eval_time: 6m, alertname: LaconicTakeover }
      - eval_time: 19m
        alertname: LaconicNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, cluster: b }
            exp_annotations:
              summary: An unfinished run has no leader.
              description: No machine has led the run b for ten minutes.

  - name: a pod of the chart that is not replaced
    interval: 15s
    input_series:
      - { series: 'laconic_workers_lost{cluster="a", instance="0"}', values: 0x4 1x60 }
      - { series: 'laconic_standbys{cluster="a", instance="0"}', values: 2x4 0x60 }
      - { series: 'laconic_keeper_run{cluster="a", state="unfinished"}', values: 1x65 }
      - { series: 'laconic_response_rate{cluster="a", instance="0"}', values: 0.25x65 }
      - { series: 'laconic_frames_dropped_total{instance="1", cause="transport"}', values: 0+100x4 stale }
    alert_rule_test:
      - { eval_time: 2m, alertname: LaconicMessagesLost }
      - { eval_time: 8m, alertname: LaconicLowResponseRate }
      - { eval_time: 8m, alertname: LaconicWorkerLost }
      - eval_time: 13m
        alertname: LaconicNoStandby
        exp_alerts:
          - exp_labels: { severity: warning, cluster: a, instance: "0" }
            exp_annotations:
              summary: A run has lost its standbys.
              description: The run at 0 would wait if its leader were lost, too.

  - name: members that are away
    interval: 15s
    input_series:
      - { series: 'laconic_members{job="laconic", instance="s:9551", state="unreachable"}', values: "0x8 1x20" }
      - { series: 'laconic_members{job="laconic", instance="s:9551", state="reachable"}', values: "4x8 3x20" }
      - { series: 'up{job="laconic", instance="w:9561"}', values: "1x8 0x20" }
      - { series: 'up{job="laconic", instance="s:9551"}', values: "1x28" }
    alert_rule_test:
      - { eval_time: 2m, alertname: LaconicMemberUnreachable }
      - { eval_time: 2m, alertname: LaconicMemberDown }
      - eval_time: 4m
        alertname: LaconicMemberUnreachable
        exp_alerts:
          - exp_labels: { severity: warning, instance: "s:9551" }
            exp_annotations:
              summary: A member cannot reach another.
              description: s:9551 cannot reach 1 members of its cluster.
      - eval_time: 4m
        alertname: LaconicMemberDown
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: "w:9561" }
            exp_annotations:
              summary: A member does not answer.
              description: Prometheus cannot scrape w:9561.

  - name: a cluster of which Prometheus finds nobody
    interval: 15s
    input_series:
      - { series: 'up{job="other", instance="w:9561"}', values: "1x40" }
    alert_rule_test:
      - { eval_time: 4m, alertname: LaconicNoMembers }
      - eval_time: 6m
        alertname: LaconicNoMembers
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Prometheus knows no member.
              description: The scrape configuration finds nobody to ask, so that no other alert can fire.

  - name: messages that are lost are named by cause
    interval: 15s
    input_series:
      - { series: 'laconic_frames_dropped_total{job="laconic", instance="w:9561", cause="queue"}', values: "0x40 24x40" }
      - { series: 'laconic_frames_dropped_total{job="laconic", instance="w:9561", cause="transport"}', values: "0x40 3x40" }
    alert_rule_test:
      - { eval_time: 9m, alertname: LaconicMessagesLost }
      - eval_time: 15m
        alertname: LaconicMessagesLost
        exp_alerts:
          - exp_labels: { severity: warning, instance: "w:9561", cause: queue }
            exp_annotations:
              summary: Messages are lost at a member.
              description: "w:9561 lost 24 messages in ten minutes, cause: queue."

  - name: a run that compresses nothing
    interval: 15s
    input_series:
      - { series: 'laconic_payoff_ratio{job="laconic", instance="w:9561"}', values: "0x80" }
      - { series: 'laconic_step_seconds_sum{job="laconic", instance="w:9561", phase="compress"}', values: "0+2x80" }
      - { series: 'laconic_step_seconds_count{job="laconic", instance="w:9561", phase="compress"}', values: "0+150x80" }
      - { series: 'laconic_compression_ratio{job="laconic", instance="s:9551"}', values: "1x80" }
    alert_rule_test:
      - { eval_time: 17m, alertname: LaconicCompressionDoesNotPay }

  - name: a worker that mostly waits, until the run ends
    interval: 15s
    input_series:
      - { series: 'laconic_node_time_share{job="laconic", instance="s:9551", node="0", state="train"}', values: "0.9x80" }
      - { series: 'laconic_node_time_share{job="laconic", instance="s:9551", node="0", state="link_wait"}', values: "0.1x80" }
      - { series: 'laconic_node_time_share{job="laconic", instance="s:9551", node="1", state="train"}', values: "0.3x80" }
      - { series: 'laconic_run_active{job="laconic", instance="s:9551"}', values: "1x60 0x20" }
    alert_rule_test:
      - { eval_time: 9m, alertname: LaconicWorkerMostlyWaits }
      - eval_time: 11m
        alertname: LaconicWorkerMostlyWaits
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: "s:9551", node: "1", state: train }
            exp_annotations:
              summary: A worker mostly waits.
              description: Worker 1 trains for only 30% of its time.
      - { eval_time: 17m, alertname: LaconicWorkerMostlyWaits }

  # w: 10 steps a second of 20 ms each; toy: 1000 of 0.1 ms; past: no step any more.
  - name: compression that costs more than it saves, where that takes time
    interval: 15s
    input_series:
      - { series: 'laconic_payoff_ratio{job="laconic", instance="w:9561"}', values: "0.5x80" }
      - { series: 'laconic_step_seconds_sum{job="laconic", instance="w:9561", phase="compress"}', values: "0+2x80" }
      - { series: 'laconic_step_seconds_sum{job="laconic", instance="w:9561", phase="encode"}', values: "0+1x80" }
      - { series: 'laconic_step_seconds_count{job="laconic", instance="w:9561", phase="compress"}', values: "0+150x80" }
      - { series: 'laconic_payoff_ratio{job="laconic", instance="toy:9561"}', values: "0.000431x80" }
      - { series: 'laconic_step_seconds_sum{job="laconic", instance="toy:9561", phase="compress"}', values: "0+1.5x80" }
      - { series: 'laconic_step_seconds_count{job="laconic", instance="toy:9561", phase="compress"}', values: "0+15000x80" }
      - { series: 'laconic_payoff_ratio{job="laconic", instance="past:9561"}', values: "0.5x80" }
      - { series: 'laconic_step_seconds_sum{job="laconic", instance="past:9561", phase="compress"}', values: "60x80" }
      - { series: 'laconic_step_seconds_count{job="laconic", instance="past:9561", phase="compress"}', values: "150x80" }
      - { series: 'laconic_payoff_ratio{job="laconic", instance="s:9551"}', values: "NaN NaN NaN NaN NaN NaN NaN NaN" }
    alert_rule_test:
      - { eval_time: 14m, alertname: LaconicCompressionDoesNotPay }
      - eval_time: 17m
        alertname: LaconicCompressionDoesNotPay
        exp_alerts:
          - exp_labels: { severity: info, job: laconic, instance: "w:9561" }
            exp_annotations:
              summary: Compressing takes longer than it saves.
              description: At w:9561 the bits that compression saves would take 50% of the time that it costs.

  - name: a worker whose bad updates recur, and a loss that stays bad
    interval: 1m
    input_series:
      - { series: 'laconic_node_accidents_total{job="laconic", instance="s:9551", node="1", outcome="repaired"}', values: "0 0 2x20" }
      - { series: 'laconic_node_accidents_total{job="laconic", instance="s:9551", node="1", outcome="set_aside"}', values: "0 0 0 0 1x18" }
      - { series: 'laconic_node_info{job="laconic", instance="s:9551", node="1", name="Pune"}', values: "1x22" }
      - { series: 'laconic_script_loss_alarm{job="laconic", instance="s:9551"}', values: "0x5 1x15" }
    alert_rule_test:
      - { eval_time: 1m, alertname: LaconicAccident }
      - eval_time: 3m
        alertname: LaconicAccident
        exp_alerts:
          - exp_labels: { severity: warning, job: laconic, instance: "s:9551", node: "1", name: Pune, outcome: repaired }
            exp_annotations:
              summary: A worker has had a bad update.
              description: An update of Pune in the run at s:9551 was not finite or far too large. The model is healthy.
      - { eval_time: 3m, alertname: LaconicWorkerSetAside }
      - eval_time: 20m
        alertname: LaconicWorkerSetAside
        exp_alerts:
          - exp_labels: { severity: critical, job: laconic, instance: "s:9551", node: "1", name: Pune, outcome: set_aside }
            exp_annotations:
              summary: A worker is set aside.
              description: The run at s:9551 goes on without Pune, whose bad updates have recurred.
      - { eval_time: 3m, alertname: LaconicRunGoneBad }
      - eval_time: 8m
        alertname: LaconicRunGoneBad
        exp_alerts:
          - exp_labels: { severity: critical, job: laconic, instance: "s:9551" }
            exp_annotations:
              summary: A run may have gone bad.
              description: The training loss of the run at s:9551 is far higher than at first.
