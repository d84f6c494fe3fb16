/** The manual begins each task with an example, and has only examples that are valid. */
import test from 'ava'
import { processTerminal } from '../../node/cli/core/process-terminal.ts'
import { makeProgram } from '../../node/cli/program.ts'
import { commandProblems } from './command-examples.ts'
import { codeIn, pagesMatching, readPage, wordsBeforeExample } from './manual-pages.ts'
import { yamlProblems } from './yaml-examples.ts'

const program = await makeProgram(processTerminal())
const pages = pagesMatching('**/*.md')
const operatorPages = pages.filter((page) => !/^(reference|internals|testing)\/|\.ko\.md$/.test(page))
const lookupPages = /^(concepts|examples)\/|^[^/]+$|\/(glossary|integrations)\.md$/
const problemsIn = (markdown) => {
  const code = codeIn(markdown)
  return [...yamlProblems(code), ...commandProblems(program, code)]
}

test('each task page shows an example within its first 150 words', (t) => {
  const late = operatorPages.filter((page) => !lookupPages.test(page) && wordsBeforeExample(readPage(page)) > 150)
  t.deepEqual(late, [])
})

test('every YAML block and haechi command is valid', (t) => {
  const written = ['../README.md', ...pages.filter((page) => !/^reference\/(cli|configuration)\.md$/.test(page))]
  t.deepEqual(
    written.flatMap((page) => problemsIn(readPage(page)).map((problem) => `${page}: ${problem}`)),
    [],
  )
})

test('the check finds wrong fields, references, commands and options', (t) => {
  const block = (language, text) => `\`\`\`${language}\n${text}\n\`\`\``
  for (const [markdown, problem] of [
    [block('yaml', 'pools: [{name: shop, retrys: 1}]'), /retrys/],
    [block('yaml', 'listeners: [{name: web, pool: blog}]'), /blog/],
    [block('yaml seed', 'netwrk: {}'), /netwrk/],
    [block('yaml other', 'a: [b'), /YAMLParseError/],
    ['    pools: []', /mark this block/],
    ['Run `haechi config aply`.', /unexpected aply/],
    ['    haechi status --jsn', /unknown option --jsn/],
    ['    haechi config apply', /--file is missing/],
  ])
    t.regex(problemsIn(markdown).join(), problem)
  t.deepEqual(problemsIn(`Run \`haechi config apply\`.\n${block('yaml', 'pools: [{name: shop, retries: 1}]')}`), [])
})
