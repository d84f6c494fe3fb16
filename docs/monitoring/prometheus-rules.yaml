# Alert rules, loaded by prometheus.yaml. Severity `page` needs immediate action; `ticket` can wait for working hours.
groups:
  - name: haechi
    rules:
      - alert: HaechiNobodyHoldsVip
        expr: max by (vip) (haechi_vip_held) == 0
        for: 10s
        labels: { severity: page }
        annotations: { summary: 'No node holds VIP {{ $labels.vip }}.' }
      - alert: HaechiNoQuorum
        expr: max(haechi_consensus_quorum) == 0
        for: 30s
        labels: { severity: page }
        annotations: { summary: 'The cluster has no quorum: changes are refused, and a further failure takes the service down.' }
      - alert: HaechiVipFailed
        expr: haechi_vip_failed == 1
        for: 30s
        labels: { severity: page }
        annotations: { summary: '{{ $labels.instance }} should hold VIP {{ $labels.vip }} but cannot activate it.' }
      - alert: HaechiPoolEmpty
        expr: max by (pool) (haechi_member_health{state=~"up|checking"}) == 0 and max by (pool) (haechi_member_health{state=~"down|ejected"}) == 1 unless on (pool) haechi_pool_maintenance
        for: 30s
        labels: { severity: page }
        annotations: { summary: 'No member of pool {{ $labels.pool }} is up.' }
      - alert: HaechiPoolSlow
        expr: max by (pool) (haechi_member_slow) == 1 unless on (pool) haechi_pool_maintenance
        for: 30s
        labels: { severity: page }
        annotations: { summary: 'Pool {{ $labels.pool }} has only members whose health checks time out.' }
      - alert: HaechiStandsAlone
        expr: haechi_pair_alone == 1 or haechi_serve_alone == 1
        labels: { severity: page }
        annotations: { summary: '{{ $labels.instance }} holds the VIPs without a majority. If the other node is isolated but still running, both may hold them (split brain).' }
      - alert: HaechiAnchorAlone
        expr: haechi_dynamic_quorum{state="alone"} == 1
        for: 15s
        labels: { severity: page }
        annotations: { summary: '{{ $labels.instance }} serves as the anchor node without a majority. The configuration is frozen.' }
      - alert: HaechiAnchorLost
        expr: haechi_dynamic_quorum{state="blocked"} == 1
        for: 15s
        labels: { severity: page }
        annotations: { summary: 'No leader can be elected without the anchor node. Start it, or power it off and run haechi quorum override.' }
      - alert: HaechiErrors
        expr: sum by (pool) (rate(haechi_pool_responses_total{class="5xx"}[5m])) > 0.05 * sum by (pool) (rate(haechi_pool_responses_total[5m])) unless on (pool) haechi_pool_maintenance
        for: 5m
        labels: { severity: page }
        annotations: { summary: 'More than 5 % of the responses of pool {{ $labels.pool }} are 5xx errors.' }
      - alert: HaechiSlow
        expr: histogram_quantile(0.99, sum by (pool, le) (rate(haechi_pool_first_byte_seconds_bucket[5m]))) > 1
        for: 10m
        labels: { severity: ticket }
        annotations: { summary: 'The p99 time to first byte of pool {{ $labels.pool }} is above 1 s.' }
      - alert: HaechiMemberDown
        expr: max by (pool, member) (haechi_member_health{state="down"}) == 1 unless on (pool) haechi_pool_maintenance
        for: 5m
        labels: { severity: ticket }
        annotations: { summary: 'Member {{ $labels.member }} of pool {{ $labels.pool }} is down.' }
      - alert: HaechiNodeSilent
        expr: up{job="haechi"} == 0
        for: 2m
        labels: { severity: ticket }
        annotations: { summary: '{{ $labels.instance }} cannot be scraped. If the node is down, a further failure may take the service down.' }
      - alert: HaechiMemberOfClusterGone
        expr: max by (peer, role) (haechi_consensus_peer_connected) == 0
        for: 2m
        labels: { severity: ticket }
        annotations: { summary: 'No node is connected to {{ $labels.peer }} ({{ $labels.role }}).' }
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
      - alert: HaechiDegraded
        expr: haechi_degraded == 1
        for: 1m
        labels: { severity: ticket }
        annotations: { summary: '{{ $labels.instance }} is degraded. Run haechi status for the reason.' }
      - alert: HaechiRedundancyLost
        expr: max(haechi_redundancy_state{state="lost"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations: { summary: 'The next node failure can stop the traffic. Run haechi status for the reason.' }
      - alert: HaechiStorageFault
        expr: max by (node, state) (haechi_storage_fault) == 1
        for: 1m
        labels: { severity: ticket }
        annotations: { summary: 'The storage of {{ $labels.node }} is {{ $labels.state }}: changes may be frozen.' }
      - alert: HaechiCertificateExpires
        expr: min by (name) (haechi_certificate_expiry_seconds unless haechi_certificate_expiry_seconds > haechi_certificate_lifetime_seconds / 4) < 14 * 86400
        labels: { severity: ticket }
        annotations: { summary: 'The certificate {{ $labels.name }} expires in less than two weeks.' }
