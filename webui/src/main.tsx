/** Composition root of the console. */
import '@mantine/core/styles.css'
import 'pretendard/dist/web/variable/pretendardvariable-dynamic-subset.css'
import './console.css'
import { StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { MantineProvider, localStorageColorSchemeManager } from '@mantine/core'
import { QueryClientProvider } from '@tanstack/react-query'
import * as features from '../../node/features/console.ts'
import { App } from './App.tsx'
import { beginLive } from './api/live.ts'
import { askOverview, queries } from './api/queries.ts'
import { isSignedIn, openSession } from './api/session.ts'
import { repairBrowserLocale } from './display/browser-locale.ts'
import { installFeatures } from './features/installed.ts'
import { theme, variables } from './theme.ts'
import { startWords } from './words/words.ts'

/** Delay before the loading screen appears. */
const patienceMs = 200

const place = document.getElementById('console')
if (place === null) throw new Error('index.html has no #console')
// Fetch the session while the catalogs load, so that a fast response avoids the loading screen.
const opened = openSession().then(async () => {
  if (!isSignedIn()) return
  beginLive()
  await askOverview()
})
repairBrowserLocale()
installFeatures(features)
await startWords()
await Promise.race([opened, new Promise((resolve) => setTimeout(resolve, patienceMs))])
createRoot(place).render(
  <StrictMode>
    <MantineProvider
      theme={theme}
      cssVariablesResolver={variables}
      defaultColorScheme="auto"
      colorSchemeManager={localStorageColorSchemeManager({ key: 'haechi.theme' })}
    >
      <QueryClientProvider client={queries}>
        <App />
      </QueryClientProvider>
    </MantineProvider>
  </StrictMode>,
)
