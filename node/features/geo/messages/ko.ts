/** geo 메시지. */
import type { geoMessages } from './en.ts'
import type { Translation } from '../../../../messages/message.ts'

export const geo: Translation<typeof geoMessages> = {
  reviewCause: '국가 및 ASN 규칙',
  expectedCountry: 'KR 같은 두 글자 국가 코드',
  unknownCountry: '"{{code}}"은(는) ISO 3166-1 국가 코드가 아닙니다.',
  unitedKingdom: '영국의 국가 코드는 GB입니다.',
  needsDatabase: '데이터베이스가 필요합니다. `geoDatabases.{{database}}`을(를) 설정하세요.',
  database: '완전한 MMDB 데이터베이스',
  noRule: '허용하거나 거부할 국가 또는 ASN이 하나 이상 필요합니다.',
  deniedLost:
    '새 데이터베이스 {{name}}에 {{names}}의 네트워크 대부분이 없어 해당 클라이언트가 더 이상 차단되지 않습니다.',
  allowedLost:
    '새 데이터베이스 {{name}}에 {{names}}의 네트워크 대부분이 없어 해당 클라이언트가 더 이상 허용되지 않습니다.',
  located: '클라이언트의 국가는 {{country}}, ASN은 {{asn}}입니다.',
}
