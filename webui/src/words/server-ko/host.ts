/** host 메시지. */
import type { hostMessages } from '../../../../messages/en/host.ts'
import type { Translation } from '../../../../messages/message.ts'

export const host: Translation<typeof hostMessages> = {
  noOwner:
    '테이블 소유자 기능(Linux 5.12)이 없어 VIP를 넘길 때 연결이 끊기고, nftables를 비우면 멈춘 노드가 새 노드와 잠시 함께 응답할 수 있습니다.',
  noPersistence:
    '영구 테이블 기능(Linux 6.9)이 없어 다른 프로그램이 펜스를 바꿀 수 있으므로 Haechi가 사본을 유지하고 복구해야 합니다.',
  noEgress: 'egress 훅(Linux 5.16)이 없어 커널이 뒤늦은 주소 알림을 막지 못하고 가상 MAC 주소를 쓸 수 없습니다.',
  nft: 'forward: nat 등 펜스 이외의 커널 규칙에는 nft가 필요합니다.',
  libbpf: 'forward: direct에는 libbpf 1이 필요합니다.',
  waf: 'WAF에는 libmodsecurity 3이 필요합니다.',
  bird: '액티브-액티브 VIP에는 bird가 필요합니다.',
  snmpd: 'SNMP에는 snmpd가 필요합니다.',
  sftp: 'SFTP 백업에는 sftp가 필요합니다.',
  setpriv: '액티브-액티브 VIP, SNMP, 가장 빠른 프록시 장애 감지에는 util-linux 2.33의 setpriv가 필요합니다.',
  process: '{{name}}(프로세스 {{pid}})',
  unit: '서비스 {{unit}}',
  programOfUser: '사용자 ID {{uid}}의 프로그램',
  portSplit: '{{program}}도 {{where}}에서 수신 대기하므로 클라이언트가 어느 쪽에든 연결될 수 있습니다.',
  portTaken: '{{program}}이(가) {{where}}에서 수신 대기하며 그 주소의 클라이언트를 받습니다.',
  portHeld: '{{program}}이(가) 다른 사용자로 {{where}}에서 수신 대기하므로 리스너가 포트를 열 수 없습니다.',
  portCovered: '{{program}}이(가) 리스너의 주소를 포함하는 {{where}}에서 수신 대기합니다.',
  wouldSharePort: '리스너 {{name}}이(가) 포트를 단독으로 쓰지 못합니다. {{detail}}',
  noAddress: '{{address}}을(를) 가진 노드가 없습니다.',
  makeVip: 'VIP로 만들려면 `haechi vip add {{address}}` 명령을 실행하십시오.',
  wouldLackAddress:
    '리스너 {{name}}의 주소 {{address}}을(를) 가진 노드가 없어 클라이언트가 연결할 수 없습니다. VIP로 만들려면 `haechi vip add {{address}}` 명령을 실행하십시오.',
  wildcardHidden:
    '리스너 {{other}}이(가) VIP {{address}}의 포트 {{port}}을(를) 쓰므로 리스너 {{name}}은(는) 그 VIP의 클라이언트를 받지 못합니다. 라우트를 {{other}}(으)로 옮기거나 {{other}}을(를) 삭제하십시오.',
}
