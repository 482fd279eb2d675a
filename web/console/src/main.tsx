import './theme/index.css'

import { MantineProvider } from '@mantine/core'
import { QueryClientProvider } from '@tanstack/react-query'
import { StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { RouterProvider } from 'react-router/dom'

import { queries } from './api/queries'
import { reconnect } from './api/stream'
import { onLanguage } from './i18n/language'
import { router } from './router'
import { keeper } from './submit/keeper'
import { theme } from './theme/theme'

keeper.clean()
// The API answers in the language of the page.
onLanguage(() => {
  reconnect()
  void queries.invalidateQueries()
})

const root = document.getElementById('root')
if (root) {
  createRoot(root).render(
    <StrictMode>
      <MantineProvider theme={theme} defaultColorScheme="auto">
        <QueryClientProvider client={queries}>
          <RouterProvider router={router} />
        </QueryClientProvider>
      </MantineProvider>
    </StrictMode>,
  )
}
