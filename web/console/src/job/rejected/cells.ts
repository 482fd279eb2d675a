import type { RejectedRow } from '../../api/client'

type Cell = NonNullable<RejectedRow['cells']>[number]
type Row = Pick<RejectedRow, 'key' | 'cells' | 'column'>

/** A value as the console shows it. */
export const textOf = (cell: Cell) => (cell.null ? 'NULL' : cell.text)

/** The cells of a row's key, or none if the key or one of its values is not known. */
export function keyOf(row: Row): Cell[] {
  const cells = (row.key ?? []).map(column => row.cells?.find(cell => cell.column === column))
  return cells.every(cell => cell !== undefined) ? cells : []
}

/** A key with its column names, such as "id 7", or "". */
export function keyText(row: Row): string {
  return keyOf(row)
    .map(cell => `${cell.column} ${textOf(cell)}`)
    .join(', ')
}

/** The cell that the reason is about. A target may write the column's name in another case. */
export function faultyCell({ cells = [], column = '' }: Row): Cell | undefined {
  return cells.find(cell => cell.column === column) ?? cells.find(cell => cell.column.toLowerCase() === column.toLowerCase())
}

/** Names a row among those of all runs. */
export const idOf = (row: RejectedRow) => `${row.job_id}-${row.id}`
