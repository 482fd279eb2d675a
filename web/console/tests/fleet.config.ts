import { defineConfig } from 'vitest/config'

import figures from './figures.config.ts'

// The figures of a fleet, which has nodes of its own.
export default defineConfig({ ...figures, test: { ...figures.test, include: ['fleetFigures.ts'], globalSetup: [] } })
