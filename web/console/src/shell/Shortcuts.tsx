import { Fragment } from 'react'

import type { Access } from '../api/client'
import { Dialog } from '../components/Dialog'
import { keyedPages, pagesOf } from './pages'
import { capsOf, editing, everywhere, moving } from './shortcuts'
import { useText } from './text'

type Does<Keys> = Keys[keyof Keys]

interface Props {
  access: Access
  opened: boolean
  close: () => void
}

/** The list of all shortcuts. */
export function Shortcuts({ access, opened, close }: Props) {
  const t = useText()
  const groups = [
    [t('keysEverywhere'), everywhere],
    [t('keysEditing'), editing],
    [t('keysMoving'), moving],
  ] as const
  return (
    <Dialog
      title={t('keyboardShortcuts')}
      opened={opened}
      close={close}
      actions={
        <button className="btn" onClick={close}>
          {t('close')}
        </button>
      }
    >
      {groups.map(([title, keys]) => (
        <section key={title}>
          <h3>{title}</h3>
          <Keys keys={keys} access={access} />
        </section>
      ))}
    </Dialog>
  )
}

function Keys({ keys, access }: { keys: Readonly<Record<string, Does<typeof everywhere> | Does<typeof editing> | Does<typeof moving>>>; access: Access }) {
  const t = useText()
  const pages = pagesOf(keyedPages, access)
  return (
    <dl className="pairs keys-list">
      {Object.entries(keys).map(([pressed, does]) => (
        <Fragment key={pressed}>
          <dt>{t(`keys_${does}`, { pages: pages.map(page => t(page.text)).join(t('comma')) })}</dt>
          <dd>
            {capsOf(pressed).map(cap => (
              <kbd key={cap}>{cap}</kbd>
            ))}
            {does === 'open' && <span>{t('keysThen')}</span>}
            {does === 'open' &&
              pages.map(page => (
                <kbd key={page.to} title={t(page.text)}>
                  {page.key}
                </kbd>
              ))}
          </dd>
        </Fragment>
      ))}
    </dl>
  )
}
