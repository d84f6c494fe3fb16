/** static 메시지. */
import type { Translation } from '../../../../messages/message.ts'
import type { staticFilesMessages } from './en.ts'

export const staticFiles: Translation<typeof staticFilesMessages> = {
  absolutePath: '/로 시작하고 변수가 없는 경로',
  fileName: 'index.html처럼 /와 변수가 없는 파일 이름',
  candidate: '$path, $path/, $path.html, /index.html 같은 경로(다른 변수는 사용 불가)',
  extension: 'html처럼 점이 없는 소문자 확장자',
  contentType: 'text/plain 같은 MIME 유형',
  oneRoot: '`archive`와 `directory` 중 하나만 지정해야 합니다',
  needsNormalization: '인코딩된 경로가 거부 라우트를 우회할 수 있으므로 `normalizePath: off`와 함께 사용할 수 없습니다',
  maintenanceNeeds: '`fallback`(페이지)과 `pool`이 하나인 라우트가 필요합니다',
  missGoesToPool: '파일이 없는 요청은 풀로 전달되므로 효과가 없습니다',
  notFilePath: '쿼리, 빈 세그먼트, . 또는 .. 세그먼트가 없는 파일 경로가 필요합니다',
  extensionTwice: '확장자 "{{extension}}"이(가) 이미 이 목록에 있습니다',
  forbidden: '제공할 디렉터리는 관리자만 변경할 수 있습니다.',
  archive: '정적 파일의 ZIP 또는 tar 아카이브',
  notArchive: '파일 "{{name}}"은(는) 정적 파일 아카이브가 아닙니다',
  emptyArchive: '아카이브에 파일이 없습니다.',
  tooManyEntries: '아카이브의 파일과 디렉터리가 {{max}}개를 넘습니다.',
  badEntryPath: '아카이브 항목 {{path}}의 경로는 .. 세그먼트가 없는 {{max}}바이트 이하의 상대 경로여야 합니다.',
  badEntryType:
    '아카이브 항목 {{path}}은(는) 일반 파일이나 디렉터리가 아닙니다. 링크는 tar --dereference로 파일로 묶으세요.',
  entryConflict: '아카이브에 이름이 {{path}}인 파일과 디렉터리가 모두 있습니다.',
  homePageLost:
    '새 아카이브에 {{path}} 파일이 없어 리스너 {{listener}}의 라우트 {{route}}에서 홈페이지가 사라집니다. 사이트가 들어 있는 폴더만 묶으세요.',
  notFound: '루트 아래에 경로와 일치하는 파일이 없습니다.',
  noIndex: '디렉터리에 인덱스 파일이 없습니다.',
  guarded: '경로가 다른 라우트가 보호하는 파일로 이어집니다.',
  unreadable: '노드에 파일을 읽을 권한이 없습니다.',
  unavailable: '파일을 읽을 수 없습니다: {{cause}}',
  method: '파일은 GET과 HEAD 요청에만 제공됩니다.',
  folderMissing: '디렉터리 {{directory}}이(가) 없습니다.',
  folderHidden: 'systemd가 서비스에서 {{mount}}을(를) 숨기므로 {{directory}}도 보이지 않습니다.',
  folderFailing: '{{directory}}을(를) 읽을 수 없습니다({{code}}).',
  pathForbidden: '사용자 ID {{uid}}에 {{path}}을(를) 읽을 권한이 없습니다.',
}
