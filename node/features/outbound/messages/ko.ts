/** 아웃바운드 프록시 메시지. */
import type { Translation } from '../../../../messages/message.ts'
import type { outboundMessages } from './en.ts'

export const outbound: Translation<typeof outboundMessages> = {
  url: '`http://HOST:PORT` 형식(자격 증명은 `user`와 `password`에 지정)',
  user: '콜론을 제외한 200자 이하의 문자',
  invalidUrl: '프록시의 호스트 또는 포트가 올바르지 않습니다.',
  userAndPassword: '`user`와 `password`는 함께 지정해야 합니다.',
  exception: '예외에는 스킴과 포트 없이 도메인, 주소 또는 네트워크 하나를 지정하십시오.',
  forbidden: '`outboundProxy`는 관리자만 변경할 수 있습니다. GET /api/v1/config 응답의 값을 그대로 보내십시오.',
  scheduleForbidden: '`outboundProxy`는 관리자만 변경할 수 있습니다.',
  timeout: '{{seconds}}초 안에 응답이 없습니다.',
  unreachable: '아웃바운드 프록시({{proxy}})를 통한 연결에 실패했습니다: {{cause}}',
  unresolved:
    '이 노드에서 이름({{host}})을 조회할 수 없어 주소를 검사하지 못했습니다. 프록시만 조회할 수 있는 이름이면 `outboundProxy.allowUnresolved`를 설정하십시오.',
  credentialsRefused: '아웃바운드 프록시({{proxy}})에 올바른 사용자 이름과 비밀번호가 필요합니다(HTTP {{status}}).',
  credentialsPaused:
    '아웃바운드 프록시({{proxy}})에 올바른 사용자 이름과 비밀번호가 필요합니다. 계정이 잠기지 않도록 요청을 일시 중지했습니다. 비밀번호를 변경하거나, 프록시에서 문제를 해결한 뒤 `haechi outbound-proxy test URL`을 실행하십시오.',
  refused: '아웃바운드 프록시({{proxy}})가 {{host}}에 연결하지 않았습니다(HTTP {{status}}).',
  secretUnreadable: '`outboundProxy.password`를 복호화할 수 없습니다. 다시 입력하십시오.',
  testUrl: '`url`은 http 또는 https URL이어야 합니다.',
}
