/** The bytes of a chosen file as the text that the API takes. */

/** UTF-8 or UTF-16 with LF line ends. Bytes of another encoding become U+FFFD, which the node refuses with its line. */
export function textOfBytes(bytes: Uint8Array): string {
  const [first, second] = bytes
  const encoding = first === 0xff || second === 0 ? 'utf-16le' : first === 0xfe || first === 0 ? 'utf-16be' : 'utf-8'
  return new TextDecoder(encoding).decode(bytes).replaceAll(/\r\n?/g, '\n')
}

/** PEM as text; DER and P7B, which begin with the tag of a SEQUENCE, as base64. */
export function certificateText(bytes: Uint8Array): string {
  const text = textOfBytes(bytes)
  if (bytes[0] !== 0x30 || text.includes('-----BEGIN ')) return text
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))
}
