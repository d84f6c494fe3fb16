/** The English text for a pause. It is apart from the schema, which the CLI does not load. */
import type { Pause } from './pause.ts'

/** `node1 was paused for 1.5 s` */
export const pauseText = (node: string, { kind, forMs }: Pause): string => `${node} was ${kind} for ${forMs / 1000} s`
