/** The console in a browser: ordered rules are added, reordered and applied. */
import { opened, screenshot, seriousFaults, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'
import { rulesEn } from '../src/words/catalogs/rules-en.ts'
import { rulesKo } from '../src/words/catalogs/rules-ko.ts'

demand('whole-core')

const languages = [
  {
    language: 'en',
    words: rulesEn,
    sentences: [
      'If the path matches ^/git(/.*), set the path to $1',
      'If not (the path is under /public), respond with 403',
    ],
  },
  {
    language: 'ko',
    words: rulesKo,
    sentences: [
      '경로 값이 ^/git(/.*) 패턴인 경우, 경로 설정: $1',
      '(경로 값이 /public 하위) 조건이 거짓인 경우, 403 응답',
    ],
  },
] as const

for (const { language, words, sentences } of languages) {
  withBrowser(`an operator adds and reorders rules (${language})`, async (t) => {
    await opened({ width: 1280, language }, async ({ page, fixture, errors }) => {
      await page.goto('/listeners/web')
      const panel = page.getByTestId('listener-rules')
      const press = (name: string) => panel.getByRole('button', { name, exact: true }).click()
      const add = async (action: string) => {
        await press(words.rules.add)
        await panel.getByTestId('rule-action').click()
        await page.getByRole('option', { name: action }).click()
      }
      await press(words.title)
      await add(words.actions.respond)
      await press(words.allOf.add)
      const condition = panel.getByRole('group', { name: words.allOf.title })
      await condition.getByLabel(words.not).press('Space')
      await condition.locator('input[placeholder]').nth(1).fill('/public')
      await page.keyboard.press('Enter')
      await add(words.actions.setPath)
      await panel.getByLabel(words.path).fill('$1')
      await panel.getByLabel(words.regex).fill('^/git(/.*)')
      await press(words.up.replace('{{n}}', '2'))
      t.deepEqual(await panel.getByTestId('rule-sentence').allTextContents(), [...sentences])
      await press(words.details.replace('{{n}}', '2'))

      await page.getByTestId('route-open').first().click()
      const ofRoute = page.getByTestId('route-rules')
      await ofRoute.getByRole('button', { name: words.title }).click()
      await ofRoute.getByRole('button', { name: words.responseRules.add }).click()
      await ofRoute.getByLabel(words.header).fill('X-Status')
      await ofRoute.getByLabel(words.value, { exact: true }).fill('$status')
      t.deepEqual(await seriousFaults(page), [])
      await screenshot(panel, `listener-rules-${language}`)
      await screenshot(ofRoute, `route-rules-${language}`)

      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').and(page.locator(':enabled')).click()
      await page.getByTestId('applied').waitFor()
      t.like(
        fixture.current.document.listeners.find(({ name }) => name === 'web'),
        {
          rules: [
            { setPath: { regex: '^/git(/.*)', value: '$1' } },
            { allOf: [{ paths: ['/public'], not: true }], respond: { status: 403 } },
          ],
          routes: [{ responseRules: [{ setHeader: { name: 'X-Status', value: '$status' } }] }],
        },
      )
      t.deepEqual(errors, [])
    })
  })
}
