/** Checks an uploaded rule set by loading it in an engine process of its own. */
import { wafMessages } from '../../../messages/en/filters/waf.ts'
import type { Message } from '../../../messages/message.ts'
import { EngineProcess } from './engine-process.ts'

/** Checks run one after the other, so that uploads cannot fill the node with processes. */
let previous: Promise<unknown> = Promise.resolve()

/** @returns why the archive cannot be used. On a node without libmodsecurity, only the allow list is checked. */
export function checkRuleSet(bytes: Uint8Array): Promise<Message | undefined> {
  const result = previous.then(() => load(bytes))
  previous = result
  return result
}

function load(archive: Uint8Array): Promise<Message | undefined> {
  const libraryMissing = wafMessages.libraryMissing({ cause: '' }).code
  return new Promise((resolve) => {
    void new EngineProcess(
      { archive, exclusions: [] },
      {
        onReady: (engine) => engine.kill(),
        onEnd: (engine, cause) => resolve(engine.address !== undefined || cause.code === libraryMissing ? undefined : cause),
      },
    )
  })
}
