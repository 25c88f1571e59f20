# promtool test rules alerts-test.yml
# Each test lists all alerts that fire, so it also shows that the others stay silent.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a restart of three minutes, and the failures of other jobs, cause no alert
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x20}
      - {series: 'up{job="capstan", instance="b"}', values: 1x20}
      - {series: 'up{job="capstan", instance="c"}', values: 1 0 0 0 1x16}
      - {series: 'capstan_member_state{job="capstan", instance="a", member="n3"}', values: 0 2 2 2 0x16}
      - {series: 'capstan_replication_follower_lag{job="capstan", instance="a", shard="s2", follower="n3"}', values: 0 2000 4000 6000 0x16}
      - {series: 'up{job="shop", instance="x"}', values: 0x20}
      - {series: 'jvm_gc_pause_seconds_sum{job="shop", instance="x"}', values: 0+50x20}
    promql_expr_test:
      - {eval_time: 20m, expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', exp_samples: []}

  - name: a broken link and a job that stands still are warnings, although all nodes seem alive
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x12}
      - {series: 'capstan_link_broken{job="capstan", instance="a", member="n2"}', values: 1x12}
      - {series: 'capstan_job_stalled{job="capstan", instance="a"}', values: 1x12}
    promql_expr_test:
      - eval_time: 11m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="CapstanLinkBroken"}', value: 1}
          - {labels: '{alertname="CapstanJobStandsStill"}', value: 1}

  - name: damage is a warning, and critical if no refill follows
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x20}
      - {series: 'capstan_storage_last_damage_timestamp_seconds{job="capstan", instance="a"}', values: 1x20}
      - {series: 'capstan_storage_last_damage_timestamp_seconds{job="capstan", instance="b"}', values: 0x20}
      - {series: 'capstan_storage_awaited_refills{job="capstan", instance="a"}', values: 1x20}
    promql_expr_test:
      - eval_time: 18m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="CapstanStoreDamaged"}', value: 1}
          - {labels: '{alertname="CapstanRefillStuck"}', value: 1}

  - name: a dead node is a warning, and becomes critical because its shards lack a replica
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x20}
      - {series: 'up{job="capstan", instance="b"}', values: 1x20}
      - {series: 'up{job="capstan", instance="c"}', values: 0x20}
      - {series: 'capstan_member_state{job="capstan", instance="a", member="n2"}', values: 0x20}
      - {series: 'capstan_member_state{job="capstan", instance="a", member="n3"}', values: 2x20}
      - {series: 'capstan_replication_follower_lag{job="capstan", instance="a", shard="s2", follower="n2"}', values: 0x20}
      - {series: 'capstan_replication_follower_lag{job="capstan", instance="a", shard="s2", follower="n3"}', values: 0+2000x20}
      - {series: 'capstan_replication_follower_lag{job="capstan", instance="a", shard="s3", follower="n3"}', values: 0x20}
    promql_expr_test:
      - eval_time: 6m
        expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="CapstanNodeDown"}', value: 1}
          - {labels: '{alertname="CapstanNodeUnreachable"}', value: 1}
      - eval_time: 16m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanNodeDown"}', value: 1}
          - {labels: '{alertname="CapstanNodeUnreachable"}', value: 1}
          - {labels: '{alertname="CapstanShardsUnderReplicated"}', value: 1}
    alert_rule_test:
      - eval_time: 16m
        alertname: CapstanShardsUnderReplicated
        exp_alerts:
          - exp_labels: {job: capstan, follower: n3, severity: critical}
            exp_annotations:
              summary: 2 shards have lacked their replica on n3 for 15 minutes.
              description: >-
                Another failure may stop them. Start the node. If its disk is lost, start a node with a new name and run
                `capstan node replace n3 --with NEW`.

  - name: a lost majority is critical within two minutes, and a second cluster does not hide it
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x5}
      - {series: 'up{job="capstan", instance="b"}', values: 0x5}
      - {series: 'up{job="capstan", instance="c"}', values: 0x5}
      - {series: 'capstan_replication_has_leader{job="capstan", instance="a", table="t2", shard="s2"}', values: 0x5}
      - {series: 'up{job="capstan-test", instance="x"}', values: 1x5}
      - {series: 'up{job="capstan-test", instance="y"}', values: 1x5}
      - {series: 'capstan_replication_has_leader{job="capstan-test", instance="x", table="t2", shard="s2"}', values: 1x5}
    promql_expr_test:
      - eval_time: 2m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanHalfOfNodesDown"}', value: 1}
          - {labels: '{alertname="CapstanShardWithoutLeader"}', value: 1}

  - name: a node that is cut off does not make its shards count as leaderless
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x10}
      - {series: 'capstan_replication_has_leader{job="capstan", instance="a", table="t2", shard="s2"}', values: 1x10}
      - {series: 'capstan_replication_has_leader{job="capstan", instance="c", table="t2", shard="s2"}', values: 0x10}
      - {series: 'capstan_shard_without_leader{job="capstan", instance="c"}', values: 1x10}
    promql_expr_test:
      - eval_time: 6m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanReplicasWithoutLeader"}', value: 1}

  - name: a live follower that only falls behind is stuck, one with a varying lag is not
    interval: 15s
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x40}
      - {series: 'capstan_replication_follower_lag{job="capstan", instance="a", shard="s2", follower="n2"}', values: 0+9x5 0+9x5 0+9x5 0+9x5 0+9x5 0+9x5}
      - {series: 'capstan_replication_follower_lag{job="capstan", instance="a", shard="s2", follower="n3"}', values: 0+5x40}
    promql_expr_test:
      - eval_time: 8m
        expr: count by (alertname, follower) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="CapstanReplicaStuck", follower="n3"}', value: 1}

  - name: conflicts do not count as failures, unknown outcomes do
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x30}
      - {series: 'capstan_request_duration_seconds_count{job="capstan", instance="a", outcome="done"}', values: 0+600x30}
      - {series: 'capstan_request_duration_seconds_count{job="capstan", instance="a", outcome="refused"}', values: 0+300x30}
      - {series: 'capstan_request_rejected_total{job="capstan", instance="a", reason="transaction_conflict"}', values: 0+300x30}
      - {series: 'capstan_request_duration_seconds_count{job="capstan", instance="a", outcome="unknown"}', values: 0x14 0+100x15}
    promql_expr_test:
      - {eval_time: 14m, expr: *firing, exp_samples: []}
      - eval_time: 28m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanRequestsFail"}', value: 1}

  - name: full and slow disks, overload and a full heap are told apart
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x20}
      - {series: 'capstan_request_rejected_total{job="capstan", instance="a", reason="disk_full"}', values: 1+1x20}
      - {series: 'capstan_request_rejected_total{job="capstan", instance="a", reason="overloaded"}', values: 1+9x20}
      - {series: 'capstan_request_rejected_total{job="capstan", instance="a", reason="disk_stalled"}', values: 7x20}
      - {series: 'capstan_wal_fsync_duration_seconds_bucket{job="capstan", instance="a", le="0.25"}', values: 0+90x20}
      - {series: 'capstan_wal_fsync_duration_seconds_bucket{job="capstan", instance="a", le="0.5"}', values: 0+100x20}
      - {series: 'capstan_wal_fsync_duration_seconds_bucket{job="capstan", instance="a", le="+Inf"}', values: 0+100x20}
      - {series: 'jvm_memory_used_bytes{job="capstan", instance="a", area="heap", id="G1 Old Gen"}', values: 900x20}
      - {series: 'jvm_memory_max_bytes{job="capstan", instance="a", area="heap", id="G1 Old Gen"}', values: 1000x20}
      - {series: 'jvm_memory_max_bytes{job="capstan", instance="a", area="heap", id="G1 Eden Space"}', values: -1x20}
    promql_expr_test:
      - eval_time: 16m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanDiskFull"}', value: 1}
          - {labels: '{alertname="CapstanOverloaded"}', value: 1}
          - {labels: '{alertname="CapstanSyncsSlow"}', value: 1}
          - {labels: '{alertname="CapstanHeapNearlyFull"}', value: 1}

  - name: nodes of two clusters in one job, and a job with another name, are noticed
    interval: 1m
    input_series:
      - {series: 'up{job="database", instance="a"}', values: 1x10}
      - {series: 'capstan_node_info{job="database", instance="a", cluster="c1"}', values: 1x10}
      - {series: 'capstan_node_info{job="database", instance="b", cluster="c2"}', values: 1x10}
    promql_expr_test:
      - eval_time: 6m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanNotScraped"}', value: 1}
          - {labels: '{alertname="CapstanSeveralClusters"}', value: 1}

  - name: disks, clocks and certificates warn before requests fail
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x20}
      - {series: 'capstan_disk_size_bytes{job="capstan", instance="a"}', values: 1000x20}
      - {series: 'capstan_disk_free_bytes{job="capstan", instance="a"}', values: 100x20}
      - {series: 'capstan_disk_size_bytes{job="capstan", instance="b"}', values: 1000x20}
      - {series: 'capstan_disk_free_bytes{job="capstan", instance="b"}', values: 390-5x20}
      - {series: 'capstan_disk_size_bytes{job="capstan", instance="c"}', values: 1000x20}
      - {series: 'capstan_disk_free_bytes{job="capstan", instance="c"}', values: 300x20}
      - {series: 'capstan_clock_uncertainty_seconds{job="capstan", instance="a"}', values: 0.25x20}
      - {series: 'capstan_clock_behind_seconds{job="capstan", instance="a"}', values: 0.3x20}
      - {series: 'capstan_certificate_remaining_seconds{job="capstan", instance="a"}', values: 86400-60x20}
      - {series: 'capstan_certificate_remaining_seconds{job="capstan", instance="b"}', values: 9000000-60x20}
    promql_expr_test:
      - eval_time: 20m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanDiskFillsUp"}', value: 2}
          - {labels: '{alertname="CapstanClocksDiffer"}', value: 1}
          - {labels: '{alertname="CapstanCertificateExpires"}', value: 1}

  - name: a failing gateway and one burst at a full disk cause alerts, and mistakes of clients none
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x10}
      - {series: 'capstan_gateway_request_duration_seconds_count{job="capstan", gateway="cql", outcome="done"}', values: 0+90x10}
      - {series: 'capstan_gateway_request_duration_seconds_count{job="capstan", gateway="cql", outcome="refused"}', values: 0+10x10}
      - {series: 'capstan_gateway_request_duration_seconds_count{job="capstan", gateway="etcd", outcome="rejected"}', values: 0+50x10}
      - {series: 'capstan_request_rejected_total{job="capstan", reason="disk_full"}', values: 0x7 40x2}
    promql_expr_test:
      - eval_time: 10m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanGatewayRequestsFail"}', value: 1}
          - {labels: '{alertname="CapstanDiskFull"}', value: 1}

  - name: only a continuous backup must be recent, and any may be overdue
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x20}
      - {series: 'capstan_backup_age_seconds{job="capstan", instance="a", name="main", continuous="true"}', values: 3+60x20}
      - {series: 'capstan_backup_age_seconds{job="capstan", instance="a", name="nightly", continuous="false"}', values: 93600+60x20}
      - {series: 'capstan_backup_overdue_seconds{job="capstan", instance="a", name="nightly", continuous="false"}', values: 7200+60x20}
    promql_expr_test:
      - eval_time: 15m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanContinuousBackupBehind"}', value: 1}
          - {labels: '{alertname="CapstanBackupOverdue"}', value: 1}

  - name: a sink lags only if no node knows better
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x15}
      - {series: 'capstan_job_lag_seconds{job="capstan", instance="a", kind="sink", name="down"}', values: 0+60x15}
      - {series: 'capstan_job_lag_seconds{job="capstan", instance="a", kind="sink", name="fine"}', values: 0+60x15}
      - {series: 'capstan_job_lag_seconds{job="capstan", instance="b", kind="sink", name="fine"}', values: 3x15}
    promql_expr_test:
      - eval_time: 15m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanSinkLagging"}', value: 1}

  - name: a forgotten slot is reported after an hour
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x70}
      - {series: 'capstan_job_lag_seconds{job="capstan", instance="a", kind="slot", name="forgotten"}', values: 0+60x70}
      - {series: 'capstan_job_lag_seconds{job="capstan", instance="a", kind="slot", name="late"}', values: 0+30x70}
    promql_expr_test:
      - eval_time: 70m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanSlotLagging"}', value: 1}

  - name: what waits for an operator causes one alert for the cluster
    interval: 1m
    input_series:
      - {series: 'up{job="capstan", instance="a"}', values: 1x70}
      - {series: 'capstan_job_needing_decision{job="capstan", instance="a"}', values: 1x70}
      - {series: 'capstan_job_needing_decision{job="capstan", instance="b"}', values: 1x70}
      - {series: 'capstan_table_not_as_declared{job="capstan", instance="a"}', values: 1x70}
      - {series: 'capstan_table_not_as_declared{job="capstan", instance="b"}', values: 1x70}
      - {series: 'capstan_table_not_as_declared{job="capstan", instance="c"}', values: 1x70}
    promql_expr_test:
      - eval_time: 65m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="CapstanJobNeedsDecision"}', value: 1}
          - {labels: '{alertname="CapstanReplicasNotAsDeclared"}', value: 1}
