# promtool test rules alerts-test.yml
rule_files: [alerts.yml]
tests:
  - name: a health alert survives a change of leader, and clears
    interval: 1m
    input_series:
      - {series: 'distfs_health_check{job="distfs",instance="a",code="SPACE_LOW"}', values: '1x5 stale'}
      - {series: 'distfs_health_check{job="distfs",instance="b",code="SPACE_LOW"}', values: '_x6 1x6 0x5'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="DistfsSpaceLow"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []
  - name: the leader dies and has no successor
    interval: 1m
    input_series:
      - {series: 'distfs_raft_is_leader{job="distfs",instance="a"}', values: '1x3 stale'}
      - {series: 'distfs_raft_is_leader{job="distfs",instance="b"}', values: '0x9'}
      - {series: 'up{job="distfs",instance="a"}', values: '1x3 0x5'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="DistfsNoLeader"}', value: 1}
          - {labels: '{alertname="DistfsTargetDown"}', value: 1}
  - name: the leader runs but cannot be scraped
    interval: 1m
    input_series:
      - {series: 'distfs_raft_is_leader{job="distfs",instance="b"}', values: '0x9'}
      - {series: 'distfs_health_check{job="distfs",instance="b",code="NO_LEADER"}', values: '0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="DistfsLeaderNotScraped"}', value: 1}
  - name: the alert names the server that is down
    interval: 1m
    input_series:
      - {series: 'distfs_health_check{job="distfs",instance="a",code="SERVER_DOWN"}', values: '1x9'}
      - {series: 'distfs_server_up{job="distfs",instance="a",server="1",host="a"}', values: '1x9'}
      - {series: 'distfs_server_up{job="distfs",instance="a",server="2",host="b"}', values: '0x9'}
    alert_rule_test:
      - alertname: DistfsServerDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: distfs, severity: warning}
            exp_annotations:
              summary: "A server has not reported for 5 s; server 2 on b"
              description: "Run 'distfs health'; start it, or replace it with 'distfs-server join --replace'."
  - name: elections and slow commits
    interval: 1m
    input_series:
      - {series: 'distfs_raft_term{job="distfs",instance="a"}', values: '1+1x15'}
      - {series: 'distfs_commit_duration_seconds_bucket{job="distfs",instance="a",le="0.25"}', values: '0+90x15'}
      - {series: 'distfs_commit_duration_seconds_bucket{job="distfs",instance="a",le="1.0"}', values: '0+100x15'}
      - {series: 'distfs_commit_duration_seconds_bucket{job="distfs",instance="a",le="+Inf"}', values: '0+100x15'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="DistfsFrequentElections"}', value: 1}
          - {labels: '{alertname="DistfsSlowCommits"}', value: 1}
  - name: space runs out and a mount loses changes
    interval: 1m
    input_series:
      - {series: 'distfs_filesystem_free_bytes{job="distfs",instance="a"}', values: '1000-1x90'}
      - {series: 'distfs_mount_lost_changes_total{job="distfs",instance="a"}', values: '0x60 2x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="DistfsFullWithinADay"}', value: 1}
          - {labels: '{alertname="DistfsLostChanges"}', value: 1}
