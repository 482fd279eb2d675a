import type { Plugin, PluginOption } from '../api/client'

/** The plugins of one name: a source, a sink or both. */
export interface Connector {
  name: string
  supported: boolean
  plugins: readonly Plugin[]
  /** The option that a search has found. */
  option?: { plugin: Plugin; key: string }
}

export interface Group {
  /** A category, or missing for what only SeaTunnel has. */
  id: string
  connectors: Connector[]
}

const order = ['databases', 'queues', 'files', 'search', 'services', 'testing', 'hosted', 'transforms', 'job']

/** The list of connectors by category. What only SeaTunnel has comes last. */
export function groupsOf(plugins: readonly Plugin[]): Group[] {
  const groups = new Map([...order, 'missing'].map(id => [id, new Map<string, Plugin[]>()]))
  for (const plugin of plugins) {
    const group = groups.get(plugin.supported ? plugin.category : 'missing')
    group?.set(plugin.name, [...(group.get(plugin.name) ?? []), plugin])
  }
  return [...groups].flatMap(([id, names]) => {
    const connectors = [...names].map(([name, plugins]) => ({ name, supported: id !== 'missing', plugins: plugins.sort((a, b) => rank(a) - rank(b)) }))
    return connectors.length ? [{ id, connectors }] : []
  })
}

const rank = ({ kind }: Plugin) => (kind === 'sink' ? 1 : 0)

/** The connectors whose name or option contains the text. Names count more than options. */
export function search(groups: readonly Group[], text: string): Group[] {
  const asked = text.trim().toLowerCase()
  if (!asked) return [...groups]
  const found = (test: (connector: Connector) => Connector | undefined) =>
    groups.flatMap(group => {
      const connectors = group.connectors.flatMap(connector => test(connector) ?? [])
      return connectors.length ? [{ ...group, connectors }] : []
    })
  const byName = found(connector => (connector.name.toLowerCase().includes(asked) ? connector : undefined))
  if (byName.length) return byName
  return found(connector => {
    for (const plugin of connector.plugins) {
      const key = keyLike(plugin.options, asked)
      if (key) return { ...connector, option: { plugin, key } }
    }
    return undefined
  })
}

/** The first option that is called like this. Outer ones come before nested ones. */
function keyLike(options: readonly PluginOption[], asked: string): string | undefined {
  const own = options.find(o => [o.key, ...(o.aliases ?? [])].some(name => name.toLowerCase().includes(asked)))
  if (own) return own.key
  for (const option of options) {
    const inner = option.options && keyLike(option.options, asked)
    if (inner) return `${option.key}.${inner}`
  }
  return undefined
}

export interface Row {
  /** With the keys of the options around it, joined by dots. */
  path: string
  depth: number
  option: PluginOption
  /** Its nested options are those of the level above. */
  repeats: boolean
}

/** Options and what is nested in them, as rows of a table. */
export function rowsOf(options: readonly PluginOption[], outside = '', depth = 0): Row[] {
  const keys = new Set(options.map(o => o.key))
  return options.flatMap(option => {
    const path = outside + option.key
    const nested = option.options ?? []
    const repeats = nested.length > 0 && nested.every(o => keys.has(o.key))
    return [{ path, depth, option, repeats }, ...(repeats ? [] : rowsOf(nested, `${path}.`, depth + 1))]
  })
}

/** The options that most jobs set, or all if that would hide few. */
export function mainRows(rows: readonly Row[]): Row[] {
  const hidden = new Set(rows.filter(({ option }) => !option.main && !option.required).map(({ path }) => path))
  const main = rows.filter(({ path }) => !parents(path, hidden))
  return main.length && rows.length - main.length > 3 ? main : [...rows]
}

/** Whether an option, or one that contains it, is hidden. Keys may have dots themselves. */
const parents = (path: string, hidden: ReadonlySet<string>) => [...hidden].some(other => path === other || path.startsWith(`${other}.`))
