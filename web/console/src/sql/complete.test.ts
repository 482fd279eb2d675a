import { expect, test } from 'vitest'

import type { SQLSchema } from '../api/client'
import { complete, gapAfter, isComplete } from './complete'

const column = (name: string) => ({ name, type: 'text', unit: '', description: `the ${name}` })
const schema: SQLSchema = {
  version: 1,
  questions: [],
  groups: [],
  views: [
    { name: 'job_runs', description: 'Runs.', columns: ['run_id', 'job_name', 'status'].map(column) },
    { name: 'nodes', description: 'Nodes.', columns: ['node_id', 'http_addr'].map(column) },
  ],
}

/** What is offered at the | of a query that begins with what is typed there. */
function offered(query: string, asked?: boolean) {
  const at = query.indexOf('|')
  const text = query.replace('|', '')
  const offer = complete(text, at, schema, asked)
  const typed = text.slice(offer?.from, at).toLowerCase()
  return offer?.options
    .filter(o => o.label.toLowerCase().startsWith(typed))
    .sort((a, b) => b.boost - a.boost)
    .map(o => o.apply ?? o.label)
}

test('views follow FROM and JOIN, and a comma between them', () => {
  for (const query of ['SELECT * FROM |', 'SELECT * FROM job_runs JOIN |', 'SELECT * FROM job_runs r, |', 'SELECT (SELECT 1 FROM |) FROM nodes']) {
    expect(offered(query), query).toEqual(['job_runs', 'nodes'])
  }
})

test('columns are those of the views that the query reads, also before FROM', () => {
  expect(offered('SELECT sta| FROM job_runs')).toEqual(['status'])
  expect(offered('SELECT node| FROM job_runs')).toEqual(['nodes'])
  expect(offered('SELECT node| FROM nodes')).toEqual(['node_id', 'nodes'])
})

test('columns of one view follow its name or its alias', () => {
  expect(offered('SELECT r.| FROM job_runs AS r JOIN nodes n')).toEqual(['run_id', 'job_name', 'status'])
  expect(offered('SELECT n.h| FROM job_runs AS r JOIN nodes n')).toEqual(['http_addr'])
  expect(offered('SELECT job_runs.s| FROM job_runs WHERE 1')).toEqual(['status'])
  expect(offered('SELECT x.| FROM job_runs')).toBeUndefined()
})

test('keywords are written as the others of the query', () => {
  expect(offered('sel|')).toEqual(['SELECT'])
  expect(offered('select * fro|')).toEqual(['from'])
  expect(offered('SELECT * FRO|')).toEqual(['FROM'])
})

test('functions get their parenthesis', () => {
  expect(offered('SELECT strf|')).toEqual(['strftime('])
})

test('nothing is offered in strings, comments and numbers, nor where any word could follow', () => {
  for (const query of ["SELECT 'sta|", "SELECT 'sta|' FROM job_runs", '-- sta|', '/* sta| */', 'LIMIT 10|', 'SELECT |', 'SELECT 1 AS sta| FROM job_runs'])
    expect(offered(query), query).toBeUndefined()
  expect(offered('SELECT | FROM nodes', true)?.slice(0, 2)).toEqual(['node_id', 'http_addr'])
})

test('a word is complete if nothing longer begins with it', () => {
  const offer = complete('select sta', 10, schema, true) ?? { from: 0, options: [] }
  expect(['desc', 'DESC', 'job', 'no', 'xyz'].map(word => isComplete(offer, word))).toEqual([true, true, false, false, false])
})

test('names that are inserted one after the other become a list', () => {
  expect(['', 'SELECT', 'SELECT ', 'SELECT run_id', 'SELECT r.', 'SELECT count(', 'SELECT 1, '].map(gapAfter)).toEqual(['', ' ', '', ', ', '', '', ''])
})
