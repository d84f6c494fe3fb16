/** 어플라이언스 설정과 상태의 문제. */
import type { applianceMessages } from '../../../../messages/en/appliance.ts'
import type { Translation } from '../../../../messages/message.ts'

export const appliance: Translation<typeof applianceMessages> = {
  receivingAnother: '장비가 다른 릴리스를 받고 있습니다. 끝날 때까지 기다리십시오.',
  installingAnother: '장비에 릴리스를 설치하고 있습니다. 끝날 때까지 기다리십시오.',
  installingThis: '릴리스를 설치하고 있습니다. 끝날 때까지 기다리십시오.',
  busy: '장비가 이미 릴리스를 받거나 설치하고 있습니다.',
  tooLarge: '릴리스는 {{limit}}까지 받습니다. 이 파일은 {{size}}입니다.',
  uploadStalled: '{{seconds}}초 동안 업로드 데이터를 받지 못했습니다.',
  uploadTooLong: '알린 크기보다 많이 받았습니다.',
  uploadIncomplete: '{{size}} 중 {{received}}만 받았습니다. 릴리스를 다시 보내십시오.',
  diskFull:
    '데이터 파티션의 공간이 부족합니다. 릴리스 크기는 {{size}}, 남겨야 할 공간은 {{reserve}}, 현재 남은 공간은 {{free}}입니다. 더 큰 디스크를 연결하고 재시작하거나(파티션은 자동으로 커집니다) 오래된 지원 번들을 삭제하십시오.',
  noRelease: '장비에 릴리스가 없습니다.',
  uploadFirst: '장비에 릴리스가 없습니다. 먼저 업로드하십시오.',
  otherRelease: '장비의 릴리스가 다릅니다: {{version}} ({{sha256}})',
  downgrade:
    '릴리스 {{version}}은(는) 현재 {{current}}보다 오래되었습니다. 오래된 릴리스는 클러스터의 데이터를 이해하지 못할 수 있습니다. 그래도 설치하려면 더 오래된 릴리스의 설치를 허용하십시오.',
  onTrial: '이 장비에서 릴리스 {{version}}을(를) 시험 중입니다. 유지 여부가 정해질 때까지 기다리십시오.',
  installing: '설치 중',
  installed: '설치했습니다. 재시작하면 적용됩니다.',
  notInstalledWithoutRecord:
    '시험 상태를 기록할 수 없어 릴리스를 설치하지 않았습니다: {{cause}}. 데이터 파티션의 공간을 확보하십시오.',
  notActivatedWithoutRecord: '데이터 파티션에 기록할 수 없어 릴리스를 시작하지 않았습니다: {{cause}}',
  nothingToWithdraw: '재시작을 기다리는 릴리스가 없습니다.',
  withdrawalFailed: '릴리스를 되돌리지 못했습니다: {{cause}}',

  withOutput: '{{message}} ({{output}})',
  installationFailed: '릴리스를 설치하지 못했습니다: {{cause}}',
  noRaucOutput: 'RAUC가 원인을 알리지 않았습니다.',
  badVersion: '번들의 버전을 비교할 수 없습니다: {{version}}',
  raucBusy: '이 장비는 이미 릴리스를 설치하고 있습니다. 설치가 끝날 때까지 기다린 뒤 장비를 다시 시작하십시오.',
  wrongSignature:
    '이 어플라이언스의 릴리스 키로 서명된 번들이 아니어서 설치하지 않았습니다. 어플라이언스를 받은 곳에서 다시 내려받아 체크섬을 확인하십시오.',
  wrongArchitecture: '다른 종류의 장비용 번들이어서 설치하지 않았습니다. 이 프로세서용 번들을 사용하십시오.',
  damagedBundle:
    '번들의 내용이 서명과 다릅니다. 손상되었거나 누군가 변경했습니다. 현재 릴리스는 계속 동작합니다. 번들을 다시 내려받아 체크섬을 확인하십시오.',
  truncatedBundle:
    '파일이 완전하지 않습니다. 서명 없이 {{bytes}}바이트에서 끝나 설치하지 않았습니다. 다시 내려받아 체크섬을 확인하십시오.',
  otherKey:
    '이 어플라이언스의 릴리스 키로 서명된 번들이 아니어서 설치하지 않았습니다. 번들의 키는 {{signer}}, 장비가 신뢰하는 키는 {{trusted}}입니다. 키는 장비의 메뉴에서만 바꿀 수 있습니다.',
  certificateNotValid:
    '번들에 서명한 시점에 인증서가 유효하지 않아 설치하지 않았습니다. 같은 키로 인증서를 갱신한 뒤 번들을 다시 만드십시오.',
  notVerified: '릴리스 검증을 마치지 못했습니다: {{cause}}',
  noSpace: '장비에 남은 공간이 없습니다. 데이터 파티션의 공간을 확보한 뒤 다시 시도하십시오.',
  notARelease: 'Haechi 릴리스(.raucb 파일)가 아니거나 일부만 받은 파일입니다. 다시 내려받으십시오.',
  slotsUnknown: '아직 장비의 슬롯을 읽을 수 없습니다. 1분 뒤 다시 시도하십시오.',
  slotEmpty: '다른 슬롯이 비어 있어 돌아갈 릴리스가 없습니다.',
  slotUnusable:
    '다른 슬롯이 일부만 기록되었거나, 그 릴리스가 취소되었거나 헬스 체크에 실패했습니다. 이전 번들을 다운그레이드로 설치하십시오.',
  slotDamaged: '다른 슬롯의 릴리스 {{version}}이(가) 손상되었습니다. 해당 번들을 다운그레이드로 설치하십시오.',
  slotNotOlder:
    '다른 슬롯의 {{version}}은(는) 실행 중인 릴리스보다 이전 버전이 아닙니다. 실행하려면 해당 번들을 설치하십시오.',
  releaseTooOld:
    '릴리스 {{version}}은(는) 너무 오래되어 되돌릴 수 없습니다. 롤백과 다운그레이드는 {{oldest}}까지만 가능합니다. 이 릴리스를 실행하려면 장비를 새로 설치하고 해당 릴리스의 백업을 복원하십시오.',
  slotHasOther: '다른 슬롯의 릴리스는 {{wanted}}이(가) 아니라 {{version}}입니다.',
  slotNotSelected: '다른 슬롯을 선택하지 못했습니다: {{cause}}',
  dataTooNew:
    '릴리스 {{version}}은(는) 클러스터의 데이터를 읽을 수 없습니다. 명령 레벨 {{supported}}까지 지원하지만 클러스터는 레벨 {{level}}입니다. 더 새로운 릴리스를 설치하거나 업그레이드 전의 백업을 새 클러스터에 복원하십시오.',
  needsDataPartition: '데이터 파티션을 읽을 수 없어 실행할 수 없습니다.',
  clusterUpdating: '클러스터의 업데이트 또는 롤백이 진행 중입니다. 끝날 때까지 기다리거나 취소하십시오.',

  withdrawn: '시작하기 전에 되돌림',
  didNotStart: '시작되지 않음',
  noLongerStarts: '더 이상 시작되지 않음',
  previousDidNotStart: '{{version}}이(가) 더 이상 시작되지 않음',
  dataUnreadable: '데이터 파티션을 읽지 못함',
  stoppedOnTrial: '정상 상태가 되기 전에 종료됨',
  stoppedOnTrialWaiting: '정상 상태가 되기 전에 종료됨: {{reason}}',
  notHealthyInTime: '{{minutes}}분 안에 정상 상태가 되지 않음: {{reason}}',

  firstBootPending: '장비의 초기 설정 상태: {{state}}',
  witnessUnreachable: '노드가 이 위트니스의 응답을 받지 못함',
  nodeNotResponding: '노드가 응답하지 않음',
  noStatusReport: '노드가 아직 상태를 알리지 않음',
  catchingUp: '노드가 로그를 따라잡지 못함',
  revisionNotApplied: '구성 리비전 {{revision}}이(가) 적용되지 않음',
  quorumLost: '이전과 달리 클러스터에 쿼럼이 없음',
  nodesLost: '이전에 연결되던 {{nodes}}에 연결할 수 없음',

  networkUnavailable: '여기서는 네트워크를 설정할 수 없습니다: {{cause}}',
  invalidNetwork: '네트워크 설정이 올바르지 않습니다. 변경된 것은 없습니다.',
  keepAdvertisedAddress:
    '클러스터는 이 노드를 주소 {{address}}(으)로 알고 있습니다. 이 주소를 카드, 본드 또는 VLAN에 유지하십시오. 교체하려면 먼저 새 주소를 추가하고 노드 주소를 변경하십시오(haechi node set-address).',
  gatewayMoves:
    '이 장비는 {{names}}에 연결할 때 더 이상 {{name}}의 게이트웨이를 사용하지 않습니다. 그 게이트웨이로만 연결할 수 있다면 설정을 되돌린 뒤 {{name}}에 정적 경로를 추가하십시오.',
  networkOnTrial: '다른 네트워크 설정을 시험 적용 중입니다. 먼저 유지하거나 되돌리십시오.',
  noNetworkOnTrial: '시험 적용 중인 네트워크 설정이 없습니다. 이미 유지했거나 이전 설정으로 돌아갔습니다.',

  expectedFound: '필요한 값: {{expected}}(입력값: {{found}})',
  withPrefixLength: '프리픽스 길이를 포함한 {{address}}(예: "10.0.0.11/24")',
  prefixLengthMissing: '주소 뒤의 프리픽스 길이(예: "{{address}}/{{length}}")',
  prefixLengthRange: '"/" 뒤의 프리픽스 길이(1~{{longest}})',
  unicastAddress: '장비에 할당할 수 있는 주소',
  notNetworkAddress: '호스트 주소({{address}}은(는) 네트워크 주소)',
  notBroadcastAddress: '호스트 주소({{address}}은(는) 브로드캐스트 주소)',
  duplicate: '중복되었습니다: {{what}}(첫 위치: {{first}})',
  card: '카드 {{card}}',
  macAddress: 'MAC 주소',
  defaultGateway: 'IPv{{family}} 기본 게이트웨이',
  noGatewayToPrefer: '이 인터페이스에는 게이트웨이가 없습니다.',
  noCard: '카드가 지정되지 않았습니다. "card: 1" 또는 "mac"을 추가하십시오.',
  cardAndMac: 'card와 mac 중 하나만 지정하십시오.',
  badMac: '"52:54:00:12:34:56" 같은 MAC 주소가 필요합니다(입력값: {{found}}).',
  defaultRoute: '기본 경로입니다. gateway 또는 gateway6에 지정하십시오.',
  wrongFamily: 'IPv{{family}} 주소가 필요합니다(입력값: {{found}}).',
  wrongGatewayFamily: 'IPv{{family}} 주소가 필요합니다(입력값: {{found}}). {{field}}에 지정하십시오.',
  badRouter: '라우터의 IPv{{family}} 주소가 필요합니다(입력값: {{found}}).',
  unreachableRouter:
    '{{router}}은(는) 이 인터페이스의 네트워크에 속하지 않습니다. 이 주소와 프리픽스 길이를 확인하십시오.',
  badSearchDomain: '도메인이 필요합니다(입력값: {{found}}).',
  ownAddressMissing: '{{address}}을(를) 가진 네트워크 카드가 없습니다. 카드의 주소: {{addresses}}',

  noSources: '비어 있습니다. 출발지를 하나 이상 입력하거나, 모두 허용하려면 필드를 생략하십시오.',
  badSource: '주소 또는 "10.9.0.0/24" 같은 네트워크가 필요합니다(입력값: {{found}}).',
  noManagementInterface: '주소가 있는 관리 인터페이스가 없어 콘솔에 접속할 수 없게 됩니다.',
  consoleOutsideManagement:
    '콘솔 주소 {{address}}은(는) 관리 인터페이스에 있어야 합니다. 해당 인터페이스에 관리 역할을 지정하거나 다른 노드 주소를 사용하십시오.',
  callerNotAllowed: '콘솔의 허용 출발지에 현재 접속 주소({{address}})를 포함하십시오.',
  peerNotAllowed: '콘솔의 허용 출발지에 {{node}}({{address}})을(를) 포함하십시오. 업데이트에 필요합니다.',

  definedTwice: '{{name}}이(가) 두 번 정의되었습니다.',
  emptyBond: '본드에는 카드가 하나 이상 필요합니다.',
  cardInOtherBond: '카드 {{card}}은(는) 이미 {{bond}}의 포트입니다.',
  bondPortWithSettings:
    '카드 {{card}}은(는) {{bond}}의 포트이므로 자체 설정을 가질 수 없습니다. 설정을 본드로 옮기십시오.',
  vlanOnBondPort: '{{card}}은(는) {{bond}}의 포트입니다. VLAN은 본드에 만드십시오.',
  badVlanParent: '"card1" 같은 카드나 설정된 본드가 필요합니다(입력값: {{found}}).',
  mtuAboveParent: '{{parent}}의 MTU({{mtu}})보다 큽니다. 상위 인터페이스의 MTU도 높이십시오.',
  badTimeServer: '주소 또는 호스트 이름이어야 합니다(입력: {{found}}).',
  badSshKey: '"ssh-ed25519 AAAA… name"처럼 authorized_keys 형식의 공개 키여야 합니다.',
  noSshKeys: '비어 있습니다. SSH는 키 인증만 허용하므로 공개 키를 추가하십시오.',
  createAndJoin: 'create와 join 중 하나만 지정하십시오.',
  joinNeedsSecret: '첫 노드의 secret 또는 token이 필요합니다.',
  secretAndToken: 'secret과 token 중 하나만 지정하십시오.',
  badJoinToken: '"haechi1."로 시작하는 토큰이어야 합니다. 전체를 복사했는지 확인하십시오.',
  noJoinAddress: '첫 노드의 주소를 입력하십시오.',
  badJoinAddress: '주소 또는 호스트 이름이어야 하며 포트는 생략할 수 있습니다(입력: {{found}}).',
  secretWithSpaces: '공백 없는 문자여야 합니다. "openssl rand -hex 32"로 만드십시오.',
  weakSecret: '추측하기 쉽습니다. {{bits}}비트의 난수가 필요합니다. "openssl rand -hex 32"로 만드십시오.',
}
