import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { gzipSync } from 'node:zlib'

import type { Plugin, Rollup } from 'vite'

/** Bytes of JavaScript, gzipped, that the first visit may load. */
const firstLoad = 250_000
/** What the first visit shows: the overview with its chart. */
const firstPages = ['src/overview/OverviewPage.tsx', 'src/charts/Plot.tsx']

const gzip = (data: string | Uint8Array) => gzipSync(data, { level: 9 })

/** The chunks that the browser loads before it shows the first page. */
function loadedFirst(bundle: Rollup.OutputBundle): Set<string> {
  const found = new Set<string>()
  const add = (name: string) => {
    const chunk = bundle[name]
    if (found.has(name) || chunk?.type !== 'chunk') return
    found.add(name)
    chunk.imports.forEach(add)
  }
  for (const chunk of Object.values(bundle)) {
    if (chunk.type === 'chunk' && (chunk.isEntry || firstPages.some(page => chunk.facadeModuleId?.endsWith(page)))) add(chunk.fileName)
  }
  return found
}

/**
 * Makes what is embedded: compressed files instead of large ones, and files.sha256 with the checksums of their contents,
 * which are the same whatever compressed them. The build fails if the first visit would load too much.
 */
export function ship(): Plugin {
  let dist = ''
  return {
    name: 'ship',
    apply: 'build',
    configResolved: config => {
      dist = resolve(config.root, config.build.outDir)
    },
    writeBundle(_, bundle) {
      let size = 0
      for (const name of loadedFirst(bundle)) size += gzip((bundle[name] as Rollup.OutputChunk).code).length
      this.info(`the first visit loads ${Math.round(size / 1000)} kB of JavaScript, gzipped`)
      if (size > firstLoad) this.error(`That is more than ${firstLoad / 1000} kB: load what the first page doesn't need with import().`)
    },
    closeBundle() {
      const sums = readdirSync(dist, { recursive: true, withFileTypes: true })
        .filter(file => file.isFile())
        .map(file => join(file.parentPath, file.name))
        .sort()
        .map(file => {
          const data = readFileSync(file)
          if (data.length > 1500 && !file.endsWith('index.html')) {
            writeFileSync(`${file}.gz`, gzip(data))
            rmSync(file)
          }
          return `${createHash('sha256').update(data).digest('hex')}  ${file.slice(dist.length + 1)}\n`
        })
      writeFileSync(join(dist, 'files.sha256'), sums.join(''))
    },
  }
}
