import type { Catalog, ConnectionView, Guided } from '../api/client'
import { get, useGet } from '../api/queries'
import { Field } from '../components/Field'
import { Select } from '../components/Select'
import { useText } from './text'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  source?: Catalog
  connections: readonly ConnectionView[]
}

/** What Guided.within means between two systems, if anything. */
function placeIn(target?: Catalog, source?: Catalog) {
  if (!target || target.kind === 'files' || target.kind === 'topics') return target && (target.kind === 'files' ? 'folder' : 'topic')
  return source?.kind !== 'database' ? 'table' : target.schemas ? 'schema' : undefined
}

/** The target's connection, the place in it, and what happens to its rows. */
export function TargetStep({ job, change, source, connections }: Props) {
  const t = useText()
  const target = useGet('/connections/{name}/catalog', { params: { path: { name: job.target } } }, { enabled: !!job.target }).data
  const place = placeIn(target, source)
  const choose = async (name: string) => {
    const chosen = placeIn(await get('/connections/{name}/catalog', { params: { path: { name } } }).catch(() => undefined), source) // the draft reports an error
    change({ target: name, within: chosen === 'schema' || chosen === 'folder' ? job.source.replace(/.*\//, '').replace(/[.-]/g, '_') : '', format: chosen === 'folder' ? 'parquet' : '', existing: 'keep' })
  }
  return (
    <>
      <div className="field-row">
        <Select label={t('connection')} value={job.target} choose={name => void choose(name)} options={[['', t('choose')], ...connections.map(c => [c.name, c.name] as const)]} />
        {place && <Field label={t(place)} placeholder={place === 'folder' ? undefined : t('asSource')} value={job.within ?? ''} onChange={e => change({ within: e.target.value })} />}
        {place === 'folder' && <Select label={t('format')} value={job.format ?? ''} choose={format => change({ format })} options={['parquet', 'csv', 'json', 'orc'].map(f => [f, f])} />}
      </div>
      {target && place !== 'topic' && (
        <fieldset className="option-cards new-job-cards">
          <legend>{t('existing')}</legend>
          {(['keep', 'replace', 'stop'] as const).map(existing => (
            <label key={existing} className="option-card">
              <input type="radio" name="existing" checked={job.existing === existing} onChange={() => change({ existing })} />
              {t(existing)}
              <span className="subline dim">{t(`${existing}_hint`)}</span>
            </label>
          ))}
        </fieldset>
      )}
    </>
  )
}
