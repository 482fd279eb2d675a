import { expect, test } from 'vitest'

import { findingsOf } from './results'

test('equal results of several nodes are shown once', () => {
  const denied = (node: string) => ({ node, took_ms: 1, error: `Access denied for user 'etl'@'${node}'` })
  const findings = findingsOf([denied('a'), { node: 'b', took_ms: 2 }, denied('c'), { node: 'd', took_ms: 9 }])
  expect(findings).toMatchObject([{ nodes: ['b', 'd'], took_ms: 9 }, { nodes: ['a', 'c'], error: denied('a').error }])
})
