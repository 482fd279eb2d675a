import './tables.css'

import { useMemo, useState } from 'react'

import type { Catalog, Guided, JobFile, Reopened } from '../../api/client'
import { Failure } from '../../components/Blank'
import { Field } from '../../components/Field'
import { useFilters } from '../../components/filters'
import { FlowBody } from '../../components/Flow'
import { Bones } from '../../job/Bones'
import { useSystem } from '../system'
import { isUpload, useCatalog } from './catalog'
import { CheckedTables } from './CheckedTables'
import { changedTables, choiceOf, type ListedTable, listTables, type TableChoice, withChoice, withTables } from './choices'
import { JobFields } from './JobFields'
import { skippedTables, withPickedUp } from './newTables'
import { customTransforms } from './saved'
import { ShapedTables } from './ShapedTables'
import { SharedCursor } from './SharedCursor'
import { TablePanel } from './TablePanel'
import { useText } from './text'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  /** In Edit job, the choices of the saved version, and what the wizard cannot change. */
  reopened?: Reopened
  /** In Edit job, the file of the saved version. */
  base?: JobFile
}

/** The Tables step for a connection, with its heading. It is a child of `.flow`, between the stepper and the footer. */
export function TablesStep(props: Props) {
  const t = useText()
  const { source } = props.job
  const { data: catalog, error, refetch } = useCatalog(source)
  const checkAgain = () => void refetch()
  if (isUpload(source)) return <FlowBody title={t('tables')}>{t('locked')}</FlowBody>
  if (!catalog) {
    return (
      <FlowBody title={t(props.reopened ? 'tables' : 'choose')}>
        {error ? <Failure title={t('listFailed', { source })} error={error} retry={checkAgain} /> : <Bones lines={6} />}
      </FlowBody>
    )
  }
  const isFiles = catalog.kind === 'files'
  const cannotList = catalog.kind === 'topics' && !catalog.tables.length // some protocols cannot list their queues
  if (isFiles || cannotList) return <NamedSource {...props} isFiles={isFiles} />
  return <ListedSource {...props} catalog={catalog} checkAgain={checkAgain} />
}

/** A source whose file, folder or queue is typed. */
function NamedSource({ job, change, reopened, isFiles }: Props & { isFiles: boolean }) {
  const t = useText()
  const locked = reopened?.locked ?? []
  const rename = (name: string) => change(withTables([name], () => choiceOf(job, job.tables[0] ?? '')))
  return (
    <FlowBody title={t(isFiles ? 'chooseFiles' : 'chooseName')}>
      <Field
        label={t(isFiles ? 'path' : 'sourceName')}
        placeholder={isFiles ? '/exports/*.csv' : undefined}
        value={job.tables[0] ?? ''}
        readOnly={locked.includes('tables')}
        onChange={e => rename(e.target.value)}
      />
      {isFiles && (
        <Field
          label={t('encoding')}
          placeholder="UTF-8, GBK, Shift_JIS"
          value={job.encoding ?? ''}
          readOnly={locked.includes('encoding')}
          onChange={e => change({ encoding: e.target.value })}
        />
      )}
    </FlowBody>
  )
}

interface ListedProps extends Props {
  catalog: Catalog
  checkAgain: () => void
}

