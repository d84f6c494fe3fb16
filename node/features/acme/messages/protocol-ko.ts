/** ACME 클라이언트와 DNS-01 공급자의 오류. */
import type { acmeProtocolMessages } from './protocol-en.ts'
import type { Translation } from '../../../../messages/message.ts'

export const acmeProtocol: Translation<typeof acmeProtocolMessages> = {
  requestFailed: '{{server}} 요청 실패: {{cause}}',
  timeout: '{{seconds}}초 안에 응답을 모두 받지 못했습니다.',
  cancelled: '요청이 취소되었습니다.',
  closed: '응답을 모두 받기 전에 연결이 닫혔습니다.',
  tooLarge: '응답이 {{bytes}}바이트를 넘습니다.',
  invalidUrl: 'URL이 올바르지 않습니다.',
  notHttps: '{{url}}은(는) https URL이 아닙니다.',
  foreignUrl: '{{url}}은(는) ACME 디렉터리에 있는 서버의 URL이 아닙니다.',
  problem: 'CA 오류 {{type}}: {{detail}}',
  httpStatus: 'CA의 응답: HTTP {{status}}',
  malformed: 'CA의 응답에 올바른 "{{field}}" 값이 없습니다.',
  unusableKey: '개인 키를 사용할 수 없습니다: {{cause}}',
  termsRequired: 'CA의 서비스 약관({{url}})에 동의해야 합니다. agreeToTerms를 설정하세요.',
  externalAccountRequired: 'CA가 외부 계정 바인딩을 요구합니다. externalAccount를 설정하세요.',
  invalidHmacKey: 'externalAccount.hmacKey가 base64url 형식이 아닙니다.',
  invalidChain: 'CA의 응답이 인증서 1~{{limit}}개로 된 PEM 체인이 아닙니다.',
  wrongKey: 'CA가 다른 키의 인증서를 발급했습니다.',
  missingHost: 'CA가 발급한 인증서에 {{host}}이(가) 없습니다.',

  invalidName: '"{{name}}"은(는) 올바른 DNS 이름이 아닙니다.',
  malformedDns: '올바른 DNS 응답이 아닙니다.',
  noResolver: '설정된 DNS 리졸버가 없습니다.',
  dnsError: '{{name}}에 대한 DNS 서버 {{server}}의 응답: {{code}}',
  notAuthoritative: 'DNS 서버 {{server}}은(는) {{name}}의 권한 있는 서버가 아닙니다.',
  noProfiles: 'CA가 프로필을 제공하지 않습니다. `profile`을 제거하세요.',
  unknownProfile: 'CA가 "{{profile}}" 프로필을 제공하지 않습니다. 다음 중 하나를 선택하세요: {{names}}',
  noZone: '{{name}}의 영역을 찾지 못했습니다.',
  outsideZone: '{{name}}은(는) {{zone}} 영역에 속하지 않습니다.',
  updateRefused: 'DNS 서버 {{server}}이(가) {{zone}} 영역의 업데이트를 거부했습니다({{code}}).',
  keyOrNameRefused:
    'DNS 서버 {{server}}이(가) TSIG 키 {{key}}을(를) 모르거나, 이 키로 {{name}}을(를) 업데이트하도록 허용하지 않습니다(BADKEY). keyName, algorithm과 서버의 업데이트 정책을 확인하세요.',
  atAliasTarget: 'CNAME이 {{name}}을(를) {{target}}(으)로 연결하므로 TXT 레코드를 그곳에 만들어야 합니다: {{cause}}',
  badSignature: 'DNS 서버 {{server}}이(가) TSIG 서명을 거부했습니다(BADSIG). secret을 확인하세요.',
  badTime: '이 노드와 DNS 서버 {{server}}의 시계가 {{seconds}}초 넘게 차이 납니다(BADTIME).',
  unverified: 'DNS 서버 {{server}}의 응답에 올바른 TSIG 서명이 없습니다.',
  webhookStatus: 'DNS 웹훅의 응답: HTTP {{status}}',
  noNameServer: '{{zone}}의 네임 서버 주소를 찾지 못했습니다.',
  notPropagated: '네임 서버 {{server}}에 아직 {{name}}의 TXT 값이 없습니다.',
}
