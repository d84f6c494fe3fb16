/** files 메시지. */
import type { filesMessages } from '../../../../../messages/en/filters/files.ts'
import type { Translation } from '../../../../../messages/message.ts'

export const files: Translation<typeof filesMessages> = {
  empty: '파일이 비어 있습니다.',
  tooLarge: '압축을 푼 파일이 {{maxMiB}} MiB보다 큽니다.',
  zip: 'ZIP 파일은 지원하지 않습니다. .mmdb, .mmdb.gz 또는 .tar.gz 파일을 사용하세요.',
  damagedArchive: '압축 파일이 손상되었습니다: {{cause}}',
  severalDatabases: '압축 파일에 데이터베이스가 {{count}}개 있습니다. 압축을 풀고 하나만 업로드하세요.',
  unknownFormat: '완전한 MMDB 데이터베이스나 WAF 규칙 세트가 아닙니다.',
}
