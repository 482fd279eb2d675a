import type { Plugin, PluginOption } from '../api/client'
import { type Block, entryOf, nodeAt } from './blocks'
import { type Obj, treeOf } from './tree'
import { typedList } from './typed'

/** Options with a heading. */
export interface Group {
  title: string
  options: PluginOption[]
}

/** So many options need no selection. */
const few = 8

/** The key under which an option is in the text: its own, or an old name. */
export function keyIn(body: Obj | undefined, option: PluginOption): string {
  return (body && [option.key, ...(option.aliases ?? [])].find(key => entryOf(body, key))) ?? option.key
}

/** The options that a form shows: the main ones and those in the text, or all that match a search. */
export function shown(options: readonly PluginOption[], body: Obj | undefined, all: boolean, search = ''): PluginOption[] {
  const words = search.toLowerCase().split(/\s+/)
  if (all) return options.filter(o => words.every(word => `${o.key} ${o.doc}`.toLowerCase().includes(word)))
  const given = (o: PluginOption) => !!body && !!entryOf(body, keyIn(body, o))
  if (options.length <= few) return [...options]
  const main = options.some(o => o.main || o.required)
  return options.filter((o, i) => o.main || o.required || given(o) || (!main && i < few))
}

/** Options under their headings, main ones first. Those without one come last. */
export function grouped(options: readonly PluginOption[]): Group[] {
  const titles = [...new Set(options.map(o => o.group ?? ''))]
  return [...titles.filter(Boolean), ...titles.filter(title => !title)].map(title => {
    const own = options.filter(o => (o.group ?? '') === title)
    return { title, options: [...own.filter(o => o.main || o.required), ...own.filter(o => !o.main && !o.required)] }
  })
}

/** A field that needs only half of the width. */
function narrow({ type, key, doc, sensitive }: PluginOption): boolean {
  return doc.length < 90 && key.length < 22 && (sensitive || ['int', 'long', 'double', 'enum', 'list'].includes(type) || /^(user|username|table|database)$/.test(key))
}

/** Puts fields that fit beside each other into one line. */
export function inLines(options: readonly PluginOption[]): PluginOption[][] {
  const lines: PluginOption[][] = []
  for (const option of options) {
    const last = lines.at(-1)
    if (last?.length === 1 && narrow(last[0]!) && narrow(option)) last.push(option)
    else lines.push([option])
  }
  return lines
}

/** The options of a plugin. Those without an example of their own get the value that they have in the plugin's example. */
export function withExamples({ options, example }: Plugin): PluginOption[] {
  const body = treeOf(example).members[0]?.value
  return options.map(option => {
    const node = body && !option.example && !option.sensitive ? nodeAt(body, [option.key]) : undefined
    if (node?.kind === 'list') return { ...option, example: typedList(node.members.flatMap(({ value }) => (value.kind === 'scalar' ? [value.text] : []))) }
    return node?.kind === 'scalar' ? { ...option, example: node.text } : option
  })
}

/** The description of a block's options. Names of plugins are not case-sensitive. */
export function specOf(plugins: readonly Plugin[], { kind, name }: Pick<Block, 'kind' | 'name'>): Plugin | undefined {
  return plugins.find(p => p.kind === kind && (kind === 'env' || p.name.toLowerCase() === name.toLowerCase()))
}
