import { useQueryClient } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import { Navigate, useSearchParams } from 'react-router'

import { api, Problem } from '../api/client'
import { keyOf } from '../api/queries'
import { Command } from '../components/Command'
import { Field } from '../components/Field'
import { type Formats, useFormat } from '../i18n/format'
import { session, useAccess } from '../shell/access'
import { Unreachable } from '../shell/Unreachable'
import { ownName } from './clusterName'
import { Frame } from './Frame'
import { useText } from './text'

/** A path of the console from the URL; anything else leads to the overview. */
function target(to: string | null): string {
  return to && /^\/(?![/\\])/.test(to) ? to : '/overview'
}

/** The codes with which a node refuses a user of single sign-on. */
const refusals = ['no_group', 'group_overage', 'name_taken', 'unusable_name', 'denied', 'stale', 'untrusted', 'provider_down'] as const

function isRefusal(code: string | undefined): code is (typeof refusals)[number] {
  return (refusals as readonly string[]).includes(code ?? '')
}

export function Component() {
  const t = useText()
  const format = useFormat()
  const client = useQueryClient()
  const [query] = useSearchParams()
  const { data: access, error, refetch } = useAccess()
  const [busy, setBusy] = useState(false)
  const [wrong, setWrong] = useState<Problem>()

  if (!access) return error ? <Unreachable retry={() => void refetch()} /> : null
  if (access.user) return <Navigate to={target(query.get('to'))} replace />

  const refused = wrong ? null : query.get('refused')
  const submit = async (e: FormEvent<HTMLFormElement>) => {
    e.preventDefault()
    const field = (name: string) => e.currentTarget.elements.namedItem(name) as HTMLInputElement
    const [name, password] = [field('name'), field('password')]
    setBusy(true)
    try {
      const { data } = await api.POST('/session', { body: { name: name.value.trim(), password: password.value } })
      session.ended = false
      client.setQueryData(keyOf('/access'), data)
    } catch (failed) {
      setWrong(failed as Problem)
      password.focus()
      password.select()
    } finally {
      setBusy(false)
    }
  }
  return (
    <Frame title={t('signIn')}>
      <form className="login-box" onSubmit={e => void submit(e)}>
        <h1>{t.rich('signInTo', { cluster: <span translate="no">{ownName(access.cluster) ?? 'Seikan'}</span> })}</h1>
        {session.ended && (
          <p className="dim" role="status">
            {t('expired')}
          </p>
        )}
        {access.setup && (
          <div className="note waiting">
            <div>
              <b>{t('noAdmin')}</b>
              <p>{t('noAdminHint')}</p>
              <Command text="seikan user" />
            </div>
          </div>
        )}
        {!access.secure && (
          <div className="note waiting">
            <div>
              <b>{t('insecure')}</b>
              <p>{t('insecureHint', { host: location.hostname })}</p>
              <Command text="seikan setup --remote login" />
            </div>
          </div>
        )}
        {refused && (
          <div className="note failed" role="alert">
            <div>
              <b>{t('refused')}</b>
              <p>{isRefusal(refused) ? t(`refused_${refused}`) : t('refused_failed')}</p>
            </div>
          </div>
        )}
        {access.sign_on && (
          <>
            <a className="btn primary" href={`${access.sign_on.url}?to=${encodeURIComponent(target(query.get('to')))}`}>
              {access.sign_on.label ? t('signOnWith', { provider: access.sign_on.label }) : t('signOn')}
            </a>
            <p className="login-or">{t('orPassword')}</p>
          </>
        )}
        <Field
          label={t('username')}
          name="name"
          autoComplete="username"
          autoCapitalize="none"
          spellCheck={false}
          required
          translate="no"
          autoFocus={!access.sign_on}
        />
        <Field label={t('password')} name="password" type="password" autoComplete="current-password" required error={wrong && say(wrong, t, format)} />
        <button className={access.sign_on ? 'btn' : 'btn primary'} disabled={busy}>
          {t('signIn')}
        </button>
      </form>
      <p className="login-help">{access.directory ? t('directoryHint') : t('forgot')}</p>
    </Frame>
  )
}

function say({ body, message }: Problem, t: ReturnType<typeof useText>, format: Formats): string {
  if (body.code === 'wrong_password') return body.attempts_left == null ? t('wrongOnly') : t('wrong', { count: body.attempts_left })
  if (body.code === 'too_many_attempts') return t('paused', { time: format.duration(body.retry_after_ms ?? 60000) })
  return isRefusal(body.code) ? t(`refused_${body.code}`) : message
}
