/** 멤버 검색의 문제. */
import type { discoveryMessages } from '../../../../messages/en/discovery.ts'
import type { Translation } from '../../../../messages/message.ts'

export const discovery: Translation<typeof discoveryMessages> = {
  requestFailed: '{{host}} 요청 실패: {{cause}}',
  requestTimeout: '{{host}}이(가) {{seconds}}초 안에 응답하지 않았습니다.',
  responseTooLarge: '{{host}}의 응답이 {{bytes}}바이트보다 큽니다.',
  tokenUnreadable: '이 클러스터에서 토큰을 복호화할 수 없습니다. 다시 입력하십시오.',
  certificateMissing: '인증서 {{name}}을(를) 사용할 수 없습니다.',
  truncated: 'DNS 서버 {{server}}의 응답이 잘렸습니다.',
  serverError: 'DNS 서버 {{server}}의 응답: {{code}}',
  timeout: 'DNS 서버 {{server}}이(가) 응답하지 않습니다.',
  unreachable: 'DNS 서버 {{server}}에 연결할 수 없습니다({{code}}).',
  targetFailed: 'SRV 대상 {{target}} 조회 실패: {{cause}}',
  emptyList: '소스가 멤버를 보고하지 않습니다. 마지막 목록을 {{seconds}}초 동안 유지합니다.',
  unusableEndpoint: '{{address}} 포트 {{port}}은(는) 사용할 수 있는 IP 주소와 포트가 아닙니다.',
  unavailable: '이 프로세스에서는 {{type}} 유형의 소스를 사용할 수 없습니다.',
  noRecords: '이 이름의 레코드가 없습니다.',
  unusableAddress: '{{address}}은(는) 사용할 수 있는 유니캐스트 주소가 아닙니다.',
  tooManyAddresses: '처음 {{limit}}개 주소만 사용합니다.',
  loop: '{{address}}은(는) 리스너로 되돌아가므로 사용하지 않습니다.',
  memberLimit: '멤버 수 한도에 도달했습니다.',

  // Consul.
  consulStatus: 'Consul이 상태 {{status}}(으)로 응답했습니다: {{body}}',
  consulNotConsul: '응답이 Consul 서비스 인스턴스 목록이 아닙니다. 연결의 URL을 확인하세요.',
  consulHostName:
    '인스턴스 {{id}}의 주소 "{{address}}"은(는) IP 주소가 아니므로 사용하지 않습니다(제외된 인스턴스 {{count}}개).',
  consulNoPort: '인스턴스 {{id}}에 포트가 없으므로 사용하지 않습니다(제외된 인스턴스 {{count}}개).',
  consulFiltered: 'ACL 토큰으로 읽을 수 있는 인스턴스가 없습니다. service:read와 node:read 권한이 필요합니다.',

  // Self-registration.
  tokenScope: '토큰 {{name}}은(는) 풀 {{pool}}에 멤버를 등록하는 데만 사용할 수 있습니다.',
  tokenConflict: '풀 전용 토큰은 범위가 고정되어 있습니다. role, readOnly, topics를 생략하세요.',
  tokenOwner: '풀 전용 토큰의 소유자는 운영자 또는 관리자여야 합니다.',
  auditScope: '풀 {{pool}}의 멤버 등록 전용',
  unknownPool: '{{pool}} 풀이 없습니다.',
  disabled: '풀 {{pool}}은(는) 등록을 받지 않습니다. discover 목록에 registration 유형의 소스를 추가하세요.',
  invalid: '등록 내용이 올바르지 않습니다.',
  addressRequired: '유닉스 소켓에서는 필수입니다.',
  notAnAddress: 'IP 주소여야 합니다.',
  forbiddenAddress: '{{address}}은(는) 노드나 VIP의 주소이거나 루프백, 링크 로컬 등의 특수 주소입니다.',
  foreignAddress:
    '이 요청의 출발지는 {{caller}}입니다. {{address}} 같은 다른 주소를 등록하려면 소스의 `networks`에 그 네트워크를 추가하세요.',
  outsideNetworks: '{{address}}은(는) 풀이 허용하는 네트워크에 속하지 않습니다.',
  ttlRange: '{{min}}에서 {{max}} 사이의 시간이어야 합니다.',
  poolFull: '풀 {{pool}}의 등록 수가 이미 한도({{limit}}개)에 도달했습니다.',
  tokenFull: '이 토큰의 등록 수가 이미 한도({{limit}}개)에 도달했습니다.',
  clusterFull: '클러스터의 등록 수가 이미 한도({{limit}}개)에 도달했습니다.',
  silent: '등록을 갱신하는 서버가 없습니다. 서버가 API에 연결할 수 있는지 확인하세요.',
  tooFast: '짧은 시간에 너무 많은 멤버가 등록되거나 해제되었습니다.',
}
