import react from '@vitejs/plugin-react'
import { defineConfig } from 'vite'

import { ship } from './ship.ts'

// SEIKAN is the address of a running node: the dev server sends API calls there.
const node = process.env.SEIKAN ?? 'http://localhost:8080'

// What every page needs of these libraries. In one file it compresses best, and browsers keep it when only the console changes.
const base = /node_modules.(react|react-dom|scheduler|react-router|@mantine|@floating-ui|i18next|@tanstack.(query-core|react-query)|openapi-fetch)/

export default defineConfig({
  base: '/console/',
  plugins: [react(), ship()],
  server: { proxy: { '/api': { target: node, changeOrigin: true } } },
  build: {
    emptyOutDir: true,
    modulePreload: { polyfill: false },
    assetsInlineLimit: 0,
    chunkSizeWarningLimit: 600,
    rolldownOptions: { output: { codeSplitting: { groups: [{ name: 'base', test: base, tags: ['$initial'] }] } } },
  },
})
