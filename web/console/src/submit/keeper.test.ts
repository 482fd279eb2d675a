import { expect, test } from 'vitest'

import type { Draft } from './draft'
import { Keeper } from './keeper'
import { omitted } from './secrets'

/** A browser's storage. */
function store() {
  const all = new Map<string, string>()
  return {
    all,
    get length() {
      return all.size
    },
    key: (i: number) => [...all.keys()][i] ?? null,
    getItem: (key: string) => all.get(key) ?? null,
    setItem: (key: string, value: string) => void all.set(key, value),
    removeItem: (key: string) => void all.delete(key),
  }
}

const draft = (id: string, text: string, more: Partial<Draft> = {}): Draft => ({ id, text, format: 'hocon', variables: {}, ...more })

test('what was typed is there in another tab, for the same user', () => {
  const common = store()
  const tab = new Keeper(common, store())
  tab.keep('ana', draft('a', 'opened'))
  expect(new Keeper(common, store()).find('ana')).toBeUndefined() // nothing was typed
  tab.keep('ana', draft('a', 'typed', { basedOn: '7', latestRun: 3 }))
  expect(new Keeper(common, store()).find('ana', '7')).toMatchObject({ text: 'typed', latestRun: 3 })
  expect(new Keeper(common, store()).find('ana', '8')).toBeUndefined()
  expect(new Keeper(common, store()).find('ben')).toBeUndefined()
  tab.forget(draft('a', 'typed'))
  tab.keep('ana', draft('a', 'typed')) // the page of a submitted job is left with Back
  expect(common.all.size).toBe(0)
})

test('secrets are never kept', () => {
  const common = store()
  const tab = new Keeper(common, store())
  tab.keep('ana', draft('a', 'opened'))
  const typed = draft('a', 'typed', { variables: { password: 'hunter2', day: 'monday' } })
  tab.keep('ana', typed) // not yet known what is secret
  expect([...common.all.values()].join()).not.toMatch(/hunter2|monday/)
  tab.keep('ana', typed, name => name === 'password')
  expect([...common.all.values()].join()).toMatch(/monday/)
  expect([...common.all.values()].join()).not.toMatch(/hunter2/)
})

test('secrets in the text are not kept', () => {
  const common = store()
  const tab = new Keeper(common, store())
  tab.keep('ana', draft('a', 'opened'))
  tab.keep('ana', draft('a', 'password = "hunter2", url = "jdbc:mysql://db/shop?password=${pw}"', { variables: { pw: 'hunter2' } }), () => false)
  expect([...common.all.values()].join()).not.toContain('hunter2')
  expect(new Keeper(common, store()).find('ana')?.text).toContain(`password = "${omitted}"`)
})

test('the drafts of earlier versions are cleaned', () => {
  const common = store()
  // As release 001bff20 wrote it.
  common.setItem('draft:ben:mjm1', '{"at":1,"stamp":"s","text":"password = \\"hunter2\\"","format":"hocon","variables":{"url":"ftp://ben:hunter2@files","day":"monday"},"basedOn":"7","latestRun":2}')
  common.setItem('draft:ana:mjm2', '{"text":"password = hunter2')
  common.setItem('language', 'zh')
  const tab = new Keeper(common, store())
  tab.clean()
  expect([...common.all.keys()]).toEqual(['draft:ben:mjm1', 'language'])
  expect([...common.all.values()].join()).not.toContain('hunter2')
  expect(tab.find('ben', '7')).toMatchObject({ text: `password = "${omitted}"`, variables: { day: 'monday' }, latestRun: 2 })
})

test('two tabs keep a draft each', () => {
  const common = store()
  const [one, two] = [new Keeper(common, store()), new Keeper(common, store())]
  one.keep('ana', draft('a', 'opened'))
  one.keep('ana', draft('a', 'first'))
  const restored = two.find('ana')!
  two.keep('ana', { ...restored, text: 'second' })
  one.keep('ana', draft('a', 'third'))
  one.keep('ana', draft('a', 'fourth'))
  const texts = [...common.all.values()].map(value => (JSON.parse(value) as Draft).text)
  expect(texts.sort()).toEqual(['fourth', 'second'])
})

test('a full storage stops nobody', () => {
  const full = { ...store(), setItem: () => { throw new Error('full') } } // prettier-ignore
  const tab = new Keeper(full, store())
  tab.keep('ana', draft('a', 'opened'))
  expect(() => tab.keep('ana', draft('a', 'typed'))).not.toThrow()
  expect(() => new Keeper().keep('ana', draft('a', 'typed'))).not.toThrow()
})
