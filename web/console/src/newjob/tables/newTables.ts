import type { Catalog, Guided } from '../../api/client'
import { choiceOf, listTables } from './choices'

/** The tables that a job does not name, in the schemas that it reads. Those with a dot in their name are never picked up. */
function othersOf(job: Guided, catalog: Catalog): string[] {
  const named = new Set(job.tables)
  const tables = listTables(catalog.tables, job.tables)
  const schemas = new Set(tables.filter(table => named.has(table.name)).map(table => table.schema))
  const others = tables.filter(table => !named.has(table.name) && schemas.has(table.schema))
  return others.filter(table => table.label.split('.').length === (table.schema ? 2 : 1)).map(table => table.name)
}

/** A job that also names the tables that it has picked up since it was saved. */
export function withPickedUp(job: Guided, catalog: Catalog | undefined): Guided {
  if (!job.new_tables || !catalog) return job
  const skipped = new Set(job.skipped_tables)
  return { ...job, tables: [...job.tables, ...othersOf(job, catalog).filter(name => !skipped.has(name))] }
}

/** The tables that a job must not take for new ones: those that are not chosen, even if they are missing at the moment. */
export function skippedTables(job: Guided, catalog: Catalog): string[] | undefined {
  if (!job.new_tables) return undefined
  const named = new Set(job.tables)
  return [...new Set([...(job.skipped_tables ?? []), ...othersOf(job, catalog)])].filter(name => !named.has(name))
}

/** A table whose own target name keeps the job from picking up new tables, because one of them could get the same target. */
export function renamedAmongNew(job: Guided): string | undefined {
  return job.new_tables ? job.tables.find(table => choiceOf(job, table).target) : undefined
}
