import type { Completion, CompletionContext, CompletionResult } from '@codemirror/autocomplete'
import { sql } from '@codemirror/lang-sql'
import type { Extension } from '@codemirror/state'
import { EditorView } from '@codemirror/view'

import type { SQLSchema } from '../api/client'
import { completion } from '../editor/completion'
import { complete, isComplete } from './complete'
import { dialect } from './dialect'
import type { Dialect } from './prefix'

const types = { column: 'property', view: 'class', function: 'function', keyword: 'keyword' }
const word = /^[\p{L}_][\p{L}\d_$]*$/u

/** SQL with completion of what the schema has, once it is loaded. */
export function language(schema: () => SQLSchema | undefined, chosen: () => Dialect | undefined): Extension {
  const source = ({ state, pos, explicit }: CompletionContext): CompletionResult | null => {
    const offer = complete(state.doc.toString(), pos, schema(), explicit, chosen())
    if (!offer || isComplete(offer, state.sliceDoc(offer.from, pos))) return null
    return {
      from: offer.from,
      options: offer.options.map(({ kind, ...option }): Completion => ({ ...option, type: types[kind] })),
      validFor: text => word.test(text) && !isComplete(offer, text),
    }
  }
  return [sql({ dialect }), completion(source), EditorView.lineWrapping]
}
