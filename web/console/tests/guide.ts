import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'

/** What the manual asks its readers to do, so that a test can do exactly that. */
export interface Guide {
  /** The commands that are about the example's files. */
  scripts: string[]
  /** The job file to begin with. */
  outline: string
  /** The options to fill in, form by form. */
  forms: [key: string, value: string][][]
  /** The buttons and links to choose. */
  buttons: string[]
}

/** Reads the installation of the quick start, and the guide to the job editor. */
export function readGuide(): Guide {
  const read = (name: string) => readFileSync(resolve(import.meta.dirname, '../../docs', name), 'utf8')
  const page = read('quick-start.md').split('## 2.')[0] + read('job-editor.md')
  const tables = page.matchAll(/^\| Option \| Value \|\n\|---\|---\|\n((?:\|.*\n)+)/gm)
  return {
    scripts: [...page.matchAll(/^```sh\n(.*?)^```/gms)].map(([, script = '']) => script).filter(script => script.includes('/tmp/')),
    outline: /^```text\n(env .*?)^```/ms.exec(page)?.[1] ?? '',
    forms: [...tables].map(([, rows = '']) => [...rows.matchAll(/^\| `(.+?)` \| `(.+)` \|$/gm)].map(([, key = '', value = '']) => [key, value])),
    buttons: [...page.matchAll(/\*\*(.+?)\*\*/g)].map(([, name = '']) => name),
  }
}
