import { CircleCheckIcon, OctagonXIcon } from 'lucide-react'
import { useState } from 'react'

import { useChange } from '../api/change'
import { api, type ConnectionOutcome, type ConnectionView } from '../api/client'
import { useGet } from '../api/queries'
import { Field } from '../components/Field'
import { FormDialog, Refusal } from '../components/FormDialog'
import { Select } from '../components/Select'
import { useFormat } from '../i18n/format'
import { useText } from './text'
import { partsOf, pasted, urlOf } from './url'

interface Props {
  /** Undefined for a new connection. */
  stored?: ConnectionView
  close: () => void
  /** Called after the connection is stored. The caller closes the drawer. */
  saved: (name: string) => void | Promise<void>
}

const begin = (plugin: string): Record<string, string> => (plugin === 'Jdbc' ? { url: 'jdbc:postgresql:///' } : {})

/** Creates or changes a connection. It sends only what was typed, and tests from all nodes before it saves. */
export function ConnectionForm({ stored, close, saved }: Props) {
  const t = useText()
  const types = useGet('/connection-types').data ?? []
  const [name, setName] = useState(stored?.name ?? '')
  const [plugin, setPlugin] = useState(stored?.plugin ?? 'Jdbc')
  const [typed, setTyped] = useState(stored ? {} : begin(plugin))
  const [all, setAll] = useState(false)
  const [outcome, setOutcome] = useState<ConnectionOutcome | 'testing'>()
  const forced = useChange()
  const options = types.find(type => type.name === plugin)?.options ?? []
  const shown = options.filter(o => all || o.main || o.required || o.key in (stored?.options ?? {}))
  const isSecret = (key: string) => options.some(o => o.key === key && o.sensitive)
  const valueOf = (key: string) => {
    const value = isSecret(key) ? '' : (stored?.options[key] ?? '')
    return typed[key] ?? (typeof value === 'string' ? value : JSON.stringify(value))
  }
  const type = (values: Record<string, string>) => {
    setTyped({ ...typed, ...values })
    setOutcome(undefined)
  }
  const choosePlugin = (chosen: string) => {
    setPlugin(chosen)
    setTyped(begin(chosen))
  }
  const send = async (force: boolean) => {
    const changes = Object.entries(typed).flatMap(([key, value]) => (value || !isSecret(key) ? [[key, value || null] as const] : []))
    setOutcome('testing')
    const { data } = await api.POST('/connections', { body: { name, plugin, create: !stored, force, options: Object.fromEntries(changes) } }).finally(() => setOutcome(undefined))
    if (data?.saved) await saved(name)
    else setOutcome(data)
    return false
  }
  return (
    <FormDialog
      drawer
      title={stored ? t('editOf', { name }) : t('add')}
      close={close}
      send={() => send(false)}
      action={t('save')}
      extra={
        typeof outcome === 'object' && (
          <button type="button" className="btn" onClick={() => void forced.run(() => send(true))}>
            {t('saveAnyway')}
          </button>
        )
      }
    >
      {!stored && (
        <div className="field-row">
          <Field label={t('name')} required data-autofocus autoComplete="off" value={name} onChange={e => setName(e.target.value)} />
          <Select label={t('type')} value={plugin} choose={choosePlugin} options={types.map(p => [p.name, p.name])} />
        </div>
      )}
      {plugin === 'Jdbc' && <Server url={valueOf('url')} change={url => type({ url })} />}
      {shown.map(o => (
        <Field
          key={o.key}
          label={<code translate="no">{o.key}</code>}
          type={o.sensitive ? 'password' : 'text'}
          autoComplete={o.sensitive ? 'new-password' : 'off'}
          spellCheck={false}
          hint={o.doc.replace(/`/g, '').split(/(?<=\.) |(?<=。)/)[0]}
          placeholder={o.sensitive ? undefined : o.example?.replace(/^"(.*)"$/, '$1')}
          value={valueOf(o.key)}
          onChange={e => type(o.key === 'url' ? pasted(e.target.value) : { [o.key]: e.target.value })}
        />
      ))}
      {options.some(o => !o.main) && (
        <label className="check">
          <input type="checkbox" checked={all} onChange={() => setAll(!all)} />
          {t('allOptions')}
        </label>
      )}
      {stored && <p className="dim">{t('sealed')}</p>}
      <div role="status">{outcome === 'testing' ? t('testing') : outcome && <Results outcome={outcome} />}</div>
      <Refusal error={forced.error} />
      {!!stored?.used_by.length && (
        <div>
          <h3>{t('jobs', { count: stored.used_by.length })}</h3>
          <p className="dim">{t('usedHint')}</p>
          <p translate="no">{stored.used_by.join(', ')}</p>
        </div>
      )}
    </FormDialog>
  )
}

/** The parts of a JDBC URL as fields of their own. */
function Server({ url, change }: { url: string; change: (url: string) => void }) {
  const t = useText()
  const parts = partsOf(url)
  const set = (part: Partial<typeof parts>) => change(urlOf({ ...parts, ...part }))
  return (
    <div className="field-row">
      <Select label={t('system')} value={parts.system} choose={system => set({ system })} options={Object.entries({ postgresql: 'PostgreSQL', mysql: 'MySQL', mariadb: 'MariaDB', '': t('otherSystem') })} />
      {parts.system && <Field label={t('host')} required value={parts.host} onChange={e => set({ host: e.target.value })} />}
      {parts.system && <Field label={t('database')} value={parts.database} onChange={e => set({ database: e.target.value })} />}
    </div>
  )
}

function Results({ outcome }: { outcome: ConnectionOutcome }) {
  const t = useText()
  const format = useFormat()
  return (
    <ul className="effects">
      {outcome.results.map(({ node, error, system, took_ms }) => (
        <li key={node}>
          {error ? <OctagonXIcon className="i failed" aria-hidden /> : <CircleCheckIcon className="i finished" aria-hidden />}
          <span>
            {error ? t('notReached', { node }) : t('reached', { node, time: format.duration(took_ms) })}
            <span className="subline dim">{error ?? system}</span>
          </span>
        </li>
      ))}
    </ul>
  )
}
