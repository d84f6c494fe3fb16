/** Korean messages of the `spiffe` setting. */
import type { Translation } from '../../../../messages/message.ts'
import type { spiffeMessages } from './en.ts'

export const spiffe: Translation<typeof spiffeMessages> = {
  noIds: 'SPIFFE ID 또는 신뢰 도메인이 하나 이상 필요합니다. 예: spiffe://example.org',
  needsHttps: 'https 리스너가 필요합니다.',
  needsClientAuth: '클라이언트 인증서를 발급하는 CA를 tls.clientAuth에 지정해야 합니다.',
  needsAuthority: '리스너의 tls.clientAuth 또는 이 라우트의 access.clientAuthority가 필요합니다.',
  otherTrustDomain:
    '이 리스너에서 {{authority}} CA는 이미 {{domain}} 신뢰 도메인을 검증합니다. 다른 신뢰 도메인은 다른 호스트나 리스너에서 별도의 CA를 써야 합니다.',
  headerInUse: '{{name}} 헤더는 spiffe.header 전용입니다. 검증된 ID가 필요하면 $client_cert_spiffe_id 변수를 쓰세요.',
  tooManyHeaders: '리스너와 그 라우트의 spiffe.header에는 서로 다른 이름을 {{max}}개까지 쓸 수 있습니다.',
  noCertificate: '클라이언트가 인증서를 제시하지 않았습니다.',
  notAnSvid: '클라이언트 인증서가 유효한 X.509-SVID가 아닙니다: {{fault}}',
  notAllowed: '허용되지 않은 SPIFFE ID입니다: {{id}}',
  reviewDoubt: 'SPIFFE ID 허용 설정의 변경({{ids}})',
}
