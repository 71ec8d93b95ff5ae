/** Says what to do with a file from a real Vault that was given to a command that cannot read it. */

import { shellQuote, UserError } from '@fourtwelve/text'
import { HEAD_BYTES, recognizeBytes, recognizeText, type FileKind } from './file-kind.ts'

/** Says what a file is and what to run. The text goes after the file's name. */
export function describeFileKind(kind: FileKind, path: string): string {
  const word = shellQuote(path)
  const commands = `  npx fourtwelve import ${word} --output mine.yaml\n  npx fourtwelve compare mine.yaml`
  switch (kind) {
    case 'audit-log':
      return `is an audit log of Vault.\nTo compare mitigations for its jobs:\n${commands}`
    case 'probe':
      return `is the result of a probe.\nTo compare mitigations at its lag:\n${commands}`
    case 'server-config':
      return [
        `is the configuration of a Vault server.\nTo compare mitigations with it:\n${commands}`,
        `To start a cluster with its settings:\n  npx fourtwelve serve --config ${word}`,
      ].join('\n')
    case 'agent-config':
      return [
        'is the configuration of a Vault Agent or Proxy.',
        "fourtwelve does not read it. The jobs of an Agent are in the servers' audit log:",
        '  npx fourtwelve import audit.log --output mine.yaml',
      ].join('\n')
    case 'health':
      return [
        'is an answer of sys/health or sys/seal-status.',
        'One answer does not tell the lag: a canary age is the lag plus up to 1s.',
        'To measure the lag:',
        '  npx fourtwelve probe NODE1 NODE2 NODE3 --save lag.json',
        '  npx fourtwelve import lag.json --output mine.yaml',
      ].join('\n')
  }
}

/** Explains what to do with a file from a real Vault that a command could not read. Returns null for other files. */
export function explainMistake(path: string, text: string): string | null {
  const kind = recognizeText(text)
  return kind === null ? null : `${path} ${describeFileKind(kind, path === 'standard input' ? 'FILE' : path)}`
}

/**
 * Yields the results of `read`. If `read` refuses a file from a real Vault, the error says what to do with the file.
 */
export function* explainMistakeIn<T>(
  path: string,
  chunks: Iterable<Uint8Array>,
  read: (chunks: Iterable<Uint8Array>) => Iterable<T>,
): Iterable<T> {
  const head: Buffer[] = []
  let length = 0
  function* keepHead(): Iterable<Uint8Array> {
    for (const chunk of chunks) {
      if (length < HEAD_BYTES) head.push(Buffer.from(chunk))
      length += chunk.length
      yield chunk
    }
  }
  try {
    yield* read(keepHead())
  } catch (error) {
    const kind = error instanceof UserError ? recognizeBytes(Buffer.concat(head)) : null
    throw kind === null ? error : new UserError(`${path} ${describeFileKind(kind, path)}`)
  }
}
