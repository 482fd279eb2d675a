import type { Problem } from '../api/client'
import type { Place } from '../editor/marks'
import { bodyOf } from './prefix'

/** The place in the editor that the problem of a query names. */
export function placeOf({ body: { line, column } }: Problem, sql = ''): Place | undefined {
  const hidden = sql.split('\n').length - bodyOf(sql).split('\n').length
  return line ? { line: line - hidden, column: column || 1 } : undefined
}
