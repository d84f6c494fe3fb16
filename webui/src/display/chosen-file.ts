/** The bytes of a chosen certificate file as the text that the API takes. */
export { textOfFile as certificateText } from '../../../node/traffic/certificates/file-text.ts'
