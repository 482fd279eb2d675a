import type { SQLSchema } from '../api/client'
import en from './en'

type Title = Extract<keyof typeof en, `group_${string}`>

const hasText = (key: string): key is Title => key in en

/** Views in the groups and the order of the schema, without empty groups. A node of an older release names none. */
export function inGroups<T extends { view: { name: string } }>(found: readonly T[], groups: SQLSchema['groups'] = []) {
  const rest = new Map(found.map(item => [item.view.name, item]))
  const all = groups.flatMap(({ id, views }): { title: Title; items: T[] }[] => {
    const title = `group_${id}`
    if (!hasText(title)) return []
    const items = views.flatMap(name => rest.get(name) ?? [])
    for (const name of views) rest.delete(name)
    return [{ title, items }]
  })
  all.push({ title: 'group_rest', items: [...rest.values()] })
  return all.filter(group => group.items.length > 0)
}
