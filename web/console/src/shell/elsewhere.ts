import type { Node } from '../api/client'

type Known = Pick<Node, 'addr' | 'host' | 'state' | 'console_urls'>

/** The page that the browser shows, at another node. */
export interface Elsewhere {
  node: string
  url: string
}

const isLoopback = (host: string) => /^(localhost|127\.[\d.]+|\[?::1\]?)$/.test(host)

/**
 * Links to a page at the other nodes that were online. `serving` is the address of the node that has sent the page.
 *
 * The page's security policy forbids trying an address, so a node is offered only in the way in which the browser has reached the
 * serving one: by the host's name, by the address in the cluster, or on the same host. Behind a proxy, no node is offered.
 */
export function elsewhere(nodes: readonly Known[], serving: string, page: URL): Elsewhere[] {
  const own = nodes.find(node => node.addr === serving)
  if (!own) return []
  return nodes.flatMap(node => {
    const origin = node !== own && node.state !== 'offline' && originOf(node, own, page)
    return origin ? [{ node: node.addr, url: origin + page.pathname + page.search + page.hash }] : []
  })
}

function originOf(node: Known, own: Known, page: URL): string | undefined {
  const ownURLs = urlsOf(own)
  const urls = urlsOf(node)
  if (isLoopback(page.hostname)) {
    const isDirect = ownURLs.some(url => url.port === page.port)
    const local = urls.find(url => isLoopback(url.hostname) || url.protocol === page.protocol)
    // The session's cookie belongs to the page's name for this host.
    return isDirect && local && node.host === own.host ? `${local.protocol}//${page.hostname}:${local.port}` : undefined
  }
  if (!ownURLs.some(url => url.origin === page.origin)) return undefined
  const remote = urls.filter(url => url.protocol === page.protocol && !isLoopback(url.hostname))
  const isAt = (url: URL, host: string) => url.hostname.replace(/[[\]]/g, '') === host.toLowerCase()
  return (isAt(page, own.host) ? remote.find(url => isAt(url, node.host)) : remote[0])?.origin
}

/** The addresses that a node has reported, without those that are no URLs, such as an IPv6 address with a zone. */
function urlsOf(node: Known): URL[] {
  return (node.console_urls ?? []).flatMap(text => {
    try {
      return [new URL(text)]
    } catch {
      return []
    }
  })
}
