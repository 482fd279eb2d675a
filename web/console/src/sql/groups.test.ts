import { expect, test } from 'vitest'

import { inGroups } from './groups'

test('views are in the order of their groups, and none is lost', () => {
  const found = ['jobs', 'nodes', 'job_runs', 'quotas'].map(name => ({ view: { name } }))
  const groups = [
    { id: 'runs', views: ['job_runs', 'jobs'] },
    { id: 'alerts', views: ['alerts'] },
    { id: 'cluster', views: ['nodes'] },
    { id: 'of_a_newer_release', views: ['quotas'] },
  ]
  const shown = inGroups(found, groups).map(({ title, items }) => `${title}: ${items.map(item => item.view.name).join(' ')}`)
  expect(shown).toEqual(['group_runs: job_runs jobs', 'group_cluster: nodes', 'group_rest: quotas'])
})
