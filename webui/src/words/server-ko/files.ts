/** files 메시지. */
import type { filesMessages } from '../../../../messages/en/files.ts'
import type { Translation } from '../../../../messages/message.ts'

export const files: Translation<typeof filesMessages> = {
  empty: '파일이 비어 있습니다.',
  tooLarge: '압축을 푼 파일이 {{maxMiB}} MiB보다 큽니다.',
  zipEncrypted: 'ZIP 파일에 암호가 있습니다. 암호 없이 압축하세요.',
  zipMethod: 'ZIP 파일의 압축 방식을 지원하지 않습니다. Deflate로 압축하세요.',
  zipEntries: 'ZIP 파일의 항목이 {{max}}개를 넘습니다.',
  officeDocument: '.xlsx 같은 Office 문서입니다. 맵을 불러오려면 CSV로 저장한 뒤 `haechi map load`를 사용하세요.',
  nameEncoding:
    '아카이브의 파일 이름을 읽을 수 없습니다. cp949, cp850, shift_jis 같은 인코딩(`--encoding`)을 지정하세요.',
  unknownEncoding: '"{{encoding}}"은(는) 알 수 없는 인코딩입니다. 예: cp949, cp850, shift_jis',
  encodingNeedsArchive: '인코딩은 아카이브의 파일 이름에만 적용됩니다.',
  damagedArchive: '압축 파일이 손상되었습니다: {{cause}}',
  severalDatabases: '압축 파일에 데이터베이스가 {{count}}개 있습니다. 압축을 풀고 하나만 업로드하세요.',
  unknownKind: '{{others}} 또는 {{last}}이(가) 아닙니다.',
  damagedDatabase: '데이터베이스가 손상되었습니다: {{cause}}',
  noGeoRecords: '데이터베이스에 지원되는 형식의 국가 또는 ASN 정보가 없습니다.',
  kindChanged: '종류가 다른 파일은 서로 교체할 수 없습니다. 먼저 {{name}} 파일을 삭제하십시오',
  tooMany: '클러스터에는 파일을 {{max}}개까지 저장할 수 있습니다.',
  storeFull: '압축된 전체 파일 크기가 {{maxMiB}} MiB를 넘습니다.',
  interrupted: '업로드가 중단되었습니다. 파일을 다시 업로드하세요.',
  busy: '다른 업로드가 진행 중입니다. 1분 뒤에 다시 시도하세요.',
  unknownFile:
    '"{{name}}" 파일이 없습니다. `haechi files put`으로 업로드하거나 `haechi run --files` 디렉터리에 추가하세요.',
  noCountries: '"{{name}}" 파일에는 국가 정보가 없습니다.',
  noAsns: '"{{name}}" 파일에는 ASN 정보가 없습니다.',
  noFile: '"{{name}}" 파일이 없습니다.',
  inUse: '"{{name}}" 파일을 {{field}}에서 사용 중입니다. 먼저 참조를 삭제하세요.',
  lacksContents: '새 파일에 {{field}}에 필요한 데이터가 없습니다. 변경된 내용은 없습니다.',
  expectedBody: '파일을 application/octet-stream 형식의 요청 본문으로 보내세요.',
  added: '파일 {{name}} 추가: {{bytes}}바이트, SHA-256 {{sha256}}',
  replaced: '파일 {{name}} 교체: {{bytes}}바이트, SHA-256 {{sha256}}',
  noEarlierVersion: '"{{name}}" 파일에는 이전 버전이 없습니다.',
  versionGone: '"{{name}}" 파일이 조회한 뒤에 변경되었습니다. 아무것도 변경하지 않았습니다.',
  rolledBack: '파일 {{name}}을(를) SHA-256 {{sha256}}(으)로 롤백함',
  removed: '파일 {{name}} 삭제',
  restored: '파일: {{names}}',
}
