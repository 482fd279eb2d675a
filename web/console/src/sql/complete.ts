import type { SQLSchema } from '../api/client'
import { functions, keywords, keywordsOf } from './dialect'
import type { Dialect } from './prefix'
import { nameOf, type Token, tokens } from './tokens'

export interface Option {
  label: string
  /** Inserted instead of the label. */
  apply?: string
  kind: 'column' | 'view' | 'function' | 'keyword'
  /** Shown beside the label: a type, a view, what a function takes. */
  detail?: string
  info?: string
  /** Higher ones come first. */
  boost: number
}

export interface Offer {
  /** Where the text begins that an option replaces. */
  from: number
  options: Option[]
}

type Columns = SQLSchema['views'][number]['columns']

const clauses = /^(where|group|having|order|limit|on|using|join|left|right|full|inner|outer|cross|natural|union|intersect|except|window|select)$/i

/** What can be written at a position of a query. Unless it was asked for, nothing is offered where any word could follow. */
export function complete(sql: string, at: number, schema: SQLSchema | undefined, asked = false, dialect: Dialect = 'sqlite'): Offer | undefined {
  const all = tokens(sql)
  const code = all.filter(t => t.kind !== 'comment')
  const inside = all.find(t => t.from < at && (at < t.to || (at === t.to && open(t))))
  if (inside && ['comment', 'string', 'number'].includes(inside.kind)) return undefined
  const typed = code.find(t => t.kind === 'word' && t.from < at && at <= t.to)
  const from = typed?.from ?? at
  const before = code.filter(t => t.to <= from)
  const last = before.at(-1)
  const views = schema?.views ?? []
  const used = sources(code, typed)

  if (last?.text === '.' && last.to === from) {
    const owner = before.at(-2)
    const name = owner && nameOf(owner).toLowerCase()
    const view = views.find(v => v.name === (used.get(name ?? '') ?? name))
    return view && { from, options: columnsOf(view.columns, view.name, 50) }
  }
  const named = views.map(({ name, description }): Option => ({ label: name, kind: 'view', info: description, boost: 0 }))
  if (expectsView(before)) return { from, options: named }
  // After AS comes a new name.
  if (!asked && (!typed || /^as$/i.test(last?.text ?? ''))) return undefined

  const options: Option[] = []
  for (const name of new Set(used.values())) {
    const view = views.find(v => v.name === name)
    if (view) options.push(...columnsOf(view.columns, used.size > 1 ? view.name : '', 50))
  }
  const known = new Set<string>()
  const upper = !code.some(t => t !== typed && t.kind === 'word' && keywords.includes(t.text))
  const written = typed?.text ?? ''
  const cased = (word: string) => (written && written === written.toLowerCase() ? word : word.toUpperCase())
  return {
    from,
    options: [
      ...options.filter(o => !known.has(o.label) && known.add(o.label)),
      ...Object.entries(functions[dialect]).map(([name, detail]): Option => ({ label: name, apply: `${name}(`, kind: 'function', detail, boost: 10 })),
      ...named,
      ...keywordsOf[dialect].map((word): Option => ({ label: cased(word), apply: upper ? word.toUpperCase() : word, kind: 'keyword', boost: 20 })),
    ],
  }
}

/** Whether a word is written in full and nothing longer begins with it. */
export function isComplete({ options }: Offer, written: string): boolean {
  const typed = written.toLowerCase()
  const fits = options.filter(o => o.label.toLowerCase().startsWith(typed))
  return fits.length > 0 && fits.every(o => o.label.length === typed.length)
}

/** What goes between a text and a name that is inserted after it: names become a list. */
export function gapAfter(before: string): string {
  const last = tokens(before).at(-1)
  if (!last || last.to < before.length || !/^(word|quoted|number|string)$/.test(last.kind)) return ''
  return last.kind === 'word' && keywords.includes(last.text.toLowerCase()) ? ' ' : ', '
}

function columnsOf(columns: Columns, view: string, boost: number): Option[] {
  return columns.map(({ name, type, unit, description }) => ({ label: name, kind: 'column', detail: view || unit || type, info: description, boost }))
}

/** Whether a string or a comment has no end yet, so that what is typed belongs to it. */
function open({ kind, text }: Token): boolean {
  if (kind === 'comment') return text.startsWith('--') || !text.endsWith('*/')
  return kind === 'string' ? text.length < 2 || !text.endsWith("'") : kind === 'number'
}

/** The views that a query reads, by their names and by their aliases, in lower case. */
function sources(code: readonly Token[], typed: Token | undefined): Map<string, string> {
  const found = new Map<string, string>()
  code.forEach((token, i) => {
    if (token === typed || !/^(word|quoted)$/.test(token.kind) || !expectsView(code.slice(0, i))) return
    const view = nameOf(token).toLowerCase()
    found.set(view, view)
    const next = code[i + 1]?.text.toLowerCase() === 'as' ? code[i + 2] : code[i + 1]
    if (next && next !== typed && /^(word|quoted)$/.test(next.kind) && !clauses.test(next.text)) found.set(nameOf(next).toLowerCase(), view)
  })
  return found
}

/** Whether the name of a view comes next: after FROM and JOIN, and after a comma between views. */
function expectsView(before: readonly Token[]): boolean {
  const last = before.at(-1)
  if (/^(from|join)$/i.test(last?.text ?? '')) return true
  if (last?.text !== ',') return false
  let depth = 0
  for (let i = before.length - 2; i >= 0; i--) {
    const text = before[i]?.text.toLowerCase() ?? ''
    if (text === ')') depth++
    else if (text === '(' && --depth < 0) return false
    else if (!depth && text === 'from') return true
    else if (!depth && clauses.test(text) && text !== 'join') return false
  }
  return false
}
