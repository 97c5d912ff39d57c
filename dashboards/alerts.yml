# Alert rules for Prometheus; docs/reference/operations.md says what each means and what to do. Tested by alerts-test.yml:
#   promtool test rules dashboards/alerts-test.yml
groups:
  - name: laconic
    rules:
      - alert: LaconicNoProgress
        expr: laconic_run_active == 1 and on (instance) rate(laconic_rounds_total[5m]) == 0 unless on (instance) increase(laconic_incidents_total{kind="asked_again"}[15m]) > 0 unless on (instance) laconic_script_step
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: A run makes no progress.
          description: No round has closed at {{ $labels.instance }} for ten minutes, and no answer is missing. The server itself is at it, or waits for members.
      - alert: LaconicAnswersMissing
        expr: laconic_run_active == 1 and on (instance) rate(laconic_rounds_total[5m]) == 0 and on (instance) increase(laconic_incidents_total{kind="asked_again"}[15m]) > 0 unless on (instance) laconic_script_step
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: A run waits for answers.
          description: "No round has closed at {{ $labels.instance }} for ten minutes: too few workers or peers answer."
      # Slices and gossip report their rounds only at evaluations, so a script is judged by its steps.
      - alert: LaconicNoSteps
        expr: laconic_run_active == 1 and on (instance) changes(laconic_script_step[5m]) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: A run takes no steps.
          description: The training loops of the run at {{ $labels.instance }} have taken no step for ten minutes.

      # The Helm chart replaces a lost pod. So there a lasting lack is a run that was scaled down, or a cluster without room.
      - alert: LaconicWorkerLost
        expr: laconic_workers_lost > 0 unless (changes(laconic_workers_lost[5m]) == 0 and on (cluster) laconic_keeper_run)
        for: 10s
        labels: { severity: warning }
        annotations:
          summary: A worker is lost.
          description: The run at {{ $labels.instance }} lacks {{ $value }} of its workers.

      - alert: LaconicTakeover
        expr: max by (cluster) (laconic_leader_term and laconic_leader == 1) > min_over_time((max by (cluster) (laconic_leader_term and laconic_leader == 1))[5m:15s])
        labels: { severity: warning }
        annotations:
          summary: A standby has taken over.
          description: The run {{ $labels.cluster }} has lost its leader, and goes on in term {{ $value }}.
      - alert: LaconicNoStandby
        expr: laconic_standbys == 0 and on (cluster) max_over_time(laconic_standbys[1d]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: A run has lost its standbys.
          description: The run at {{ $labels.instance }} would wait if its leader were lost, too.
      - alert: LaconicNoLeader
        expr: count by (cluster) (laconic_leader or laconic_keeper_run{state=~"unfinished|failed"} == 1) unless on (cluster) laconic_leader == 1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: An unfinished run has no leader.
          description: No machine has led the run {{ $labels.cluster }} for ten minutes.

      - alert: LaconicAccident
        expr: increase(laconic_node_accidents_total{outcome="repaired"}[10m]) * ignoring (outcome, name) group_left (name) laconic_node_info > 0
        labels: { severity: warning }
        annotations:
          summary: A worker has had a bad update.
          description: An update of {{ $labels.name }} in the run at {{ $labels.instance }} was not finite or far too large. The model is healthy.
      - alert: LaconicWorkerSetAside
        expr: increase(laconic_node_accidents_total{outcome="set_aside"}[1h]) * ignoring (outcome, name) group_left (name) laconic_node_info > 0
        labels: { severity: critical }
        annotations:
          summary: A worker is set aside.
          description: The run at {{ $labels.instance }} goes on without {{ $labels.name }}, whose bad updates have recurred.
      - alert: LaconicRunGoneBad
        expr: laconic_script_loss_alarm == 1
        labels: { severity: critical }
        annotations:
          summary: A run may have gone bad.
          description: The training loss of the run at {{ $labels.instance }} is far higher than at first.
      - alert: LaconicGradientsDeclined
        expr: increase(laconic_incidents_total{kind="declined"}[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: Workers had nothing to send.
          description: In a run at {{ $labels.instance }} a gradient was not finite, or the process that makes gradients failed.
      - alert: LaconicCertificateExpires
        expr: laconic_certificate_left_seconds < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: A certificate expires soon.
          description: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}; then nobody lets it connect."
      - alert: LaconicConnectionsRefused
        expr: increase(laconic_connections_refused_total[10m]) > 3
        labels: { severity: warning }
        annotations:
          summary: Connections are refused.
          description: "{{ $labels.instance }} does not trust who connects, or whom it asks: another authority, an expired certificate, another host. Its log says which."
      # The free places of an elastic run count as workers that do not answer.
      - alert: LaconicLowResponseRate
        expr: laconic_response_rate < 0.5 unless on (cluster) laconic_keeper_run
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Most asked workers do not answer in time.
          description: Only {{ $value | humanizePercentage }} of the workers asked by {{ $labels.instance }} answer before their round closes.
      - alert: LaconicDigestMismatch
        expr: increase(laconic_incidents_total{kind="digest_mismatch"}[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: Two copies of one vector differ.
          description: Copies that must be equal bit for bit differed in a run at {{ $labels.instance }}.
      - alert: LaconicResyncStorm
        expr: sum by (instance) (rate(laconic_resync_payload_bytes_total[5m])) / sum by (instance) (rate(laconic_payload_bytes_total[5m])) > 0.2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Much of what is sent is repair.
          description: "{{ $value | humanizePercentage }} of the payloads of {{ $labels.instance }}'s run bring nodes up to date that lost something."
      - alert: LaconicCheckpointTooOld
        expr: laconic_checkpoint_age_seconds > 900 or laconic_keeper_backup_age_seconds > 3600
        labels: { severity: warning }
        annotations:
          summary: The newest checkpoint is old.
          description: "{{ $labels.instance }} wrote its newest checkpoint {{ $value | humanizeDuration }} ago; a crash loses that much work."
      - alert: LaconicConsensusDiverging
        expr: laconic_consensus_distance / min_over_time((laconic_consensus_distance > 0)[15m:15s]) > 10
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The peers drift apart.
          description: The consensus distance at {{ $labels.instance }} is {{ $value | humanize }} times its least value of the last 15 minutes.
      - alert: LaconicRunDiverged
        expr: increase(laconic_runs_total{outcome="diverged"}[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: A run diverged.
          description: In a run at {{ $labels.instance }} the loss was beyond float32, or a vector was not finite.
      - alert: LaconicRunFailed
        expr: increase(laconic_runs_total{outcome="failed"}[10m]) > 0 or laconic_keeper_run{state="failed"} == 1
        labels: { severity: critical }
        annotations:
          summary: A run could not be finished.
          description: A run at {{ $labels.instance }} ended before a stop criterion was met.
      - alert: LaconicMemberUnreachable
        expr: max by (instance) (laconic_members{state="unreachable"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A member cannot reach another.
          description: "{{ $labels.instance }} cannot reach {{ $value }} members of its cluster."
      # A target with lifetime="run" ends with its run, so it is missed only if that run was still going on.
      - alert: LaconicMemberDown
        expr: up{job="laconic", lifetime!="run"} == 0 or (up{job="laconic"} == 0 and on (instance) last_over_time(laconic_run_active[1d]) == 1)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A member does not answer.
          description: Prometheus cannot scrape {{ $labels.instance }}.
      - alert: LaconicNoMembers
        expr: (count(up{job="laconic"}) or vector(0)) < 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Prometheus knows no member.
          description: The scrape configuration finds nobody to ask, so that no other alert can fire.
      # With the second term, the alert ends with its member.
      - alert: LaconicMessagesLost
        expr: sum by (instance, cause) (increase(laconic_frames_dropped_total[10m]) and laconic_frames_dropped_total) > 10
        labels: { severity: warning }
        annotations:
          summary: Messages are lost at a member.
          description: "{{ $labels.instance }} lost {{ $value | humanize }} messages in ten minutes, cause: {{ $labels.cause }}."
      - alert: LaconicWorkerMostlyWaits
        expr: laconic_node_time_share{state="train"} < 0.5 and on (instance) laconic_run_active == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: A worker mostly waits.
          description: "Worker {{ $labels.node }} trains for only {{ $value | humanizePercentage }} of its time."
      # Where a step compresses for less than a millisecond, nobody would notice. A ratio near 1 is a run that compresses nothing.
      - alert: LaconicCompressionDoesNotPay
        expr: laconic_payoff_ratio < 1 and on (instance) sum by (instance) (rate(laconic_step_seconds_sum{phase=~"compress|encode"}[5m])) / sum by (instance) (rate(laconic_step_seconds_count{phase="compress"}[5m])) > 0.001 unless on (cluster) laconic_compression_ratio < 1.1
        for: 15m
        labels: { severity: info }
        annotations:
          summary: Compressing takes longer than it saves.
          description: "At {{ $labels.instance }} the bits that compression saves would take {{ $value | humanizePercentage }} of the time that it costs."
