import type { Reopened } from '../../api/client'

/** A part of a job file that only the editor can change. */
export type CustomPart = NonNullable<Reopened['custom']>[number]

const transformsOf = (reopened?: Reopened) => reopened?.custom?.filter(({ section }) => section === 'transform') ?? []

/** The transforms of a saved file that the choices cannot express, by table. */
export function customTransforms(reopened?: Reopened): Map<string, CustomPart[]> {
  const byTable = new Map<string, CustomPart[]>()
  for (const part of transformsOf(reopened)) {
    for (const table of part.tables ?? []) byTable.set(table, [...(byTable.get(table) ?? []), part])
  }
  return byTable
}

const selectsRows = ({ section, options }: CustomPart) =>
  section === 'source' && !!options?.some(key => key === 'query' || key === 'where_condition')

/** Whether a query or transform that its choice lacks may apply to a table. Any of them may apply to a table that is new. */
export function mayBeCustom(reopened: Reopened | undefined, table: string): boolean {
  if (reopened?.custom?.some(selectsRows)) return true
  const isKnown = !!reopened?.job?.tables.includes(table) && !reopened.locked?.includes('masks')
  return transformsOf(reopened).some(part => !isKnown || part.tables?.includes(table))
}
