// A page's stylesheet stays loaded after the visit. These tests keep its rules from reaching the pages that are opened later.
import { readdirSync, readFileSync } from 'node:fs'
import { posix, resolve } from 'node:path'

import ts from 'typescript'
import { expect, test } from 'vitest'

/** The texts of the source files, by their path below src. */
type Files = Map<string, string>

/** The classes that CodeMirror and uPlot create. */
const libraryClass = /^(cm|u|uplot)\b/

interface Module {
  /** Paths of the modules and stylesheets that are loaded with it. */
  imports: string[]
  /** Paths of the modules that it loads on demand. */
  lazy: string[]
  /** The words of the strings in its attributes, properties and variables whose name has "class". */
  classes: Set<string>
}

function readModule(files: Files, path: string): Module {
  const module: Module = { imports: [], lazy: [], classes: new Set() }
  const fileOf = (name: ts.Node | undefined) => {
    if (!name || !ts.isStringLiteral(name)) return []
    const target = posix.join(posix.dirname(path), name.text)
    return [target, `${target}.ts`, `${target}.tsx`].filter(p => files.has(p))
  }
  const visit = (node: ts.Node, inClass: boolean) => {
    if (ts.isImportDeclaration(node) && node.importClause?.phaseModifier !== ts.SyntaxKind.TypeKeyword) module.imports.push(...fileOf(node.moduleSpecifier))
    if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) module.lazy.push(...fileOf(node.arguments[0]))
    if (inClass && (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node))) node.text.split(' ').forEach(word => module.classes.add(word))
    const named = ts.isJsxAttribute(node) || ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node)
    const namesClass = named && ts.isIdentifier(node.name) && /class/i.test(node.name.text)
    node.forEachChild(child => visit(child, inClass || namesClass))
  }
  visit(ts.createSourceFile(path, files.get(path) ?? '', ts.ScriptTarget.Latest), false)
  return module
}

/** The selectors of a stylesheet, without the arguments of pseudo-classes and attribute tests. Only :has(.name) requires its class. */
function selectorsOf(css: string): string[] {
  let text = css.replace(/\/\*[^]*?\*\/|@import[^;]*;|@keyframes[^{]*\{(?:[^{}]*\{[^}]*\})*\s*\}/g, '')
  text = text.replace(/(?<!\([^)]*):has\((\.[\w-]+)\)/g, ' $1')
  const argument = /\([^()]*\)|\[[^\]]*\]/g
  while (text.match(argument)) text = text.replace(argument, '')
  const preludes = [...text.matchAll(/([^{};]+)\{/g)].map(([, prelude = '']) => prelude.trim())
  return preludes.filter(prelude => !prelude.startsWith('@')).flatMap(prelude => prelude.split(/\s*,\s*/))
}

function classesOf(selector: string): string[] {
  return selector.match(/(?<=\.)[\w-]+/g) ?? []
}

/**
 * Returns the selectors that could match where their stylesheet has not been asked for. A selector is safe if it has a class of its
 * stylesheet's own: one that the common stylesheets do not know, and that is only used by modules that cannot load without this stylesheet.
 */
function leaks(files: Files): string[] {
  const paths = [...files.keys()]
  const modules = new Map(paths.filter(path => /\.tsx?$/.test(path)).map(path => [path, readModule(files, path)]))
  const index = 'theme/index.css'
  const common = [index, ...[...(files.get(index) ?? '').matchAll(/@import '(\.[^']+)'/g)].map(([, name = '']) => posix.join('theme', name))]
  const commonClasses = new Set(common.flatMap(sheet => selectorsOf(files.get(sheet) ?? '')).flatMap(classesOf))

  const imports = (path: string, sheet: string) => {
    const reached = new Set([path])
    for (const next of reached) modules.get(next)?.imports.forEach(imported => reached.add(imported))
    return reached.has(sheet)
  }
  const loads = (path: string, sheet: string, seen = new Set<string>()): boolean => {
    if (seen.has(path) || imports(path, sheet)) return true
    seen.add(path)
    const importers = [...modules].filter(([, module]) => module.imports.includes(path) || module.lazy.includes(path))
    return importers.length > 0 && importers.every(([importer]) => loads(importer, sheet, seen))
  }
  const whyShared = (name: string, sheet: string) => {
    if (commonClasses.has(name)) return `.${name} is common`
    const users = [...modules].filter(([, module]) => module.classes.has(name)).map(([path]) => path)
    if (!users.length && !libraryClass.test(name)) return `.${name} is in no className`
    const strangers = users.filter(path => !loads(path, sheet))
    return strangers.length ? `.${name} is also in ${strangers.join(', ')}` : ''
  }

  const found = new Set<string>()
  for (const sheet of paths.filter(path => path.endsWith('.css') && !common.includes(path))) {
    for (const selector of selectorsOf(files.get(sheet) ?? '')) {
      const reasons = classesOf(selector).map(name => whyShared(name, sheet))
      if (!reasons.includes('')) found.add(`${sheet}: ${selector}: ${reasons.join('; ') || 'it has no class'}`)
    }
  }
  return [...found]
}

test("no rule of a page's stylesheet can match in another page", { timeout: 120_000 }, () => {
  const src = resolve(import.meta.dirname, '..')
  const paths = readdirSync(src, { recursive: true, encoding: 'utf8' }).filter(path => /\.(tsx?|css)$/.test(path) && !/\.(test|d)\.tsx?$/.test(path))
  const files = new Map(paths.map(path => [path, readFileSync(resolve(src, path), 'utf8')]))
  expect(leaks(files), "add a class of the stylesheet's own, import the stylesheet where the class is used, or move the rule to components/").toEqual([])
})

test('rules that could match in another page are found', () => {
  const files = {
    'theme/index.css': "@import './base.css';",
    'theme/base.css': '.btn { color: red }',
    'form/form.css': '.about, .form .about, summary, .btn:not(.form), .part > .btn { display: grid } @media (width < 9px) { .btn.btn { top: 0 } }',
    'form/Form.tsx': `import './form.css'; import './Part'; <p className="form about" />`,
    'form/Part.tsx': '<p className={`part ${more}`} />',
    'jobs/Jobs.tsx': "const columns = [{ className: wide ? 'about' : '' }]",
  }
  expect(leaks(new Map(Object.entries(files)))).toEqual([
    'form/form.css: .about: .about is also in jobs/Jobs.tsx',
    'form/form.css: summary: it has no class',
    'form/form.css: .btn:not: .btn is common',
    'form/form.css: .btn.btn: .btn is common; .btn is common',
  ])
})
