import { BracesIcon, CheckIcon, PlusIcon, ShieldIcon, TrashIcon } from 'lucide-react'
import { Fragment, useState } from 'react'

import type { PlanVertex } from '../api/client'
import { PluginIcon } from '../components/Plugins'
import { sentences } from './sentences'
import { useText } from './text'

/** So many columns and tables are shown at first. */
const few = 12

/** A source, a transform or a sink of the plan. */
export function Step({ vertex: v }: { vertex: PlanVertex }) {
  const t = useText()
  const [first, ...others] = v.tables
  const sink = v.kind === 'sink'
  return (
    <li className="step">
      <span className="dot">{v.kind === 'transform' ? <BracesIcon className="i" aria-hidden /> : <PluginIcon name={v.plugin_name} />}</span>
      <div>
        <header>
          <b translate="no">{v.plugin_name}</b>
          <span className="dim">{t(v.kind === 'source' ? 'source' : sink ? 'sink' : 'transform')}</span>
          {first?.table_path && (
            <span className="dim clip" translate="no" title={first.table_path}>
              {first.table_path}
            </span>
          )}
          {sink && (
            <span className={v.exactly_once ? 'status finished push' : 'status waiting push'}>
              <ShieldIcon className="i" aria-hidden />
              {v.exactly_once ? t('once') : t(v.unverified ? 'unverified' : 'atLeast')}
            </span>
          )}
        </header>
        {others.length > 0 && <p className="dim">{t('moreTables', { count: others.length })}</p>}
        {!sink && first && <Columns columns={first.columns} />}
        {sink && (
          <>
            {v.delivery && <p className="dim reason">{sentences(v.delivery)}</p>}
            <ul className="effects">
              {v.creates && (
                <li>
                  <PlusIcon className="i dim" aria-hidden />
                  <span>{t.rich('creates', { names: <Names names={v.creates} /> })}</span>
                </li>
              )}
              {v.deletes?.map(name => (
                <li key={name}>
                  <TrashIcon className="i failed" aria-hidden />
                  <span>{t.rich('deletes', { name: <code translate="no">{name}</code> })}</span>
                </li>
              ))}
              {!v.deletes?.length && (
                <li>
                  <CheckIcon className="i dim" aria-hidden />
                  <span>{t('deletesNothing')}</span>
                </li>
              )}
            </ul>
          </>
        )}
      </div>
    </li>
  )
}

function Names({ names }: { names: readonly string[] }) {
  return (
    <>
      {names.slice(0, few).map((name, i) => (
        <Fragment key={name}>
          {i > 0 && ', '}
          <code translate="no">{name}</code>
        </Fragment>
      ))}
      {names.length > few && ' …'}
    </>
  )
}

function Columns({ columns }: { columns: PlanVertex['tables'][number]['columns'] }) {
  const t = useText()
  const [all, setAll] = useState(false)
  const shown = all || columns.length <= few ? columns : columns.slice(0, few - 1)
  const more = columns.length - shown.length
  return (
    <ul className="columns">
      {shown.map(({ name, type }) => (
        <li key={name} translate="no">
          {name}
          <i>{type}</i>
        </li>
      ))}
      {more > 0 && (
        <li>
          <button onClick={() => setAll(true)} aria-label={t('allColumns', { count: more })}>
            {t('moreColumns', { count: more })}
          </button>
        </li>
      )}
    </ul>
  )
}
