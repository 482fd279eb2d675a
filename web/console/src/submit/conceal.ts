import { Decoration, type DecorationSet, type EditorView, ViewPlugin, type ViewUpdate, WidgetType } from '@codemirror/view'

import { secretsIn } from './secrets'

class Dots extends WidgetType {
  toDOM() {
    return Object.assign(document.createElement('span'), { className: 's', textContent: '••••••' })
  }
  override ignoreEvent() {
    return false // a click puts the cursor there
  }
}

const dots = Decoration.replace({ widget: new Dots() })

class Concealer {
  private secrets
  decorations: DecorationSet

  constructor(view: EditorView) {
    this.secrets = secretsIn(view.state.doc.toString())
    this.decorations = this.decorate(view)
  }

  update({ view, docChanged, selectionSet, focusChanged }: ViewUpdate) {
    if (docChanged) this.secrets = secretsIn(view.state.doc.toString())
    if (docChanged || selectionSet || focusChanged) this.decorations = this.decorate(view)
  }

  private decorate({ state: { doc, selection }, hasFocus }: EditorView) {
    const { head } = selection.main
    const ranges = []
    for (const { from, to } of this.secrets) {
      if (hasFocus && from <= head && head <= to) continue
      // A plugin may not replace line breaks.
      for (let at = from; at < to; at = doc.lineAt(at).to + 1) {
        const end = Math.min(to, doc.lineAt(at).to)
        if (at < end) ranges.push(dots.range(at, end))
      }
    }
    return Decoration.set(ranges)
  }
}

/** Shows dots in place of the secrets of a job file, except for the one that is being edited. The text itself keeps them. */
export const conceal = ViewPlugin.fromClass(Concealer, { decorations: plugin => plugin.decorations })
