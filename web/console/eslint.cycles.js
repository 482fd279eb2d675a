import { relative } from 'node:path'

import ts from 'typescript'

const importsByProgram = new WeakMap()

/** The project's files that a file imports, also for their types or with import(), each with the text that names it. */
function importsOf(program, file) {
  if (!importsByProgram.has(program)) importsByProgram.set(program, new Map())
  const known = importsByProgram.get(program)
  if (known.has(file)) return known.get(file)

  const imports = []
  for (const specifier of ts.preProcessFile(file.text).importedFiles) {
    if (!specifier.fileName.startsWith('.')) continue
    const { resolvedModule } = ts.resolveModuleName(specifier.fileName, file.fileName, program.getCompilerOptions(), ts.sys)
    const target = resolvedModule && program.getSourceFile(resolvedModule.resolvedFileName)
    if (target) imports.push({ target, position: specifier.pos })
  }
  known.set(file, imports)
  return imports
}

/** The files through which one file imports another, or undefined if it does not. */
function chain(program, from, to, visited) {
  if (from === to) return [to]
  if (visited.has(from)) return undefined
  visited.add(from)
  for (const { target } of importsOf(program, from)) {
    const rest = chain(program, target, to, visited)
    if (rest) return [from, ...rest]
  }
  return undefined
}

/** The rule that rejects import cycles. That of eslint-plugin-import does not see cycles through type imports. */
export const noCycle = {
  meta: { type: 'problem', messages: { cycle: 'Import cycle: {{files}}. Move what these files share into a file of its own.' } },
  create: context => ({
    Program() {
      const { program } = context.sourceCode.parserServices
      const file = program.getSourceFile(context.filename)
      const visited = new Set()
      for (const { target, position } of importsOf(program, file)) {
        const cycle = chain(program, target, file, visited)
        if (!cycle) continue
        const files = [file, ...cycle].map(({ fileName }) => relative(context.cwd, fileName)).join(' → ')
        context.report({ loc: context.sourceCode.getLocFromIndex(position), messageId: 'cycle', data: { files } })
      }
    },
  }),
}
