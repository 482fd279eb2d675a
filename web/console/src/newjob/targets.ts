import type { Catalog, Guided, Readiness, TargetState } from '../api/client'

/** What Guided.within names in the target. */
export type Place = 'schema' | 'table' | 'folder' | 'topic'

/** What Guided.within means between two systems, if anything. An upload has no source catalog. */
export function placeIn(target: Catalog | undefined, source: Catalog | undefined): Place | undefined {
  if (!target) return undefined
  if (target.kind === 'files') return 'folder'
  if (target.kind === 'topics') return 'topic'
  if (source?.kind !== 'database') return 'table'
  return target.schemas ? 'schema' : undefined
}

/** The choices that a newly chosen target begins with. Its schema or folder is named after the source. */
export function targetDefaults(source: string, place: Place | undefined): Partial<Guided> {
  const named = place === 'schema' || place === 'folder'
  return {
    within: named ? source.replace(/.*\//, '').replace(/[.-]/g, '_') : '',
    format: place === 'folder' ? 'parquet' : '',
    existing: 'keep',
  }
}

/** A table with its target. */
export interface TargetRow extends TargetState {
  /** An earlier table that has the same target. */
  sharedWith?: string
}

/** The targets in the chosen connection, those that need attention first. */
export function rowsOf(targets: readonly TargetState[], connection: string): TargetRow[] {
  const firstSources = new Map<string, string>()
  const own = targets.filter(target => !target.connection || target.connection === connection)
  const rows = own.map((target): TargetRow => {
    const sharedWith = firstSources.get(target.name)
    if (!sharedWith) firstSources.set(target.name, target.source)
    return { ...target, sharedWith }
  })
  return rows.sort((a, b) => urgency(b) - urgency(a))
}

function urgency(row: TargetRow): number {
  if (row.sharedWith) return 4
  if (row.grants) return 3
  if (row.stricter?.length) return 2
  return row.state === 'has_rows' ? 1 : 0
}

/** Gives targets the names that their tables have in the choices, which may leave out the database and the schema. */
export function asChosen(targets: readonly TargetState[], job: Guided): TargetState[] {
  const chosen = new Set(job.tables)
  return targets.map(target => {
    const endings = target.table.split('.').map((_, i, parts) => parts.slice(i).join('.'))
    return { ...target, table: endings.find(name => chosen.has(name)) ?? target.table }
  })
}

/**
 * The targets that the choices ask for. A job that cannot be planned has no others, and its names must still be editable.
 * The targets of an earlier plan tell what the tables are called in the source.
 */
export function askedTargets(job: Guided, earlier: readonly TargetState[] = []): TargetState[] {
  const sources = new Map(asChosen(earlier, job).map(target => [target.table, target.source]))
  return job.tables.map(table => {
    const name = askedName(job, table)
    return { table, source: sources.get(table) ?? table, name: job.within ? `${job.within}.${name}` : name }
  })
}

/** The name that the choices give to a table's target, without its schema or folder. A name with a dot is in quotes in a path. */
function askedName(job: Guided, table: string): string {
  const bare = /(?:^|\.)"((?:[^"]|"")*)"$/.exec(table)?.[1]?.replaceAll('""', '"') ?? table.split('.').at(-1)
  return job.columns?.[table]?.target || (job.table_names || '${table_name}').split('${table_name}').join(bare)
}

/** Splits a target into its schema or folder, and its own name, which may contain dots. */
export function splitTarget(job: Guided, { table, name }: TargetState): [prefix: string, own: string] {
  const asked = askedName(job, table)
  const written = [asked, `"${asked.replaceAll('"', '""')}"`].find(form => name === form || name.endsWith(`.${form}`) || name.endsWith(`/${form}`))
  if (written) return [name.slice(0, -written.length), asked]
  const [, prefix = '', own = ''] = /^(.*[./])?(.+)$/s.exec(name) ?? []
  return [prefix, own]
}

/** Whether the choices give two tables the same target. */
export const asksForSharedTarget = (job: Guided) => rowsOf(askedTargets(job), job.target).some(row => row.sharedWith)

/** The different statements that add missing privileges. */
export function grantsOf(readiness: Readiness | undefined): string[] {
  return [...new Set(readiness?.targets.flatMap(target => target.grants ?? []))]
}

/** Whether the job can run, may write all targets, and merges no tables. */
export function isReady(readiness: Readiness | undefined, connection: string): boolean {
  if (!readiness?.planned || grantsOf(readiness).length > 0) return false
  if (readiness.findings.some(finding => !finding.warning)) return false
  return !rowsOf(readiness.targets, connection).some(row => row.sharedWith)
}

/** The targets that have rows, and their estimated total. It is 0 unless each of them has an estimate. */
export function existingRows(targets: readonly TargetState[]) {
  const filled = targets.filter(target => target.state === 'has_rows')
  const known = filled.every(target => target.rows)
  return { filled, rows: known ? filled.reduce((sum, target) => sum + (target.rows ?? 0), 0) : 0 }
}
