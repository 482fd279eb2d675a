import { sql, StandardSQL } from '@codemirror/lang-sql'
import { LanguageSupport, StreamLanguage } from '@codemirror/language'
import type { Extension } from '@codemirror/state'

import type { Plugin } from '../api/client'
import { completion } from '../editor/completion'
import { complete, source } from './complete'
import { completeSQL, type SQLFunction } from './completeSQL'
import { conceal } from './conceal'
import { describe } from './describe'
import type { Format } from './draft'

interface State {
  /** Within """ … """. */
  inText: boolean
  /** Indentation of the lines that the open brackets begin in. */
  open: number[]
}

const quoted = '"(?:[^"\\\\]|\\\\.)*"'
const key = new RegExp(`^(?:${quoted}|[\\w$][\\w.$-]*)(?=\\s*(?:[{=]|:(?!/)|\\+=))`)
const string = /^"(?:[^"\\]|\\.)*"?/
const number = /^-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?(?![\w.-])/
const word = /^(?:true|false|null|include)\b/

/** HOCON, which JSON is a part of. */
export const hocon = StreamLanguage.define<State>({
  name: 'hocon',
  startState: () => ({ inText: false, open: [] }),
  token(stream, state) {
    if (state.inText) {
      if (stream.skipTo('"""')) {
        stream.match('"""')
        state.inText = false
      } else stream.skipToEnd()
      return 'string'
    }
    if (stream.eatSpace()) return null
    if (stream.match(/^(?:#|\/\/).*/)) return 'comment'
    if (stream.match('"""')) {
      state.inText = true
      return 'string'
    }
    if (stream.match(key)) return 'propertyName'
    if (stream.match(string)) return 'string'
    if (stream.match(number)) return 'number'
    if (stream.match(word)) return 'keyword'
    if (stream.match(/^[\w$][\w.$-]*/)) return null
    const next = stream.next()
    if (next === '{' || next === '[') state.open.push(stream.indentation())
    if (next === '}' || next === ']') state.open.pop()
    return null
  },
  indent: ({ open }, after, { unit }) => {
    const outer = open.at(-1)
    return outer === undefined ? 0 : /^[}\]]/.test(after) ? outer : outer + unit
  },
  languageData: { commentTokens: { line: '#' }, indentOnInput: /^\s*[}\]]$/ },
})

/** The language of a job file, with completion and descriptions of plugins and their options once they are loaded. Secrets are concealed. */
export function languageOf(format: Format, plugins: () => readonly Plugin[] | undefined, functions: () => readonly SQLFunction[] | undefined): Extension {
  const offers = (text: string, at: number) => {
    const known = plugins()
    return known && (format === 'sql' ? completeSQL(text, at, known, functions() ?? []) : complete(text, at, known, format === 'json'))
  }
  return [format === 'sql' ? sql({ dialect: StandardSQL }).language : new LanguageSupport(hocon), completion(source(offers)), describe(offers), conceal]
}
