/** Names, texts and files from a seed. The samples are model-written, like the notes of a team of developers. */
import { createCipheriv, createHash } from 'node:crypto'
import { seededRandom } from '../../drills/measure/random.ts'
import { everydayTexts } from '../waf/everyday-texts.ts'

const words: readonly string[] =
  'amber basalt cedar delta ember fjord garnet harbor iris juniper kelp lagoon maple nectar opal prairie'.split(' ')

/** Code samples by language, in which NAME stands for a name. */
const codeSamples: readonly (readonly string[])[] = [
  [
    "SELECT id, total FROM NAME WHERE state = 'open' OR total > 100 ORDER BY 2; -- daily report",
    'SELECT name FROM NAME UNION ALL SELECT table_name FROM information_schema.tables;',
    "UPDATE NAME SET note = CONCAT(note, ' (paid)') WHERE id IN (SELECT id FROM payments);",
  ],
  [
    'cd ../../NAME && tar czf /tmp/backup.tgz . ; ls -l /tmp | grep backup',
    '#!/bin/bash\nfor file in $(find /var/log/NAME -name "*.log"); do gzip "$file"; done',
    'grep NAME /etc/passwd || sudo useradd --shell /bin/sh NAME',
  ],
  [
    '<script src="/assets/NAME.js" defer></script>',
    '<button onclick="document.getElementById(\'NAME\').remove()">Close</button>',
    '<iframe src="/embed/NAME" style="border: 0"></iframe><!-- preview -->',
  ],
  [
    "<?php echo htmlspecialchars($_GET['NAME'] ?? ''); ?>",
    "const NAME = require('fs').readFileSync(`${process.env.HOME}/.profile`)",
    'Process NAME = java.lang.Runtime.getRuntime().exec("C:\\\\Tools\\\\report.exe");',
  ],
]

export class Content {
  readonly #random: () => number

  constructor(seed: string) {
    this.#random = seededRandom(createHash('sha256').update(seed).digest().readUInt32BE())
  }

  /** A name of letters only, as a person would choose it: nothing marks it as an id. */
  name(): string {
    return Array.from({ length: 4 }, () => this.#pick(words)).join('')
  }

  /** A sentence in one of ten languages. */
  sentence(): string {
    return this.#pick(this.#pick(Object.values(everydayTexts)))
  }

  /** Some lines of SQL, shell, HTML and program code. */
  code(): string {
    return codeSamples.map((samples) => this.#pick(samples).replaceAll('NAME', this.#pick(words))).join('\n')
  }

  markdown(): string {
    return `## ${this.sentence()}\n\n<b>${this.sentence()}</b>\n\n\`\`\`\n${this.code()}\n\`\`\`\n`
  }

  /** Incompressible bytes. */
  bytes(megabytes: number): Buffer {
    const key = createHash('sha256').update(String(this.#random())).digest()
    return createCipheriv('aes-256-ctr', key, Buffer.alloc(16)).update(Buffer.alloc(megabytes * 1e6))
  }

  /** A file that applications recognize as a PDF document. */
  pdf(megabytes: number): Buffer {
    return Buffer.concat([Buffer.from('%PDF-1.4\n'), this.bytes(megabytes)])
  }

  #pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.#random() * values.length)]!
  }
}
