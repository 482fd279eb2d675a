import { expect, test } from 'vitest'

import { placeOf } from './place'

test.each([
  ['the LocalFile source: broken', ''],
  ['the LocalFile source: /in/a.csv, line 4: broken', '/in/a.csv, line 4'],
  ['LocalFile 源端：/in/a.csv：broken', '/in/a.csv'],
  ['the source exports: /in/a.csv: broken', 'the source exports: /in/a.csv'],
])('the place of "%s" is "%s"', (message, place) => {
  expect(placeOf({ message, root_cause: 'broken', vertex: 'LocalFile' })).toBe(place)
})
