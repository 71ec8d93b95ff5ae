/** The TLS certificate of a cluster: from files of the user, or self-signed. */

import { createSecureContext } from 'node:tls'
import type { ReadText } from '@fourtwelve/scenario'
import { UserError } from '@fourtwelve/text'
import type { TlsFiles } from './self-signed-certificate.ts'

export interface TlsChoice {
  readonly tls?: true
  readonly tlsCert?: string
  readonly tlsKey?: string
}

/** Returns null for plain HTTP. Throws UserError for invalid files, or if only the key or the certificate is given. */
export async function chooseTls(
  { tls, tlsCert, tlsKey }: TlsChoice,
  host: string,
  readText: ReadText,
): Promise<TlsFiles | null> {
  if (tlsCert === undefined && tlsKey === undefined) {
    if (tls === undefined) return null
    // This module is imported on demand, because loading it takes longer than the rest of the start.
    const { createCertificate } = await import('./self-signed-certificate.ts')
    return createCertificate(host)
  }
  if (tlsCert === undefined || tlsKey === undefined) {
    throw new UserError('--tls-cert and --tls-key go together: use both, or only --tls for a self-signed certificate')
  }
  const read = (file: string): string => {
    const text = readText(file, undefined, 'replace')
    if ('error' in text) throw new UserError(`${file} cannot be read: ${text.error}`)
    return text.text
  }
  const files = { cert: read(tlsCert), key: read(tlsKey) }
  requireValid(() => createSecureContext({ cert: files.cert }), `--tls-cert ${tlsCert} is not a PEM certificate`)
  requireValid(() => createSecureContext(files), `--tls-key ${tlsKey} is not the PEM key of the certificate`)
  return files
}

function requireValid(use: () => void, message: string): void {
  try {
    use()
  } catch (error) {
    throw new UserError(`${message}: ${error instanceof Error ? error.message : String(error)}`)
  }
}
