import { useSyncExternalStore } from 'react'

import { useText } from './text'

let notice = { text: '', closable: false }
let timer: ReturnType<typeof setTimeout> | undefined
const watchers = new Set<() => void>()

function set(text: string, closable = false) {
  clearTimeout(timer)
  notice = { text, closable }
  watchers.forEach(call => call())
}

/** Shows a short notice for 5 seconds, such as what was just done. It stays when another page opens. */
export function notify(message: string) {
  set(message)
  timer = setTimeout(() => set(''), 5000)
}

/** Shows a notice that the user may need to copy or act on. It stays until it is closed or another notice replaces it. */
export function notifyUntilClosed(message: string) {
  set(message, true)
}

function watch(call: () => void) {
  watchers.add(call)
  return () => watchers.delete(call)
}

/** Where notices appear. The shell has one. */
export function Notice() {
  const t = useText()
  const { text, closable } = useSyncExternalStore(watch, () => notice)
  return (
    <div role="status" className={text ? 'toast' : undefined}>
      {text}
      {closable && (
        <div className="row">
          <button className="btn" onClick={() => set('')}>
            {t('close')}
          </button>
        </div>
      )}
    </div>
  )
}
