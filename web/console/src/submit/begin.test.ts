import { expect, test } from 'vitest'

import type { Plugin } from '../api/client'
import { begin } from './begin'

const plugin = (kind: string, name: string, example: string, ...keys: string[]) => ({ kind, name, example, supported: true, options: keys.map(key => ({ key })) }) as Plugin
const plugins = [
  plugin('source', 'Jdbc', 'Jdbc {\n  table_path = "orders"\n}', 'table_path'),
  plugin('source', 'MySQL-CDC', 'MySQL-CDC {\n  password = "secret"\n}', 'password'),
  plugin('sink', 'Jdbc', 'Jdbc {\n  generate_sink_sql = true\n  table = "orders"\n}\n', 'generate_sink_sql', 'table'),
]

test('a new job has the blocks of its source and sink, without the values of their examples', () => {
  expect(begin(plugins, { source: 'Jdbc', sink: 'Jdbc' })).toBe(`env {
  job.name = "Jdbc-to-Jdbc"
  job.mode = "BATCH"
}

source {
  Jdbc {
  }
}

sink {
  Jdbc {
    generate_sink_sql = true
  }
}
`)
})

test('change data capture begins as a streaming job that mirrors its source', () => {
  expect(begin(plugins, { source: 'MySQL-CDC', sink: 'Jdbc' })).toContain('job.mode = "STREAMING"\n  mirror = true\n}')
})

test('the other end is chosen for the user', () => {
  expect(begin(plugins, { source: 'Jdbc' })).toContain('sink {\n  Console {}\n}')
  expect(begin(plugins, { sink: 'Jdbc' })).toContain('FakeSource {')
  expect(begin(plugins, { sink: 'Paper' })).toBeUndefined()
})
