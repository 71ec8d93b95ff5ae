/** Creates the certificate of `--tls` and its key, in memory. */

import { generate } from 'selfsigned'

/** A private key and its certificate, as PEM text. */
export interface TlsFiles {
  readonly key: string
  readonly cert: string
}

const DAYS_VALID = 30
const DAY_MS = 86_400_000
const [DNS_NAME, IP_ADDRESS] = [2, 7] as const

/** Creates a certificate for localhost, the loopback addresses and `host`. Clients use it as their CA. */
export async function createCertificate(host: string): Promise<TlsFiles> {
  const isAddress = /^[\d.]+$|:/.test(host)
  const created = await generate([{ name: 'commonName', value: 'fourtwelve' }], {
    keyType: 'ec',
    curve: 'P-256',
    algorithm: 'sha256',
    notAfterDate: new Date(Date.now() + DAYS_VALID * DAY_MS),
    extensions: [
      { name: 'basicConstraints', cA: true, critical: true },
      { name: 'keyUsage', digitalSignature: true, keyCertSign: true, critical: true },
      { name: 'extKeyUsage', serverAuth: true },
      {
        name: 'subjectAltName',
        altNames: [
          { type: DNS_NAME, value: 'localhost' },
          { type: IP_ADDRESS, ip: '127.0.0.1' },
          { type: IP_ADDRESS, ip: '::1' },
          isAddress ? { type: IP_ADDRESS, ip: host } : { type: DNS_NAME, value: host },
        ],
      },
    ],
  })
  return { key: created.private, cert: created.cert }
}
