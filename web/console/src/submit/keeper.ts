import type { Draft, Format } from './draft'
import { publicVariables, withoutSecrets } from './secrets'

type Store = Pick<Storage, 'getItem' | 'setItem' | 'removeItem' | 'key' | 'length'>
type Values = Readonly<Record<string, string>>

/** A draft in the browser's storage, which outlives the tab and the session. */
export interface Kept {
  key: string
  /** When it was written. */
  at: number
  /** Changes each time it is written. */
  stamp: string
  text: string
  format: Format
  variables: Values
  basedOn?: string
  latestRun?: number
  saved?: Draft['saved']
}

/** What this tab knows about a draft. */
interface Own {
  key: string
  stamp?: string
  /** The text as it was opened: there is nothing to keep until it changes. */
  opened?: string
  /** Values of variables that are no secrets. */
  open: Values
}

const most = 20
const current = 'draft'

export const newID = () => Date.now().toString(36) + Math.random().toString(36).slice(2, 8)

/** Keeps what users write in the browser, for each user apart. Secrets are never kept. */
export class Keeper {
  private own = new Map<string, Own>()

  /** store is common to all tabs, tab belongs to this one. Without them, for example in a private window, nothing is kept. */
  constructor(
    private store?: Store,
    private tab?: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>,
  ) {}

  private keys(prefix: string): string[] {
    return Array.from({ length: this.store?.length ?? 0 }, (_, i) => this.store?.key(i) ?? '').filter(key => key.startsWith(prefix))
  }

  /** The drafts of a user, the newest first. */
  private all(user: string): Kept[] {
    return this.keys(`${current}:${user}:`).flatMap(key => this.read(key) ?? []).sort((a, b) => b.at - a.at)
  }

  /** Removes the secrets that earlier versions left in the drafts of all users. A draft that can't be rewritten is deleted. */
  clean() {
    for (const key of this.keys(`${current}:`)) {
      try {
        const before = this.store?.getItem(key) ?? ''
        const kept = JSON.parse(before) as Kept
        const after = JSON.stringify({ ...kept, text: withoutSecrets(kept.text), variables: publicVariables(kept.text, kept.variables) })
        if (after !== before) this.store?.setItem(key, after)
      } catch {
        this.store?.removeItem(key)
      }
    }
  }

  private read(key: string): Kept | undefined {
    try {
      const kept = JSON.parse(this.store?.getItem(key) ?? 'null') as Kept | null
      return kept ? { ...kept, key } : undefined
    } catch {
      return undefined
    }
  }

  /** Finds the draft that belongs to the file of a job; without a job, the one of this tab, else the newest, those of new jobs first. */
  find(user: string, job?: string): (Draft & { at: number }) | undefined {
    const all = this.all(user)
    const found = job ? all.find(d => d.basedOn === job) : (all.find(d => d.key === this.tab?.getItem(current)) ?? all.find(d => !d.basedOn && !d.saved) ?? all[0])
    if (!found) return undefined
    const { key, stamp, text, format, variables, basedOn, latestRun, saved, at } = found
    const id = newID()
    this.own.set(id, { key, stamp, open: variables })
    return { id, text, format, variables, basedOn, latestRun, saved, at }
  }

  /** Keeps a draft. secret tells whether the value of a variable must not be kept, as far as that is known. */
  keep(user: string, draft: Draft, secret: (variable: string) => boolean | undefined = () => undefined) {
    const id = draft.id ?? ''
    const own = this.own.get(id) ?? { key: `${current}:${user}:${newID()}`, opened: draft.text, open: {} }
    this.own.set(id, own)
    // While the file can't be read, variables keep the values that were known to be no secrets.
    const open = Object.entries(draft.variables).map(([name, value]) => [name, secret(name) === false ? value : secret(name) ? '' : own.open[name]] as const)
    own.open = publicVariables(draft.text, Object.fromEntries(open.filter((entry): entry is [string, string] => !!entry[1])))
    if (draft.text === own.opened && !Object.keys(own.open).length) {
      if (own.stamp) this.remove(own)
      return
    }
    const text = withoutSecrets(draft.text)
    const there = this.read(own.key)
    // Another tab has written it since, or submitted it: this one continues with a draft of its own.
    if (there?.stamp !== own.stamp) own.key = `${current}:${user}:${newID()}`
    else if (there && there.text === text && there.format === draft.format && JSON.stringify(there.variables) === JSON.stringify(own.open)) return
    own.stamp = newID()
    const { format, basedOn, latestRun, saved } = draft
    try {
      this.store?.setItem(own.key, JSON.stringify({ at: Date.now(), stamp: own.stamp, text, format, variables: own.open, basedOn, latestRun, saved }))
      this.tab?.setItem(current, own.key)
    } catch {
      own.stamp = there?.stamp // the storage is full
    }
    for (const old of this.all(user).slice(most)) this.store?.removeItem(old.key)
  }

  /** Forgets a draft that was submitted or discarded. It is kept again when it changes. */
  forget(draft: Draft) {
    const own = this.own.get(draft.id ?? '')
    if (!own) return
    this.remove(own)
    own.opened = draft.text
    own.open = {}
  }

  private remove(own: Own) {
    if (this.read(own.key)?.stamp === own.stamp) this.store?.removeItem(own.key)
    if (this.tab?.getItem(current) === own.key) this.tab.removeItem(current)
    own.stamp = undefined
  }
}

function storage(kind: 'localStorage' | 'sessionStorage'): Storage | undefined {
  try {
    return globalThis[kind]
  } catch {
    return undefined // the browser allows none
  }
}

export const keeper = new Keeper(storage('localStorage'), storage('sessionStorage'))
