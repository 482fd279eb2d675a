import { bodyOf } from './prefix'

/** A piece of SQL: word, quoted (a name in quotes), string, number, comment or sign (any other character). */
export interface Token {
  kind: 'word' | 'quoted' | 'string' | 'number' | 'comment' | 'sign'
  text: string
  from: number
  to: number
}

// The groups are, in this order: comment, string, quoted, number, word, sign. A piece may lack its end at the end of the text.
const pieces = /(--[^\n]*|\/\*[^]*?(?:\*\/|$))|('(?:[^']|'')*(?:'|$))|("(?:[^"]|"")*(?:"|$)|`[^`]*(?:`|$)|\[[^\]]*(?:\]|$))|(\d[\w.]*)|([\p{L}_][\p{L}\d_$]*)|(\S)/gu
const kinds = ['comment', 'string', 'quoted', 'number', 'word', 'sign'] as const

/** Splits a statement as SQLite does. */
export function tokens(sql: string): Token[] {
  return [...sql.matchAll(pieces)].map(match => ({
    kind: kinds[match.slice(1).findIndex(group => group !== undefined)] ?? 'sign',
    text: match[0],
    from: match.index,
    to: match.index + match[0].length,
  }))
}

/** The name that a token stands for. */
export function nameOf(token: Token): string {
  return token.kind === 'quoted' ? token.text.slice(1, -1) : token.text
}

/** The title that a query has in its first line: -- How busy is each job? */
export function titleOf(sql: string): string {
  return /^\s*--[ \t]*(\S[^\n]*)/.exec(bodyOf(sql))?.[1]?.trim() ?? ''
}

/** The query without its title, in one line, for lists. */
export function summaryOf(sql: string): string {
  return bodyOf(sql)
    .replace(/^\s*--[^\n]*\n/, '')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, 200)
}
