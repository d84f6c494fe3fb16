/** Korean messages about X.509-SVIDs and a pool's SPIFFE ids. */
import type { svidMessages } from '../../../../messages/en/svid.ts'
import type { Translation } from '../../../../messages/message.ts'

export const svid: Translation<typeof svidMessages> = {
  noId: '인증서에 SPIFFE ID가 없음',
  severalUris: '인증서에 URI가 둘 이상 있음: {{uris}}',
  invalidId: '인증서의 URI가 워크로드의 SPIFFE ID가 아님: {{uri}}',
  signingCertificate: '{{id}}의 인증서가 CA 서명용 인증서임',
  noDigitalSignature: '{{id}}의 인증서에 digitalSignature 키 용도가 없음',
  unexpectedId: 'SPIFFE ID가 다름: {{id}} (기대값: {{expected}})',
  noRoots: '신뢰 도메인 {{trustDomain}}의 CA 인증서가 없음',
  pattern:
    '"spiffe://example.org/web"과 같은 SPIFFE ID, "spiffe://example.org"와 같은 신뢰 도메인 또는 "/*"로 끝나는 경로',
  emptyList: 'SPIFFE ID 또는 신뢰 도메인이 하나 이상 필요합니다',
  needsAuthority: '`verify`와 신뢰 도메인의 루트가 담긴 `authority`가 필요합니다',
  alwaysVerified: '`spiffeIds`가 이름 확인을 대신하므로 false로 설정할 수 없습니다',
  otherTrustDomain: 'CA는 하나의 신뢰 도메인만 보증하므로 신뢰 도메인 {{expected}}에 속해야 합니다',
}
