import './alerts.css'

import { PlusIcon } from 'lucide-react'
import { useState } from 'react'

import { useChange } from '../api/change'
import { type AlertChannel, api } from '../api/client'
import { Refusal } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { RoleButton } from '../components/RoleButton'
import { useFormat } from '../i18n/format'
import { ChannelForm } from './ChannelForm'
import { type ChannelKind, channelKinds } from './kinds'
import { useText } from './text'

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
            <KindIcon kind={c.kind as ChannelKind} />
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

function KindIcon({ kind }: { kind: ChannelKind }) {
  const Icon = channelKinds[kind].icon
  return (
    <span className="channel-icon">
      <Icon className="i" aria-hidden />
    </span>
  )
}
