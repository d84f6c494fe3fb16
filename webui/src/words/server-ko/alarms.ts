/** 알람과 알람 전달의 세부 정보. */
import type { alarmsMessages } from '../../../../messages/en/alarms.ts'
import type { Translation } from '../../../../messages/message.ts'

export const alarms: Translation<typeof alarmsMessages> = {
  servingByOverride: '관리자의 지시로 VIP를 단독 서비스 중이며 구성은 변경할 수 없습니다. 다른 노드를 시작하십시오.',
  servingAlone: '단독으로 VIP에 응답하고 있습니다.',
  servingAsAnchor: '앵커 노드로서 서비스를 계속하며, 구성은 변경할 수 없습니다.',
  isolated: '다른 어떤 노드에도 연결되지 않으므로 이 노드의 네트워크 링크를 확인하십시오',
  anchorMissing:
    '앵커 노드 {{anchor}} 없이는 리더를 선출하지 않습니다. 이 노드를 시작하거나, 전원을 끈 뒤 haechi quorum override를 실행하십시오.',
  logLost: '로그가 손상되어 복구를 기다리고 있습니다. 이 상태가 계속되면 haechi recover를 실행하십시오.',
  votersDamaged: '{{nodes}}의 로그가 손상되었습니다. 이 상태가 계속되면 haechi recover를 실행하십시오.',
  memberReturns: '멤버 {{member}}: {{requests}}에 {{status}} 응답을 반환합니다.',
  clientCertificateRejected:
    '{{member}}이(가) {{requests}}에서 풀의 클라이언트 인증서를 거부함. clientAuth 용도, 발급자, 만료일을 확인하십시오',
  certificateUnverified:
    '멤버 {{member}}: 인증서를 신뢰할 수 없어 {{requests}}에서 오류가 발생합니다. 풀의 `tls.authority`에 그 CA를, `tls.serverName`에 인증서의 이름을 지정하고, 만료되었다면 갱신하십시오.',
  memberFails: '멤버 {{member}}: {{requests}}에서 오류가 발생합니다.',
  memberFailsWith: '멤버 {{member}}: {{requests}}에서 오류({{cause}})가 발생합니다.',
  allRequests: '모든 요청',
  slowMembers: '느린 멤버가 계속 트래픽을 받습니다({{result}})',
  someRequests: '요청의 {{percent}}%',
  moreMembersFail: '오류가 발생하는 멤버는 모두 {{count}}개입니다.',
  entriesBehind: '로그 {{count}}건 뒤처짐',
  atEntry: '로그 항목 {{index}}',
  onlyStandbys: '남은 서버는 정상이지만 역할이 다릅니다.',
  noReport: '데이터 플레인이 상태를 알리지 않습니다.',
  oldRevision: '리비전 {{revision}} 적용 중(최신 {{newest}})',
  clocksDiffer: '시각 차이 {{seconds}}초',
  clockAhead: '{{seconds}}초 빠름',
  clockBehind: '{{seconds}}초 느림',
  storageStalled: '쓰기가 끝나지 않습니다.',
  slowWrites: '쓰기 한 번에 {{ms}}ms가 걸려 페일오버가 최대 {{seconds}}초 길어집니다.',
  electionSlow: '과반의 노드에 연결되지만 {{nodes}}의 디스크가 느려 선출이 지연되고 있습니다.',
  storageFull: '디스크가 가득 차 한정된 예비 공간으로 선출을 처리합니다.',
  releaseOutdated: '이 릴리스는 클러스터 데이터를 읽을 수 없습니다. 다른 머신을 단독으로 되돌리지 마십시오.',
  storageDamaged: '데이터 파일이 없거나 손상되었습니다.',
  storageFailing: '디스크가 가득 찼거나 오류를 보고합니다.',
  diskSpace: '남은 공간 {{count}} MiB',
  overloadedByQuota:
    '프록시 워커 {{total}}개 중 {{busy}}개의 CPU 시간이 부족합니다. CPU 할당량이 소진되어 클러스터에서는 VIP가 이동할 수 있으므로 대신 CPU 집합(cpuset)을 사용하십시오',
  overloaded: '프록시 워커 {{total}}개 중 {{busy}}개의 CPU 시간이 부족합니다',
  memoryHigh: '메모리 사용량이 한도 {{limit}} MiB에 가까워 유휴 연결을 닫습니다',
  memoryCritical: '메모리 사용량이 한도 {{limit}} MiB에 가까워 새 연결을 거부합니다',
  settingsExceedMemory:
    '캐시, 버퍼, 멤버, WAF 엔진에 최대 {{needed}} MiB가 필요하지만 {{node}} 노드는 {{limit}} MiB 중 {{available}} MiB만 사용할 수 있습니다. 이 설정을 낮추거나 메모리를 늘리십시오.',
  connectionsExceedMemory:
    '이 연결 수에는 최소 {{needed}} MiB가 필요하지만 {{node}} 노드는 {{limit}} MiB 중 {{available}} MiB만 사용할 수 있습니다. 한도를 낮추거나 메모리를 늘리십시오.',
  expiry: '{{what}}, {{time}}',
  revocationList: '폐기 목록',

  retryNow: '바로 다시 시도하려면 `haechi alarms test {{name}}` 명령을 실행하십시오.',
  unknownAuthority: '인증서 저장소에 인증 기관 {{name}}이(가) 없습니다.',
  secretUnreadable: '비밀 키가 다른 클러스터에서 암호화되었습니다. 다시 설정하십시오.',
  urlUnreadable: '주소가 다른 클러스터에서 암호화되었습니다. 다시 설정하십시오.',
  timeout: '{{seconds}}초 안에 응답 없음',
  connectionClosed: '연결이 종료됨',
  lookupTimeout: '{{seconds}}초 안에 {{host}}의 주소를 찾지 못함',
  recipientRefused: '{{recipient}}이(가) 거부됨: {{reason}}',
  noGreeting:
    '메일 서버가 시작 응답을 보내지 않았습니다({{cause}}). 465처럼 처음부터 TLS를 쓰는 포트라면 `security: tls`를 설정하십시오.',
  noStartTls: '메일 서버가 STARTTLS를 지원하지 않아 보내지 않음({{response}})',
  noToken: '{{host}}에서 OAuth 토큰을 받지 못함: {{cause}}',
  tokenTooLarge: '응답이 너무 큼',
  signInRejected: '메일 서버가 로그인을 거부함: {{response}}',
  commandRejected: '메일 서버가 {{command}}을(를) 거부함: {{response}}',
  sent: '{{address}}(으)로 전송했고 거부되지 않음({{transport}}, syslog는 수신 확인이 없음)',
  sentByUdp: '{{address}}(으)로 전송함(UDP는 응답이 없음)',
}
