import type { JobProblem } from '../api/client'
import { type Block, blockAt, type Container } from './blocks'
import type { Entry, Item } from './tree'

/** A problem at an option. */
export interface Spotted {
  kind: Block['kind']
  index: number
  /** The option with those around it, joined by dots. '' is the block itself. */
  at: string
  problem: JobProblem
  /** A value is missing. One of these options needs one. */
  missing?: string[]
}

/** The offset of a line and a column, which count from 1. Columns count characters. */
function offsetOf(text: string, line: number, column: number): number {
  let from = 0
  for (let i = 1; i < line; i++) from = text.indexOf('\n', from) + 1
  return from + [...text.slice(from, from + 2 * column)].slice(0, column - 1).join('').length
}

/** Errors of jobs with several sources, transforms or sinks, and the option that is missing. */
const edges: Readonly<Record<string, string>> = { 'CFG-082': 'plugin_output', 'CFG-084': 'plugin_input' }

/** Finds the options that problems belong to. */
export function spotted(text: string, blocks: readonly Block[], problems: readonly JobProblem[]): Spotted[] {
  return problems.flatMap(problem => {
    const offset = offsetOf(text, problem.line, problem.column)
    const block = blockAt(blocks, offset)
    if (!block) return []
    const { kind, index } = block
    const place = offset < block.body.from ? { path: [], key: false } : pathAt(block.body, offset)
    const one = (path: readonly (string | number)[], missing?: string[]): Spotted => ({ kind, index, problem, at: path.join('.'), missing })
    const edge = edges[problem.code]
    if (edge) return [one([edge], [edge])]
    if (!['CFG-020', 'CFG-021', 'CFG-024'].includes(problem.code)) return [one(place.path)]
    const owner = place.key ? place.path.slice(0, -1) : place.path
    const missing = problem.options ?? []
    if (missing.length === 0) return [one(owner)]
    return missing.map(name => one([...owner, name], problem.code === 'CFG-021' ? missing : [name]))
  })
}

/** The path of what stands at an offset, and whether that is its key. */
function pathAt(inside: Container, offset: number): { path: (string | number)[]; key: boolean } {
  const members: readonly (Entry | Item)[] = inside.members
  for (const [i, member] of members.entries()) {
    if (offset < member.from || offset > member.to) continue
    const name: string | number = 'key' in member ? member.key : i
    const { value } = member
    if ((value.kind !== 'object' && value.kind !== 'list') || offset <= value.from) return { path: [name], key: offset < value.from }
    const inner = pathAt(value, offset)
    return { path: [name, ...inner.path], key: inner.key }
  }
  return { path: [], key: false }
}
