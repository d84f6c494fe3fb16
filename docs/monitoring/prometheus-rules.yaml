# Alert rules, loaded by prometheus.yaml and described in prometheus.md. Each job is one cluster.
# Severity `page` needs immediate action; `ticket` can wait for working hours.
# Keep the rules in one group and in this order: later rules read what earlier ones record.
groups:
  - name: haechi
    rules:
      # 1 if any node responds.
      - record: haechi:up
        expr: max by (job) (up{job="haechi"} or up and on (job) last_over_time(haechi_build_info[1d]))
      # A node that is cut off sees faults that do not exist. So prefer the notifying node, then nodes with a quorum.
      - record: haechi:rank
        expr: 2 * haechi_alarm_notifier + haechi_consensus_quorum or haechi_alarm_notifier
      # The cluster's alarms that are not silenced, each once. Only a node itself knows that it has no quorum.
      - record: haechi:alarm
        expr: |
          max by (job, condition, object, severity) (
            haechi_alarm and on (job, instance) (haechi:rank == on (job) group_left () max by (job) (haechi:rank))
            or haechi_alarm{condition="no-quorum"}
              unless on (job, object) (haechi_alarm{condition="node-gone"} and on (job, instance) haechi_alarm_notifier == 1)
          ) unless on (job, condition, object) haechi_alarm{silenced="true"}

      # Substitutes for a job without alarms: `haechi run`, older releases, and nodes that are still reading their log.
      - record: haechi:alarm
        labels: { condition: no-quorum, severity: critical }
        expr: 1 + (max by (job) (haechi_consensus_quorum) == 0) unless on (job) haechi:rank
      - record: haechi:alarm
        labels: { condition: vip-unheld, severity: critical }
        expr: label_join(1 + (max by (job, vip) (haechi_vip_held) == 0) unless on (job) haechi:rank, "object", "", "vip")
      - record: haechi:alarm
        labels: { condition: pool-empty, severity: critical }
        expr: |
          label_join(max by (job, pool) (
            haechi_member_slow
            or haechi_member_health{state=~"down|ejected"} == 1 unless on (job, pool) haechi_member_health{state=~"up|checking"} == 1
          ) unless on (job, pool) haechi_pool_maintenance unless on (job) haechi:rank, "object", "", "pool")
      - record: haechi:alarm
        labels: { condition: member-down, severity: warning }
        expr: |
          label_join(
            max by (job, pool, member) (haechi_member_health{state="down"} == 1 unless ignoring (state) haechi_member_standby == 1)
            unless on (job, pool) haechi_pool_maintenance unless on (job) haechi:rank, "object", "/", "pool", "member")
      - record: haechi:alarm
        labels: { condition: pool-errors, severity: warning }
        expr: |
          label_join(
            sgn(sum by (job, pool) (rate(haechi_pool_responses_total{class="5xx"}[5m])) > 0.05 * sum by (job, pool) (rate(haechi_pool_responses_total[5m])))
            unless on (job, pool) haechi_pool_maintenance unless on (job) last_over_time(haechi:rank[5m]), "object", "", "pool")
      - record: haechi:alarm
        labels: { condition: certificate-expiring, severity: warning }
        expr: |
          label_join(
            group by (job, name) (haechi_certificate_expiry_seconds < 14 * 86400 unless haechi_certificate_expiry_seconds > haechi_certificate_lifetime_seconds / 4)
            unless on (job) haechi:rank, "object", "", "name")

      # The forms of `no-quorum` that have alerts of their own.
      - record: haechi:without_majority
        expr: |
          (haechi_pair_alone == 1 or haechi_serve_alone == 1 or haechi_dynamic_quorum{state=~"alone|blocked"} == 1)
          unless on (job, instance) haechi_alarm{condition="no-quorum",silenced="true"}

      # The alarms that have another alarm as their cause.
      - record: haechi:consequence
        expr: |
          max by (job, condition, object, caused_by) (
            haechi_alarm{caused_by!=""} and on (job, instance) (haechi:rank == on (job) group_left () max by (job) (haechi:rank))
          ) and on (job, condition, object) haechi:alarm
      # Alarms for which another alert pages: that of a consequence with an alert name of its own, or of the cause.
      - record: haechi:covered
        expr: |
          label_join(haechi:alarm{severity="critical"}, "caused_by", "/", "condition", "object")
            and on (job, caused_by) max_over_time(haechi:consequence{condition=~"vip-unheld|pool-empty"}[1m])
          or haechi:consequence
            and on (job, caused_by) label_join(haechi:alarm{severity="critical"}, "caused_by", "/", "condition", "object")

      # Pages. Alarms resolve up to a minute after their cause, so a cause hides its effects for that much longer.
      - alert: HaechiAllNodesSilent
        expr: haechi:up == 0 or absent(haechi:up)
        for: 30s
        labels: { severity: page }
        annotations: { summary: 'No Haechi node can be scraped. The cluster is down, or Prometheus cannot reach it or sign in.' }
      - alert: HaechiCriticalAlarm
        expr: |
          haechi:alarm{severity="critical",condition!~"no-quorum|vip-unheld|pool-empty"}
          unless on (job, condition, object) haechi:covered
          unless (haechi:alarm{condition="node-gone"} and on (job) (max_over_time(haechi:alarm{condition="no-quorum"}[1m]) or haechi:without_majority))
        for: 10s
        labels: { severity: page }
        annotations: { summary: 'Critical alarm {{ $labels.condition }} for {{ $labels.object }}. Run haechi alarms for the cause and remedy.' }
      - alert: HaechiNoQuorum
        expr: max by (job, condition) (haechi:alarm{condition="no-quorum"}) unless on (job) max_over_time(haechi:without_majority[1m])
        for: 10s
        labels: { severity: page }
        annotations: { summary: 'The cluster or a node has no quorum: changes are refused, and VIPs may have no holder.' }
      - alert: HaechiStandsAlone
        expr: haechi:without_majority{state=""}
        labels: { severity: page }
        annotations: { summary: '{{ $labels.instance }} holds the VIPs without a majority. If the other node is isolated but still running, both may hold them (split brain).' }
      - alert: HaechiAnchorAlone
        expr: haechi:without_majority{state="alone"}
        for: 15s
        labels: { severity: page }
        annotations: { summary: '{{ $labels.instance }} serves as the anchor node without a majority. The configuration is frozen.' }
      # Of the nodes that are blocked, only the one that started first pages.
      - alert: HaechiAnchorLost
        expr: |
          haechi:without_majority{state="blocked"}
          and on (job, instance) bottomk by (job) (1, haechi_start_time_seconds and on (job, instance) haechi:without_majority)
          unless on (job) haechi:without_majority{state!="blocked"}
        for: 15s
        labels: { severity: page }
        annotations: { summary: 'No leader can be elected without the anchor node. Start it, or power it off and run haechi quorum override.' }
      - alert: HaechiNobodyHoldsVip
        expr: |
          label_join(haechi:alarm{condition="vip-unheld"}, "vip", "", "object")
          unless on (job) (
            (max_over_time(haechi:alarm{condition="no-quorum"}[1m]) or haechi:without_majority)
            unless on (job) (min_over_time(haechi_alarm_notifier[1m]) == 1 and haechi_alarm_notifier))
        for: 10s
        labels: { severity: page }
        annotations: { summary: 'No node holds VIP {{ $labels.vip }}.' }
      - alert: HaechiVipFailed
        expr: |
          haechi_vip_failed == 1 unless on (job, vip)
          label_join(haechi_alarm{condition=~"vip-unheld|foreign-claim"} or haechi:alarm{condition="vip-unheld"}, "vip", "", "object")
        for: 30s
        labels: { severity: page }
        annotations: { summary: '{{ $labels.instance }} should hold VIP {{ $labels.vip }} but cannot activate it.' }
      - alert: HaechiPoolEmpty
        expr: label_join(haechi:alarm{condition="pool-empty"}, "pool", "", "object") unless on (job, pool) haechi_pool_maintenance
        for: 10s
        labels: { severity: page }
        annotations: { summary: 'Pool {{ $labels.pool }} has no healthy members.' }
      - alert: HaechiErrors
        expr: |
          label_join(haechi:alarm{condition="pool-errors",severity="warning"}, "pool", "", "object")
          unless on (job, object) haechi:alarm{condition=~"pool-empty|pool-errors",severity="critical"}
          unless on (job, pool) haechi_pool_maintenance
        for: 5m
        labels: { severity: page }
        annotations: { summary: 'Pool {{ $labels.pool }} has a high error rate.' }

      # Tickets for alarms.
      - alert: HaechiWarningAlarm
        expr: |
          haechi:alarm{severity="critical",condition!~"no-quorum|vip-unheld|pool-empty"} and on (job, condition, object) haechi:covered
          or on (job, condition, object)
          haechi:alarm{severity="warning",condition!~"no-quorum|vip-unheld|pool-empty|pool-errors|member-down|witness-gone|node-degraded|certificate-expiring"}
        for: 1m
        labels: { severity: ticket }
        annotations: { summary: 'Alarm {{ $labels.condition }} for {{ $labels.object }}. Run haechi alarms for the cause and remedy.' }
      - alert: HaechiMemberDown
        expr: |
          label_replace(label_replace(max without (severity) (haechi:alarm{condition="member-down"}),
            "pool", "$1", "object", "([^/]*)/.*"), "member", "$1", "object", "[^/]*/(.*)")
        for: 5m
        labels: { severity: ticket }
        annotations: { summary: 'Member {{ $labels.member }} of pool {{ $labels.pool }} is down.' }
      - alert: HaechiMemberOfClusterGone
        expr: |
          label_replace(label_join(haechi:alarm{condition=~"node-gone|witness-gone"}, "peer", "", "object"), "role", "$1", "condition", "(.*)-gone")
          or max by (job, peer, role) (haechi_consensus_peer_connected) == 0 unless on (job) haechi:rank
        for: 2m
        labels: { severity: ticket }
        annotations: { summary: 'No node is connected to {{ $labels.peer }} ({{ $labels.role }}).' }
      - alert: HaechiDegraded
        expr: |
          max without (version) (haechi_build_info) * on (job, node) group_left (condition, object)
          label_join(max without (severity) (haechi:alarm{condition="node-degraded"}), "node", "", "object")
          or haechi_degraded == 1 unless on (job) haechi:rank
        for: 1m
        labels: { severity: ticket }
        annotations: { summary: '{{ $labels.instance }} is degraded. Run haechi status for the reason.' }
      - alert: HaechiStorageFault
        expr: |
          max by (job, node, state) (haechi_storage_fault) == 1
          unless on (job, node) label_join(haechi_alarm{condition=~"storage-failing|storage-damaged",silenced="true"}, "node", "", "object")
        for: 1m
        labels: { severity: ticket }
        annotations: { summary: 'The storage of {{ $labels.node }} is {{ $labels.state }}: changes may be frozen.' }
      - alert: HaechiCertificateExpires
        expr: label_join(max without (severity) (haechi:alarm{condition=~"certificate-expiring|certificate-expired"}), "name", "", "object")
        labels: { severity: ticket }
        annotations: { summary: 'The certificate {{ $labels.name }} expires soon or has expired.' }

      # Tickets for states that have no alarm of their own. The latency alarm is off by default.
      - alert: HaechiSlow
        expr: |
          histogram_quantile(0.99, sum by (job, pool, le) (rate(haechi_pool_first_byte_seconds_bucket[5m]))) > 1
          unless on (job, pool) label_join(haechi_alarm{condition="pool-latency"}, "pool", "", "object")
        for: 10m
        labels: { severity: ticket }
        annotations: { summary: 'The p99 time to first byte of pool {{ $labels.pool }} is above 1 s.' }
      - alert: HaechiNodeSilent
        expr: up == 0 and on (job) haechi:up
        for: 2m
        labels: { severity: ticket }
        annotations: { summary: '{{ $labels.instance }} cannot be scraped. If the node is down, a further failure may take the service down.' }
      - alert: HaechiListenerDown
        expr: haechi_listener_up == 0
        for: 1m
        labels: { severity: ticket }
        annotations: { summary: 'Listener {{ $labels.listener }} is not listening on {{ $labels.instance }}.' }
      - alert: HaechiCircuitOpen
        expr: haechi_pool_circuit{state="open"} == 1
        for: 1m
        labels: { severity: ticket }
        annotations: { summary: 'The circuit breaker of {{ $labels.pool }} is open on {{ $labels.instance }}.' }
      - alert: HaechiBgpSessionDown
        expr: haechi_bgp_session_up == 0
        for: 1m
        labels: { severity: ticket }
        annotations: { summary: '{{ $labels.instance }} has no BGP session with {{ $labels.router }}.' }
      - alert: HaechiRedundancyLost
        expr: max by (job) (haechi_redundancy_state{state="lost"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations: { summary: 'The next node failure can stop the traffic. Run haechi status for the reason.' }
