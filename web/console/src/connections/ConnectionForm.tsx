import './connections.css'

import { PlugZapIcon } from 'lucide-react'
import { type MouseEvent, useEffect, useRef, useState } from 'react'

import { useChange } from '../api/change'
import { api, type ConnectionOutcome, type ConnectionView, Problem } from '../api/client'
import { useGet } from '../api/queries'
import { Failure } from '../components/Blank'
import { Field } from '../components/Field'
import { FormDialog, Refusal } from '../components/FormDialog'
import { ConnectionFields } from './ConnectionFields'
import { changesOf, textOf, type Typed } from './draft'
import { labelOf } from './labels'
import { SystemPicker } from './SystemPicker'
import { pluginOf, systemOf } from './systems'
import { TestResults } from './TestResults'
import { useText } from './text'
import { serverSystemOf } from './url'
import { UsedBy } from './UsedBy'

interface Props {
  /** Undefined for a new connection. */
  stored?: ConnectionView
  /** Jobs have failed at its login, so the form begins at the password. */
  loginFailed?: boolean
  close: () => void
  /** Called after the connection is stored. The caller closes the drawer. */
  saved: (name: string) => void | Promise<void>
}

/** Creates or changes a connection. It sends only what was typed, and tests from all nodes before it saves. */
export function ConnectionForm({ stored, loginFailed, close, saved }: Props) {
  const t = useText()
  const types = useGet('/connection-types')
  const [name, setName] = useState(stored?.name ?? '')
  const [chosen, setChosen] = useState(stored ? systemOf(stored) : 'PostgreSQL')
  const [choices, setChoices] = useState(0) // each choice of a system empties the fields
  const [group, setGroup] = useState(stored?.group ?? '')
  const [moveJobs, setMoveJobs] = useState(false)
  const regrouped = group.trim() !== (stored?.group ?? '')
  const [typed, setTyped] = useState<Typed>({})
  const [test, setTest] = useState<{ of: Typed; outcome?: ConnectionOutcome }>()
  const sideAction = useChange()
  const plugin = pluginOf(chosen)
  const options = types.data?.find(type => type.name === plugin)?.options ?? []
  const outcome = test?.of === typed ? test.outcome : undefined
  const failed = !!outcome?.results.some(result => result.error)
  const userOption = options.find(option => labelOf(plugin, option.key) === 'label_user')
  // A pasted URL may be that of another database than the chosen one.
  const system = (plugin === 'Jdbc' && serverSystemOf(typed.url ?? '')) || chosen

  const results = useRef<HTMLDivElement>(null)
  useEffect(() => {
    if (test) results.current?.scrollIntoView({ block: 'nearest' }) // they follow the fields, which may fill the window
  }, [test])

  const choose = (next: string) => {
    setChosen(next)
    setChoices(choices + 1)
    setTyped({})
  }
  const type = (values: Typed) => {
    if (Object.entries(values).some(([key, value]) => typed[key] !== value)) setTyped({ ...typed, ...values })
  }
  /** A refusal quotes the keys of options, which the form does not show. */
  const labelFor = (key: string) => {
    const isServerURL = plugin === 'Jdbc' && key === 'url'
    const label = isServerURL ? 'label_address' : labelOf(plugin, key)
    return label && options.some(option => option.key === key) ? t(label) : key
  }
  const send = async (how: { force?: boolean; dry_run?: boolean }) => {
    setTest({ of: typed })
    const grouping = regrouped ? { group: group.trim(), move_jobs: moveJobs } : {}
    const body = { name, plugin, create: !stored, options: changesOf(typed, options, stored), ...grouping, ...how }
    const { data } = await api.POST('/connections', { body }).catch((problem: Error) => {
      setTest(undefined)
      const pieces = problem instanceof Problem ? problem.body.pieces : undefined
      throw new Error(pieces?.map((piece, i) => (i % 2 ? labelFor(piece) : piece)).join('') ?? problem.message)
    })
    setTest({ of: typed, outcome: data })
    if (data?.saved) await saved(name)
    return false
  }
  const testOrForce = ({ currentTarget }: MouseEvent<HTMLButtonElement>) => {
    if (currentTarget.form?.reportValidity()) void sideAction.run(() => send(failed ? { force: true } : { dry_run: true }))
  }

  return (
    <FormDialog
      drawer
      title={stored ? t('editOf', { name }) : t('add')}
      close={close}
      send={() => send({ dry_run: failed })}
      action={t(failed ? 'testAgain' : 'save')}
      disabled={!types.data}
      extra={
        <button type="button" className="btn first-act" disabled={!types.data} onClick={testOrForce}>
          {!failed && <PlugZapIcon className="i" aria-hidden />}
          {t(failed ? 'saveAnyway' : 'test')}
        </button>
      }
    >
      {types.error && <Failure title={t('typesFailed')} error={types.error} retry={() => void types.refetch()} />}
      {!stored && <SystemPicker types={types.data ?? []} system={system} choose={choose} />}
      {!stored && (
        <Field
          label={t('name')}
          hint={t.rich('nameHint', { code: <code translate="no">{`connection = "${name || '…'}"`}</code> })}
          required
          data-autofocus
          autoComplete="off"
          value={name}
          onChange={e => setName(e.target.value)}
        />
      )}
      <ConnectionFields
        key={choices}
        system={system}
        draft={{ plugin, options, stored, typed, type, focused: loginFailed ? 'password' : undefined }}
        loginRejected={!!outcome?.results.some(result => result.login_rejected)}
      />
      <Field label={t('teamGroup')} hint={t('teamGroupHint')} autoComplete="off" value={group} onChange={e => setGroup(e.target.value)} />
      {regrouped && !!group.trim() && !!stored?.used_by.length && (
        <label className="check">
          <input type="checkbox" checked={moveJobs} onChange={() => setMoveJobs(!moveJobs)} />
          {t('moveJobs')}
        </label>
      )}
      <div className="connection-test" role="status" ref={results}>
        {test && !test.outcome && t('testing')}
        {outcome && (
          <TestResults
            outcome={outcome}
            user={userOption ? textOf(userOption, typed, stored) : ''}
            hasTables={plugin === 'Jdbc'}
            edited={!!stored && Object.keys(typed).length > 0}
          />
        )}
      </div>
      {!test && <Refusal error={sideAction.error} />}
      {!!stored?.used_by.length && <UsedBy jobs={stored.used_by} />}
    </FormDialog>
  )
}
