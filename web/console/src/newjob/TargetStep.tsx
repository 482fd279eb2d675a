import { useState } from 'react'

import type { Catalog, Guided } from '../api/client'
import { get, useGet } from '../api/queries'
import { Field } from '../components/Field'
import { FlowBody } from '../components/Flow'
import { OptionCards } from '../components/OptionCards'
import { Select } from '../components/Select'
import { ConnectionForm } from '../connections/ConnectionForm'
import { productOf, systemOf } from '../connections/systems'
import { useFormat } from '../i18n/format'
import type { Drafted } from './draft'
import { Problems, useProblems } from './Findings'
import { useSystem } from './system'
import { asksForSharedTarget, existingRows, placeIn, targetDefaults } from './targets'
import { TargetTable } from './TargetTable'
import { useText } from './text'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  /** Undefined for an upload. */
  source?: Catalog
  drafted: Drafted
  /** The fields that only the editor can change. */
  locked?: readonly string[]
}

/** No connection has this name. */
const addConnection = '+'
const formats = ['parquet', 'csv', 'json', 'orc', 'avro']

/** The target's connection, the place in it, what happens to its rows, and the target of each table. */
export function TargetStep({ job, change, source, drafted, locked = [] }: Props) {
  const t = useText()
  const [adding, setAdding] = useState(false)
  const connections = useGet('/connections').data ?? []
  const target = useSystem(job.target)
  const place = placeIn(target, source)
  const problems = useProblems(drafted, job.target)
  const choose = async (name: string) => {
    setAdding(name === addConnection)
    if (name === addConnection) return
    const system = await get('/connections/{name}/catalog', { params: { path: { name } } }).catch(() => undefined) // the draft reports it
    const defaults = Object.entries(targetDefaults(job.source, placeIn(system, source)))
    change({ target: name, ...Object.fromEntries(defaults.filter(([field]) => !locked.includes(field))) })
  }
  const options = connections.map((c): [string, string] => [c.name, `${c.name} (${productOf(systemOf(c))})`])
  if (!job.target) options.unshift(['', t('choose')])
  options.push([addConnection, t('addConnectionOption')])
  const renames = source?.kind === 'database' && place !== 'topic' && !locked.includes('target')
  const mayEvolve = !locked.includes('schema_changes') && drafted.readiness?.findings.some(finding => finding.evolvable)
  const tableShowsRefusal = renames && !drafted.readiness?.planned && !!job.within && asksForSharedTarget(job)
  return (
    <FlowBody title={t('title_target')} lead={t('lead_target')}>
      <div className="wizard-fields">
        <Select label={t('connection')} value={job.target} choose={name => void choose(name)} options={options} />
        {place && (
          <Field
            label={t(place)}
            placeholder={place === 'folder' ? undefined : t('asSource')}
            disabled={locked.includes('within')}
            value={job.within ?? ''}
            onChange={e => change({ within: e.target.value })}
          />
        )}
        {place === 'folder' && (
          <fieldset disabled={locked.includes('format')}>
            <Select label={t('format')} value={job.format ?? ''} choose={format => change({ format })} options={formats.map(f => [f, f])} />
          </fieldset>
        )}
        {target && (
          <Field
            label={t('maxRejected')}
            type="number"
            min={0}
            placeholder={t('noneAllowed')}
            disabled={locked.includes('max_rejected')}
            value={job.max_rejected || ''}
            onChange={e => change({ max_rejected: Math.max(0, Math.trunc(Number(e.target.value))) })}
          />
        )}
      </div>
      {target && place !== 'topic' && <ExistingRows job={job} change={change} drafted={drafted} locked={locked.includes('existing')} />}
      {!tableShowsRefusal && <Problems outcomes={problems} drafted={drafted} />}
      {mayEvolve && (
        <p>
          <button className="btn" onClick={() => change({ schema_changes: 'apply' })}>
            {t('addMissingColumns')}
          </button>
        </p>
      )}
      {job.target && <TargetTable job={job} change={change} drafted={drafted} renames={renames} />}
      {adding && <ConnectionForm close={() => setAdding(false)} saved={choose} />}
    </FlowBody>
  )
}

function ExistingRows({ job, change, drafted, locked }: Pick<Props, 'job' | 'change' | 'drafted'> & { locked: boolean }) {
  const t = useText()
  const format = useFormat()
  const { filled, rows } = existingRows(drafted.readiness?.targets ?? [])
  const kept = (['overwritten', 'merged', 'added'] as const).find(how => how === drafted.file?.kept_rows)
  const options = [
    { value: 'keep', title: t(kept === 'added' ? 'keepAndAdd' : 'keep'), consequence: t(kept ? `keep_${kept}` : 'keep_unknown') },
    { value: 'replace', title: t('replace'), consequence: rows ? t('replaceRows', { rows: format.compact(rows) }) : t('replace_hint') },
    { value: 'stop', title: t('stop'), consequence: t('stop_hint') },
  ]
  return (
    <div className="field">
      <span className="label">{filled.length > 0 ? t('haveRows', { count: filled.length }) : t('ifRows')}</span>
      <OptionCards
        label={t('existing')}
        options={options.map(option => ({ ...option, disabled: locked }))}
        value={job.existing || 'keep'}
        choose={existing => change({ existing })}
      />
    </div>
  )
}
