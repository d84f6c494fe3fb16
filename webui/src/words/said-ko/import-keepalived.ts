/** keepalived.conf 가져오기와 가져오기 공통 메시지: node/cli/import. */
import type { Templates } from './translator.ts'

export const importKeepalived: Templates = {
  'there is nothing to serve: no listener was imported': '서비스할 대상이 없습니다. 가져온 리스너가 없습니다.',
  'there is nothing to serve: no listener leads to a member or a response':
    '서비스할 대상이 없습니다. 멤버나 응답으로 이어지는 리스너가 없습니다.',
  'only `haechi import` reads other files': '다른 파일은 `haechi import` 명령만 읽습니다.',
  'is neither a haproxy.cfg nor an nginx.conf nor a keepalived.conf, as far as can be seen':
    'haproxy.cfg, nginx.conf, keepalived.conf 중 어느 것도 아닌 것으로 보입니다.',
  'must be a keepalived.conf that accompanies a haproxy.cfg or nginx.conf':
    'haproxy.cfg 또는 nginx.conf와 함께 쓰는 keepalived.conf여야 합니다.',
  'BLOCKED: these access rules were not translated. What they guard refuses traffic until you edit the result':
    '차단됨: 다음 접근 규칙을 변환하지 못했습니다. 결과를 수정하기 전까지 해당 트래픽을 거부합니다.',
  'the file was not saved as UTF-8 or UTF-16': '파일이 UTF-8 또는 UTF-16으로 저장되지 않았습니다.',
  'line {line}': '{line}행',
  'a member cannot have the address and port of its listener; use the address of that machine':
    '멤버는 리스너와 같은 주소와 포트를 쓸 수 없습니다. 해당 장비의 주소를 사용하십시오.',
  'the block {name} has no closing brace': '{name} 블록에 닫는 중괄호가 없습니다.',
  'this closing brace has no block': '닫는 중괄호에 맞는 블록이 없습니다.',
  'this opening brace has no keyword': '여는 중괄호 앞에 키워드가 없습니다.',
  'the text is too large once parameters and includes are expanded': '매개변수와 include를 펼친 내용이 너무 큽니다.',
  'includes, parameters or blocks are nested more than {depth} deep':
    'include, 매개변수 또는 블록이 {depth}단계보다 깊게 중첩되어 있습니다.',
  'conditional lines are read as on node {id}; choose another node with --node':
    '조건부 행은 노드 {id} 기준으로 읽습니다. 다른 노드는 노드 이름(--node)으로 지정하십시오.',
  'the include was not read: <why>': 'include를 읽지 못했습니다. <why>',
  'Haechi nodes use their own cluster protocol, not VRRP':
    'Haechi 노드는 VRRP 대신 자체 클러스터 프로토콜을 사용합니다.',
  'Haechi announces a VIP to its neighbours by itself': 'Haechi가 VIP를 이웃 장비에 직접 알립니다.',
  'keepalived can drop packets sent to the VIP itself; Haechi accepts them':
    'keepalived는 VIP 자체로 오는 패킷을 버릴 수 있지만 Haechi는 받습니다.',
  'keepalived keeps members down until a probe succeeds; Haechi may use them earlier':
    'keepalived는 검사에 성공할 때까지 멤버를 사용하지 않지만 Haechi는 그 전에 사용할 수 있습니다.',
  'a failed probe is retried after `interval`': '실패한 검사는 `interval` 뒤에 다시 시도합니다.',
  'health checks use HTTP/1.1': '상태 검사는 HTTP/1.1을 사용합니다.',
  'a member gets connections again as soon as it is below `maxConnections`':
    '연결 수가 `maxConnections`보다 적어지면 멤버가 바로 다시 연결을 받습니다.',
  'scripts and mail on state changes are not imported; configure `alarms` for mail and webhooks':
    '상태 변경 시의 스크립트와 메일은 가져오지 않습니다. 메일과 웹훅은 `alarms`에서 설정하십시오.',
  'Haechi has no SNMP or D-Bus interface; use its metrics':
    'Haechi에는 SNMP와 D-Bus 인터페이스가 없습니다. 메트릭을 사용하십시오.',
  'tracking is not imported; a node hands over its VIPs when its own proxy fails or cannot reach the members':
    '추적 설정은 가져오지 않습니다. 노드는 자신의 프록시에 장애가 나거나 멤버에 연결할 수 없으면 VIP를 넘깁니다.',
  'Haechi manages only VIPs; set routes, rules and static addresses in the network settings of each node':
    'Haechi는 VIP만 관리합니다. 경로, 규칙, 고정 주소는 각 노드의 네트워크 설정에서 지정하십시오.',
  'a later line replaces this setting': '뒤의 행이 이 설정을 대체합니다.',
  '<what> is not translated': '<what>: 변환하지 않습니다.',
  'expected a number': '숫자가 필요합니다.',
  'the nearest possible value is used: {value}': '가능한 가장 가까운 값을 사용합니다: {value}',
  '{name} is not defined in the file': '{name}은(는) 파일에 정의되어 있지 않습니다.',
  'the instance has no virtual address': '인스턴스에 가상 주소가 없습니다.',
  '{text} is not an IP address': '{text}은(는) IP 주소가 아닙니다.',
  'a VIP cannot be a link-local address': '링크 로컬 주소는 VIP로 쓸 수 없습니다.',
  'this VIP is defined already': '이미 정의된 VIP입니다.',
  '{address} needs a `virtualMac` number of its own': '{address}에는 별도의 `virtualMac` 번호가 필요합니다.',
  'the name of this node is unknown; import with --node, or set `preferredNode` and `preempt` in `failover`':
    '이 노드의 이름을 알 수 없습니다. 노드 이름(--node)을 지정하거나 `failover`에 `preferredNode`와 `preempt`를 설정하십시오.',
  'the file does not say which node has the highest priority; set `preferredNode` and `preempt` in `failover`':
    '이 파일로는 우선순위가 가장 높은 노드를 알 수 없습니다. `failover`에 `preferredNode`와 `preempt`를 설정하십시오.',
  'without a preferred node, VIPs stay where they are': '선호 노드가 없으면 VIP는 현재 노드에 머뭅니다.',
  '{node} is the preferred node and the others rank equally; check that a node has this name':
    '{node}이(가) 선호 노드이고 나머지 노드의 순위는 같습니다. 이 이름의 노드가 있는지 확인하십시오.',
  'keepalived ignores this with state MASTER; Haechi applies it':
    'keepalived는 state MASTER일 때 이 설정을 무시하지만 Haechi는 적용합니다.',
  'a pool has one health check; only one checker is used': '풀의 상태 검사는 하나이므로 검사 하나만 사용합니다.',
  'a pool has one health check; this server gets that of line {line}':
    '풀의 상태 검사는 하나이므로 이 서버에도 {line}행의 검사를 적용합니다.',
  'the program may select members by role, so they are disabled; install it as {script} in the checks directory, then enable them':
    '이 프로그램이 역할에 따라 멤버를 고를 수 있으므로 멤버를 비활성화했습니다. 검사 디렉터리에 {script} 이름으로 설치한 뒤 활성화하십시오.',
  'the condition may select members by role, so they are disabled; set `expectBodyPattern`, then enable them':
    '이 조건이 역할에 따라 멤버를 고를 수 있으므로 멤버를 비활성화했습니다. `expectBodyPattern`을 설정한 뒤 활성화하십시오.',
  'a health check requests one URL; only the first is used': '상태 검사는 URL 하나만 요청하므로 첫 번째만 사용합니다.',
  'the body is not compared with a digest; set `expectBody`':
    '본문을 다이제스트와 비교하지 않습니다. `expectBody`를 설정하십시오.',
  'any response to the query counts as healthy, whatever its response code':
    '응답 코드와 관계없이 질의에 응답하면 정상으로 봅니다.',
  'expected hexadecimal bytes without wildcards': '와일드카드가 없는 16진수 바이트가 필요합니다.',
  'there are too many listeners': '리스너가 너무 많습니다.',
  'a listener needs an IP address and a port': '리스너에는 IP 주소와 포트가 필요합니다.',
  'the virtual server is left out: listeners use TCP or UDP':
    '리스너는 TCP 또는 UDP만 사용하므로 이 가상 서버는 제외합니다.',
  'Haechi proxies this traffic: members see the address of the node, not that of the client':
    'Haechi가 이 트래픽을 프록시하므로 멤버에는 클라이언트가 아닌 노드의 주소가 보입니다.',
  'a member is chosen again after each response, not for each datagram':
    '데이터그램마다가 아니라 응답을 받은 뒤마다 멤버를 다시 고릅니다.',
  'no vrrp_instance has {address}; add it to `vips` unless it is an address of the node':
    '{address}은(는) 어느 vrrp_instance에도 없습니다. 노드의 주소가 아니라면 `vips`에 추가하십시오.',
  'there is no direct server return: members must listen on their own address and must not have the VIP':
    'DSR은 지원하지 않습니다. 멤버는 자신의 주소에서 수신해야 하며 VIP를 가지면 안 됩니다.',
  'expected an IP address and an optional port': 'IP 주소와 포트(선택)가 필요합니다.',
  'least-connections is used instead': '대신 least-connections를 사용합니다.',
  'weights are scaled to at most {most}; this one is rounded to {weight}':
    '가중치를 최대 {most}에 맞춰 줄였습니다. 반올림한 값: {weight}',
  'persistence is by single IPv4 address': '세션 유지는 IPv4 주소 하나 단위로 합니다.',
}
