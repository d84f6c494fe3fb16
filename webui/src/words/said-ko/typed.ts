/** 입력한 그대로의 구성: 인코딩과 뜻이 모호한 값. */
import type { Templates } from './translator.ts'

export const typed: Templates = {
  'the text is UTF-32; save it as UTF-8': 'UTF-32 텍스트입니다. UTF-8로 저장하세요.',
  'the text is not UTF-8 but in another encoding, such as Windows-1252 or EUC-KR; save it as UTF-8':
    'UTF-8이 아닌 인코딩(Windows-1252, EUC-KR 등)입니다. UTF-8로 저장하세요.',
  'the text is damaged or truncated UTF-16; save it as UTF-8':
    '손상되었거나 잘린 UTF-16 텍스트입니다. UTF-8로 저장하세요.',
  'found a NUL byte: the file is binary or mixes encodings; save it as UTF-8':
    'NUL 바이트가 있습니다. 바이너리 파일이거나 인코딩이 섞여 있습니다. UTF-8로 저장하세요.',
  'found a no-break or invisible space; replace it with an ordinary space':
    '줄 바꿈 없는 공백 또는 보이지 않는 공백이 있습니다. 일반 공백으로 바꾸세요.',
  'found a tab in the indentation; YAML is indented with spaces':
    '들여쓰기에 탭이 있습니다. YAML은 공백으로 들여씁니다.',
  'found a Markdown code fence; remove the lines of backticks':
    'Markdown 코드 블록 표시가 있습니다. 백틱 줄을 지우세요.',
  '{value} has no unit; write {first} or {second}': '{value}에 단위가 없습니다. {first} 또는 {second} 형식으로 쓰세요.',
  'the unit "M" can mean minutes or months; write "m" for minutes':
    '단위 "M"은 분일 수도 개월일 수도 있습니다. 분은 "m"으로 쓰세요.',
  'expected a whole number of milliseconds': '밀리초 단위의 정수여야 합니다.',
  'the unit can mean powers of 1000 or of 1024; write {size} or the number of bytes':
    '단위가 1000 기준인지 1024 기준인지 모호합니다. {size} 또는 바이트 수로 쓰세요.',
  'a character outside ASCII can mean different bytes; write each byte as \\xHH, in single quotes':
    'ASCII가 아닌 문자는 바이트 값이 모호합니다. 작은따옴표 안에 각 바이트를 \\xHH로 쓰세요.',
  'has both control characters and backslashes; write all of it with escapes, in single quotes':
    '제어 문자와 백슬래시가 함께 있습니다. 작은따옴표 안에 모두 이스케이프로 쓰세요.',
  'leave `hosts` out to match every host': '모든 호스트와 일치시키려면 `hosts`를 생략하세요.',
  'a leading dot may or may not include the domain itself; list "*.example.com", "example.com" or both':
    '점으로 시작하면 도메인 자체를 포함하는지 모호합니다. "*.example.com", "example.com" 또는 둘 다 쓰세요.',
  'a wildcard is allowed only as "*." at the start; use `match.hostRegex` for other patterns':
    '와일드카드는 맨 앞의 "*."만 가능합니다. 다른 패턴에는 `match.hostRegex`를 사용하세요.',
  '{mask} is not a netmask such as 255.255.255.0; write a prefix length such as /24':
    '{mask}은(는) 255.255.255.0과 같은 넷마스크가 아닙니다. /24와 같은 프리픽스 길이로 쓰세요.',
  'expected a range of two IPv4 or two IPv6 addresses, such as "192.0.2.10-192.0.2.20"':
    '"192.0.2.10-192.0.2.20"과 같이 IPv4 주소 두 개 또는 IPv6 주소 두 개로 된 범위여야 합니다.',
  'the range ends before it starts': '범위의 끝이 시작보다 앞에 있습니다.',
  'the ranges expand to more prefixes than the list can hold': '범위를 펼치면 목록의 최대 프리픽스 수를 넘습니다.',
  'a merge key needs an object or a list of objects, in YAML':
    '병합 키는 YAML에서 객체 또는 객체 목록과 함께 써야 합니다.',
  'ends in {number}, but {field} has another value; keep one of them':
    '주소 끝의 값({number})이 {field} 값과 다릅니다. 하나만 남기세요.',
  'YAML reads a value that starts with "*" as an alias; put it in quotes, as in "*.example.com"':
    'YAML은 "*"로 시작하는 값을 별칭으로 읽습니다. "*.example.com"처럼 따옴표로 감싸세요.',
  'paths are prefixes and "*" is not a wildcard: "/api" in `paths` matches "/api/users"; use `match.pathRegex` for patterns':
    '경로는 접두사이며 "*"는 와일드카드가 아닙니다. `paths`의 "/api"는 "/api/users"와 일치합니다. 패턴에는 `match.pathRegex`를 사용하세요.',
  'a path never contains "?" or "#"; use `match.query` for query parameters':
    '경로에는 "?"나 "#"이 들어가지 않습니다. 쿼리 매개변수에는 `match.query`를 사용하세요.',
}
