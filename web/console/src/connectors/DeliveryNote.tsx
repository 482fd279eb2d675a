import { ShieldCheckIcon, ShieldIcon } from 'lucide-react'

import type { Plugin } from '../api/client'
import { useLanguage } from '../i18n/language'
import { useText } from './text'

/** What a sink guarantees, and which option it takes. */
export function DeliveryNote({ delivery: { best, usual, key, value = 'true' } }: { delivery: NonNullable<Plugin['delivery']> }) {
  const t = useText()
  const gap = useLanguage() === 'zh' ? '' : ' ' // between sentences
  const once = best === 'exactly_once'
  const Icon = once ? ShieldCheckIcon : ShieldIcon
  return (
    <div className="promise">
      <Icon className={once ? 'i' : 'i off'} aria-hidden />
      <div>
        <h3>{once ? t('exactlyOnce') : t('atLeastOnce')}</h3>
        <p>
          {once && key && <>{t.rich('onceWith', { option: <code translate="no">{`${key} = ${value}`}</code> })}{gap}</>}
          {once && !key ? t('onceAlways') : once ? (usual === 'idempotent' ? t('withoutKeyed') : t('without')) : usual === 'idempotent' ? t('idempotent') : t('repeated')}
        </p>
      </div>
    </div>
  )
}
