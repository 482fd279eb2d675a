import { expect, test } from 'vitest'

import { withTables } from './names'

test.each([
  ['base-url = "jdbc://db", table-names = ["a"]', 'base-url = "jdbc://db", table-names = ["$&", "a"]'],
  ['# table-names = []\n"table-names": [\n  "a"]', '# table-names = []\n"table-names": [\n  "$&",\n  "a"]'],
  ['table-pattern = ".*" // table-names = []', undefined],
])('a table is added to %s', (text, want) => {
  expect(withTables(text, ['$&'])).toBe(want)
})
