/**
 * Encodes a scenario file for a URL, as deflated text in base64url. The same code runs in Node.js and in the browser.
 */

/** The size limit of the unpacked file. Without it, compressed text in a URL could unpack to a huge size. */
const SCENARIO_BYTES_MAX = 100_000

/** Returns null if the scenario is larger than SCENARIO_BYTES_MAX. */
export async function encodeScenario(text: string): Promise<string | null> {
  const file = new Blob([text])
  if (file.size > SCENARIO_BYTES_MAX) return null
  const bytes = await readAll(file.stream().pipeThrough(new CompressionStream('deflate')), 2 * SCENARIO_BYTES_MAX)
  const binary = Array.from(bytes ?? [], (byte) => String.fromCodePoint(byte)).join('')
  return btoa(binary).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
}

export async function decodeScenario(encoded: string): Promise<{ readonly text: string } | { readonly error: string }> {
  try {
    const binary = atob(encoded.replaceAll('-', '+').replaceAll('_', '/'))
    const deflated = new Blob([Uint8Array.from(binary, (character) => character.codePointAt(0) ?? 0)])
    const bytes = await readAll(deflated.stream().pipeThrough(new DecompressionStream('deflate')), SCENARIO_BYTES_MAX)
    return bytes === null ? { error: TOO_LONG } : { text: new TextDecoder('utf-8', { fatal: true }).decode(bytes) }
  } catch {
    return { error: 'The scenario in the address is damaged: copy the whole link again.' }
  }
}

const TOO_LONG = `The scenario in the address has more than ${SCENARIO_BYTES_MAX / 1000} KB: use \`npx fourtwelve compare FILE\`.`

/** Reads a whole stream. Stops and returns null as soon as it exceeds `max` bytes. */
async function readAll(stream: ReadableStream<Uint8Array>, max: number): Promise<Uint8Array<ArrayBuffer> | null> {
  const reader = stream.getReader()
  const parts: Uint8Array[] = []
  let size = 0
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    size += part.value.length
    if (size > max) {
      await reader.cancel()
      return null
    }
    parts.push(part.value)
  }
  const bytes = new Uint8Array(size)
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}
