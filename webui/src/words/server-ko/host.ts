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
}
