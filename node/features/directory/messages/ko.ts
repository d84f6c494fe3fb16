/** 디렉터리 로그인 메시지. */
import type { Translation } from '../../../../messages/message.ts'
import type { directoryMessages } from './en.ts'

export const directory: Translation<typeof directoryMessages> = {
  urlText: '"ldaps://ldap.example.com" 또는 "ldap://ldap.example.com:389" 같은 URL',
  hostText: '포트를 제외한 호스트 이름 또는 IP 주소',
  attributeText: '"uid" 같은 속성 이름',
  forbidden:
    '`directory`는 관리자만 변경할 수 있으며 주제가 제한된 토큰으로는 변경할 수 없습니다. GET /api/v1/config가 반환한 그대로(비밀 값은 암호화된 상태로) 보내십시오.',
  scheduleForbidden: '`directory`는 모든 권한을 가진 관리자만 변경할 수 있습니다.',
  regainsRole:
    '이 변경을 적용하면 {{group}} 그룹이 `{{field}}`에 다시 들어가므로 그룹 구성원이 해당 권한으로 다시 로그인할 수 있습니다.',
  maySuspend:
    '새 `{{field}}` 설정에 맞지 않는 디렉터리 사용자는 정지되고 API 토큰도 거부됩니다. 먼저 사용자 한 명으로 새 설정을 테스트하십시오.',
  oneProtocol: '`ldap`과 `radius` 중 하나만 설정하십시오.',
  ldapTimeout: 'LDAP 서버는 30s 이하여야 합니다.',
  noServers: '서버가 하나 이상 필요합니다.',
  stepFailed: '{{place}} 실패: {{detail}}',
  noGroups: '하나 이상의 역할에 그룹을 지정하십시오.',
  belowRecheck: '`recheckInterval`의 두 배 이상이어야 합니다.',
  needsCluster: '`haechi run`에는 사용자가 없으므로 디렉터리 로그인에는 클러스터가 필요합니다.',
  notDn: '"cn=ops,dc=example,dc=com" 같은 전체 DN이어야 합니다.',
  bindPair: '`bindDn`과 `bindPassword`는 함께 설정해야 합니다.',
  notFilter: '"(employeeType=staff)" 같은 LDAP 필터여야 하며 사용자 이름 자리 표시자는 쓸 수 없습니다.',
  connectionClosed: '서버가 연결을 닫았습니다.',
  timeout: '{{ms}}ms 안에 응답이 없습니다.',
  untrustedCertificate:
    '서버 인증서를 신뢰할 수 없습니다({{cause}}). 인증서 페이지에서 루트 CA와 중간 CA를 업로드하고 신뢰할 CA(`authority`)로 선택하십시오.',
  noStartTls: '서버가 StartTLS를 수락하지 않았습니다. 서버에서 TLS를 켜거나 TLS 포트에는 ldaps://를 사용하십시오.',
  noSuchUser: '{{baseDn}} 아래에 일치하는 사용자가 없습니다.',
  ambiguousUser: '이 이름을 가진 사용자가 여럿입니다.',
  disabled: '계정이 비활성화되었거나 만료되었습니다.',
  unreadableName: '서비스 계정이 {{attribute}} 속성을 읽을 수 없습니다.',
  tooManyGroups: '사용자가 속한 그룹이 {{max}}개를 넘습니다. `groupBaseDn`의 범위를 좁히십시오.',
  emptyPassword: '비밀번호가 비어 있거나 NUL 문자를 포함합니다.',
  invalidName: '사용자 이름은 ASCII 문자, 숫자, 아포스트로피, . _ + @ - 문자로 100자까지 쓸 수 있습니다.',
  noRole: '역할에 매핑된 그룹에 속하지 않은 사용자입니다.',
  secretUnreadable: '저장된 비밀 값을 복호화할 수 없습니다. 다시 입력하십시오.',
  accountRefused:
    '디렉터리가 서비스 계정의 비밀번호를 거부했습니다. 계정이 잠기지 않도록 추가 시도를 일시 중지했습니다. `bindPassword`를 수정하거나, 계정을 복구했다면 `haechi directory test USER`를 실행하십시오.',
  unknownAuthority: '인증서 저장소에 {{name}} CA가 없습니다.',
  unavailable: '디렉터리를 사용할 수 없습니다. 나중에 다시 시도하거나 로컬 사용자로 로그인하십시오.',
  notStored: '사용자를 저장하지 못했습니다: {{cause}}',
  aliasHasSecondFactor: '2단계 인증을 사용하는 {{name}} 사용자와 영역(realm)만 다른 이름입니다',
  possibleAlias:
    '새 이름은 2단계 인증 사용자의 별칭일 수 있습니다. 별칭이 아니면 `directory.radius.newUsers`에 추가하세요',
  otherAccount:
    '{{name}} 사용자에게 다른 디렉터리 계정의 API 토큰 또는 2단계 인증이 있습니다. 이름을 다시 쓰려면 해당 사용자를 삭제하세요',
  nameTaken: '{{name}} 사용자는 ID 공급자의 사용자입니다.',
  refused: '디렉터리 로그인이 {{step}} 단계에서 실패했습니다.',
  notConfigured: '디렉터리 로그인이 설정되지 않았습니다.',
  invalidSettings: '디렉터리 설정이 올바르지 않습니다.',
  noRadiusTokens:
    'RADIUS는 삭제된 사용자를 알려 주지 않으므로 RADIUS 사용자는 API 토큰을 소유할 수 없습니다. 로컬 사용자의 토큰을 만드십시오.',
  unverified: '디렉터리에서 이 사용자를 확인하지 못했습니다.',
  recheckFailed: '디렉터리 사용자를 확인할 수 없습니다: {{cause}}',
}
