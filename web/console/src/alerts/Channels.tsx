import { PlusIcon } from 'lucide-react'
import { useState } from 'react'

import { useChange } from '../api/change'
import { type AlertChannel, api } from '../api/client'
import { Field } from '../components/Field'
import { FormDialog, Refusal } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { RoleButton } from '../components/RoleButton'
import { Select } from '../components/Select'
import { useFormat } from '../i18n/format'
import { Remove } from './Remove'
import { useText } from './text'

/** The text fields of each kind of channel. */
const fields = {
  email: ['server', 'from', 'to', 'user', 'password'],
  slack: ['url'],
  dingtalk: ['url', 'secret'],
  feishu: ['url', 'secret'],
  wecom: ['url'],
  webhook: ['url', 'secret'],
} as const
type ChannelKind = keyof typeof fields

/** Where alerts are sent, with the result of the last delivery. */
export function Channels({ channels }: { channels: readonly AlertChannel[] }) {
  const t = useText()
  const format = useFormat()
  const [edited, setEdited] = useState<AlertChannel>()
  return (
    <section className="section">
      <header>
        <h2>{t('channels')}</h2>
        <RoleButton needs="admin" className={channels.length ? 'small' : 'primary'} icon={PlusIcon} onClick={() => setEdited({ name: '', kind: 'email', settings: {} })}>
          {t('addChannel')}
        </RoleButton>
      </header>
      <ul className="channels">
        {channels.map(c => (
          <li key={c.name}>
            <div>
              <b translate="no">{c.name}</b>
              <span className="subline dim">{c.sent_ms ? t('delivered', { kind: t(c.kind as ChannelKind), time: format.time(c.sent_ms) }) : t(c.kind as ChannelKind)}</span>
            </div>
            <RoleButton needs="admin" className="small quiet" label={t('editOf', { name: c.name })} onClick={() => setEdited(c)}>
              {t('edit')}
            </RoleButton>
            <SendTest channel={c} />
            {c.problem && <p className="failed">{t('notDelivered', { problem: c.problem })}</p>}
          </li>
        ))}
      </ul>
      {edited && <ChannelForm stored={edited} taken={channels.map(c => c.name)} close={() => setEdited(undefined)} />}
    </section>
  )
}

function SendTest({ channel }: { channel: AlertChannel }) {
  const t = useText()
  const { run, error } = useChange()
  return (
    <>
      <RoleButton needs="admin" className="small" onClick={() => void run(() => api.POST('/alerts/test', { body: channel }).then(() => notify(t('testSent'))))}>
        {t('sendTest')}
      </RoleButton>
      <Refusal error={error} />
    </>
  )
}

function ChannelForm({ stored, taken, close }: { stored: AlertChannel; taken: readonly string[]; close: () => void }) {
  const t = useText()
  const [channel, setChannel] = useState(stored)
  const [removing, setRemoving] = useState(false)
  const { name, kind, settings } = channel
  const set = (key: string, value: string) => setChannel({ ...channel, settings: { ...settings, [key]: value } })
  const exists = !stored.name && taken.includes(name)
  if (removing) return <Remove of="channels" name={name} close={close} />
  return (
    <FormDialog
      title={stored.name ? t('editOf', { name }) : t('addChannel')}
      close={close}
      send={async () => !exists && (await api.POST('/alerts/channels', { body: channel }))}
      action={t('saveChannel')}
      extra={
        stored.name && (
          <button type="button" className="btn danger" onClick={() => setRemoving(true)}>
            {t('removeAsk')}
          </button>
        )
      }
    >
      {!stored.name && (
        <div className="field-row">
          <Field label={t('name')} required data-autofocus autoComplete="off" value={name} error={exists && t('nameTaken')} onChange={e => setChannel({ ...channel, name: e.target.value })} />
          <Select label={t('kind')} value={kind} choose={chosen => setChannel({ name, kind: chosen, settings: {} })} options={(Object.keys(fields) as ChannelKind[]).map(k => [k, t(k)])} />
        </div>
      )}
      {fields[kind as ChannelKind].map(key => {
        const secret = key === 'secret' || key === 'password'
        return (
          <Field key={key} label={t(key)} type={secret ? 'password' : 'text'} autoComplete={secret ? 'new-password' : 'off'} required={!secret && key !== 'user'} value={settings[key] ?? ''} onChange={e => set(key, e.target.value)} />
        )
      })}
      {kind === 'email' && (
        <Select label={t('security')} value={settings.security ?? 'starttls'} choose={chosen => set('security', chosen)} options={Object.entries({ starttls: 'STARTTLS (587)', tls: 'TLS (465)', none: t('unencrypted') })} />
      )}
      <div className="row">
        <SendTest channel={channel} />
      </div>
    </FormDialog>
  )
}