/** A source that lists its tables. Those of a database have a panel, which Edit job always shows. */
function ListedSource({ job: named, change: changeNamed, reopened, base, catalog, checkAgain }: ListedProps) {
  const t = useText()
  const job = withPickedUp(named, catalog)
  const original = useMemo(() => reopened?.job && withPickedUp(reopened.job, catalog), [reopened, catalog])
  const change = (part: Partial<Guided>) => {
    changeNamed({ tables: job.tables, ...part, skipped_tables: skippedTables({ ...job, ...part }, catalog) })
  }
  const locked = reopened?.locked ?? []
  const [filters, setFilters] = useFilters(['table'])
  const [clicked, setClicked] = useState<string>()
  const [search, setSearch] = useState('')
  const [first] = useState(job) // the list keeps its order while tables are changed
  const [leftOut] = useState(() => new Map<string, TableChoice>()) // a table that is chosen again gets its masks back
  const custom = useMemo(() => customTransforms(reopened), [reopened])
  const tables = useMemo(() => inOrder(catalog, first, original, custom), [catalog, first, original, custom])
  const prefix = useTargetPrefix(job)
  const isDatabase = catalog.kind === 'database'

  const chosen = new Set(job.tables)
  const choiceFor = (table: string) => (chosen.has(table) ? choiceOf(job, table) : (leftOut.get(table) ?? choiceOf(original, table)))
  const choose = (names: string[]) => {
    for (const table of job.tables) leftOut.set(table, choiceOf(job, table))
    change(withTables(names, choiceFor))
  }
  const setChoice = (table: string, choice: TableChoice) => {
    const edited = withChoice(job, table, choice)
    change({ tables: edited.tables, columns: edited.columns })
  }
  const selection = { chosen: job.tables, choose, locked: locked.includes('tables') }
  const open = (table?: ListedTable) => {
    setFilters({ table: table?.name })
    setClicked(table?.name)
  }
  const opened = isDatabase ? (tableNamed(tables, filters.table) ?? (original && tables[0])) : undefined
  const offersNewTables = !!catalog.sql && !catalog.more && !selection.locked
  const offersCursor = !!catalog.sql && !job.follow && !locked.includes('cursor')
  const fields = isDatabase && (
    <JobFields {...{ job, change, tables, prefix, locked, offersNewTables }} isSaved={!!original}>
      {offersCursor && <SharedCursor {...{ job, change, tables, reopened }} />}
    </JobFields>
  )
  const incomplete = catalog.more && <p className="waiting">{t('more')}</p>

  if (!opened) {
    const lead = catalog.checked ? t('lead', { source: job.source }) : isDatabase && t('leadWithoutEstimates')
    return (
      <FlowBody title={t(original ? 'tables' : 'choose')} lead={lead}>
        {fields}
        {incomplete}
        {!tables.length && <p>{t('noTables')}</p>}
        {tables.length > 0 && (
          <CheckedTables {...{ job, catalog, tables, checkAgain, search, setSearch }} {...selection} open={isDatabase ? open : undefined} />
        )}
      </FlowBody>
    )
  }
  return (
    <div className="shape">
      <div className="shape-list">
        <h1 tabIndex={-1}>{t('tables')}</h1>
        {fields}
        {incomplete}
        <ShapedTables {...{ job, original, tables, custom, prefix, opened, open, search, setSearch }} {...selection} />
      </div>
      <TablePanel
        key={opened.name}
        {...{ job, tables, prefix, reopened, base, checkAgain }}
        table={opened}
        choice={choiceFor(opened.name)}
        change={choice => setChoice(opened.name, choice)}
        takesFocus={clicked === opened.name}
        isSql={!!catalog.sql}
        close={original ? undefined : () => open()}
      />
    </div>
  )
}

/** Finds the table of a link, which may have the database before its name. */
function tableNamed(tables: readonly ListedTable[], name: string): ListedTable | undefined {
  if (!name) return undefined
  return tables.find(table => table.name === name || table.label === name) ?? tables.find(table => name.endsWith(`.${table.label}`))
}

/** Lists the tables by schema. In Edit job, the changed ones come first, then those with choices, then the others that the job reads. */
function inOrder(catalog: Catalog, job: Guided, original: Guided | undefined, custom: ReadonlyMap<string, unknown>): ListedTable[] {
  const tables = listTables(catalog.tables, [...job.tables, ...(original?.tables ?? [])])
  tables.sort((a, b) => (a.schema ?? '').localeCompare(b.schema ?? ''))
  if (!original) return tables
  const changes = changedTables(job, original)
  const chosen = new Set(job.tables)
  const rank = ({ name }: ListedTable) => {
    if (changes.has(name)) return 0
    if (custom.has(name) || Object.keys(choiceOf(job, name)).length > 0) return 1
    return chosen.has(name) ? 2 : 3
  }
  return tables.sort((a, b) => rank(a) - rank(b))
}

/** What stands before the names of the targets: a schema or a folder. It is empty until the target is chosen. */
function useTargetPrefix({ target, within }: Guided): string {
  const catalog = useSystem(target)
  if (!catalog || !within) return ''
  if (catalog.kind === 'files') return within.replace(/\/*$/, '/')
  return catalog.schemas ? `${within}.` : ''
}
