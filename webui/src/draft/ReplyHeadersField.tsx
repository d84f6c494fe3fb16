/** The literal headers of an error page, a maintenance page or a fixed response. */
import { Lines } from './LinesField.tsx'

interface Header {
  name: string
  value: string
}

interface Props {
  readonly pointer: string
  readonly value: readonly Header[] | undefined
  readonly onChange: (value: Header[] | undefined) => void
}

const write = (headers: readonly Header[]): string => headers.map(({ name, value }) => `${name}: ${value}`).join('\n')
const read = (text: string): Header[] =>
  [...text.matchAll(/(\S[^:\n]*):?(.*)/g)].map(([, name, value]) => ({ name: name!.trim(), value: value!.trim() }))

export function ReplyHeadersField({ pointer, value = [], onChange }: Props) {
  return (
    <Lines
      pointer={pointer}
      textKey="http.replyHeaders"
      values={value}
      write={write}
      read={read}
      onChange={(headers) => onChange(headers.length === 0 ? undefined : headers)}
    />
  )
}
