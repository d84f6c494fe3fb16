/** 인증 메시지. */
import type { authMessages } from './en.ts'
import type { Translation } from '../../../../messages/message.ts'

export const auth: Translation<typeof authMessages> = {
  regainsUser:
    '이 변경을 적용하면 {{user}} 사용자가 인증 공급자 {{provider}}에 다시 들어가므로 다시 로그인할 수 있습니다.',
  regainsPassword: '이 변경을 적용하면 인증 공급자 {{provider}}의 {{user}} 사용자가 이전 비밀번호나 그룹을 되찾습니다.',
  reviewCause: '인증 공급자 {{name}}',
  reviewDoubt: '인증 공급자 {{name}}의 허용 여부(자격 증명은 기록하지 않음)',
  urlText: '자격 증명과 프래그먼트가 없는 URL(예: "https://login.example.com/keys")',
  realmText: '큰따옴표와 백슬래시가 없는 100자 이하의 출력 가능한 ASCII 문자',
  userText: '콜론이 없는 1~128자의 사용자 이름',

  provider: '인증 공급자',
  providerRequired: '`enabled`가 false가 아니면 필수입니다.',
  oneOf: '다음 중 정확히 하나가 필요합니다: {{names}}',
  emptyList: '항목이 하나 이상 필요합니다.',
  identityInRule: '{{name}} 헤더는 {{provider}} 제공자의 신원 헤더이므로 규칙으로 바꿀 수 없습니다',
  secretTooShort: '{{bytes}}바이트 이상이어야 합니다.',
  needsHttps: 'https URL이 없으면 효과가 없습니다.',
  unsupportedKey: '키가 손상되었거나 RSA(2048~8192비트), P-256, P-384, P-521, Ed25519 키가 아닙니다.',
  notPublicKey: '"-----BEGIN PUBLIC KEY-----"로 시작하는 PEM 공개 키 하나가 필요합니다.',
  algorithmMismatch:
    '{{algorithm}} 알고리즘이 키와 맞지 않습니다. HS 알고리즘에는 `secret`이, 그 외에는 공개 키가 필요합니다.',
  noAudiences:
    '`jwksUrl`을 쓸 때 필요합니다. 없으면 다른 애플리케이션의 토큰도 허용됩니다. 이 키가 이 애플리케이션의 토큰에만 서명한다면 "*"를 입력하세요',
  noIssuer:
    '`jwksUrl`을 쓸 때 필요합니다. 없으면 다른 테넌트의 토큰도 허용됩니다. 이 키를 쓰는 모든 발급자를 허용하려면 "*"를 입력하세요',
  identityInMatch:
    '라우트는 공급자 {{provider}}의 값이 아니라 클라이언트가 보낸 {{name}} 헤더를 봅니다. 사용자는 `auth.claims`로 허용하세요',
  cleartextPasswords:
    '{{listener}} 리스너가 공급자 {{provider}}의 비밀번호를 암호화되지 않은 HTTP로 받게 됩니다. 사이트를 HTTPS로 제공하고 이 리스너는 그쪽으로 리디렉션하세요.',
  weakHash: '비밀번호를 쉽게 알아낼 수 있는 SHA-1 해시입니다. `htpasswd -nB USER`로 만든 해시로 바꾸십시오.',
  basicClaims: 'Basic 인증에는 `sub`와 `groups` 클레임만 있습니다.',
  groupSpelling: '`groups` 클레임에는 정규화된 DN이 들어갑니다. 다음과 같이 입력하십시오: "{{dn}}"',
  noClaims: '{{type}} 유형의 공급자에는 클레임이 없습니다.',

  forbidden:
    '`authProviders`는 관리자만 변경할 수 있습니다. GET /api/v1/config가 반환한 그대로(비밀 값은 암호화된 상태로) 보내십시오.',
  scheduleForbidden: '`authProviders`는 관리자만 변경할 수 있습니다.',
  noUsableKey: '키 집합에 사용할 수 있는 서명 키가 없습니다',
  noCredentials: '요청에 제공자가 받아들이는 자격 증명이나 세션이 없었습니다.',
  wrongCredentials: '자격 증명이 올바르지 않았습니다.',
  notPermitted: '제공자가 이 요청을 허용하지 않았습니다.',
  notChecked: '제공자를 사용할 수 없거나 과부하 상태여서 자격 증명을 확인하지 못했습니다.',
  claimMissing: '인증은 되었지만 필요한 클레임이 없습니다.',
  groupMissing: '인증은 되었지만 필수 그룹 중 어디에도 속하지 않습니다.',
  identityTooLarge: '사용자의 신원 헤더가 너무 큽니다.',
  tokenRefused: '토큰이 거부되었습니다(error_description="{{description}}").',
  urlExpired: '서명된 URL이 만료되었습니다.',
}
