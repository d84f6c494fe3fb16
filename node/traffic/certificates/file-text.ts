/** A certificate or key file as the text that the API takes. The console uses it too. */

/** PEM in any encoding comes back as text; a binary file (DER, P7B) as base64. */
export function textOfFile(bytes: Uint8Array): string {
  // PEM is ASCII, so UTF-16 differs only by zero bytes. This also reads files joined from parts in both encodings.
  const text = new TextDecoder().decode(bytes.filter((byte) => byte !== 0)).replaceAll(/[\ufeff\ufffd]/g, '')
  const isDer = bytes[0] === 0x30 && !text.includes('-----BEGIN ')
  return isDer ? btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')) : text
}
