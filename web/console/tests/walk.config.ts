import { defineConfig } from 'vitest/config'

import browser from './vitest.config.ts'

// The walk of a new user alone: it starts its own node. It cannot run twice, because a node's first admin is created once.
export default defineConfig({ ...browser, test: { ...browser.test, include: ['walk.test.ts'], exclude: [], globalSetup: [], retry: 0 } })
