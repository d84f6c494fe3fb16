/** 포워드 인증과 OIDC 로그인 메시지. */
import type { loginMessages } from './en.ts'
import type { Translation } from '../../../../messages/message.ts'

export const login: Translation<typeof loginMessages> = {
  hostText: '"auth.example.com"과 같은 호스트 이름 또는 주소(포트는 선택)',
  targetText: '"/"로 시작하고 공백과 프래그먼트가 없는 경로',
  signInText: '"https://auth.example.com/login"과 같은 URL 또는 "/oauth2/start"와 같은 경로(프래그먼트 제외)',
  ownPathText: '"/oauth2/callback"과 같이 영문자, 숫자, "-._~"로 이루어지고 슬래시로 끝나지 않는 경로',
  parameterText: '영문자, 숫자, "-._~"로 이루어진 64자 이하의 매개변수 이름',
  scopeText: '공백, 따옴표, 백슬래시가 없는 스코프 하나',
  clientIdText: '출력 가능한 ASCII 문자 1~255자',

  subrequestsFail: '{{pool}} 풀로 보내는 하위 요청이 실패합니다: {{cause}}',

  invalidUrl: '올바른 URL이 아닙니다',
  issuer: '쿼리가 없는 https URL이어야 합니다. http는 루프백 주소에서만 허용됩니다',
  belowSessionLifetime: '`sessionLifetime`보다 짧을 수 없습니다',
  pathTaken: '이미 공급자 {{name}}의 콜백 경로입니다',
  poolAlpn: '풀 {{name}}에 http/1.1이 아닌 ALPN 프로토콜이 있습니다. HTTP 버전은 `protocol`로 설정하세요',
}
