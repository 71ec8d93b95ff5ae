/** Formats the paragraphs of `explain` about messages that it does not know, and about errors of other services. */

import type { UnrecognizedError } from '../readers/find-errors.ts'
import { isKeyInConsul } from '../readers/find-source.ts'
import { formatTimes, LAG_WORDS, SHOWN_MAX, type Paragraph } from './paragraph.ts'

const NO_LAG_ADVICE = 'so it cannot say whether lag is the cause'
const NO_ADVICE = `${NO_LAG_ADVICE}, or whether a retry is safe.`

function describeSign(sign: string): string {
  if (sign.startsWith('<'))
    return "Vault's API answers in JSON. HTML or XML comes from a proxy, a firewall or another service, so look in its log."
  if (sign.startsWith('{'))
    return 'Vault sends its errors as {"errors": [...]}. This body comes from a gateway or another service, so look in its log.'
  if (isKeyInConsul(sign)) {
    return (
      `This is the log of Consul, and "${sign}" shows that it is Vault's storage. While Consul fails or has no stable ` +
      'leader, the requests of Vault fail too, and its active node can lose its lock. That is not lag. Repair Consul first.'
    )
  }
  return `The text has "${sign}", which points to another service. What holds for Vault's errors does not hold for it.`
}

export function describeUnrecognized({ source, sign, status, message, count }: UnrecognizedError): Paragraph {
  const details = `${status === null ? '' : `, with status ${status}`}${formatTimes(count)}`
  if (sign !== null) return [`Not an error of Vault${details}`, `  > ${message}`, `  ${describeSign(sign)}`]
  return [
    `Unknown message${details}`,
    `  > ${message}`,
    source === 'vault'
      ? `  explain does not know this message, ${NO_ADVICE}`
      : `  Nothing in the text shows that it comes from Vault. explain does not know it, ${NO_ADVICE}`,
  ]
}

export const isLine = ({ source }: UnrecognizedError): boolean => source === 'server-log' || source === 'other-line'

export function describeUnknownLines(lines: readonly UnrecognizedError[], hasKnown: boolean): readonly Paragraph[] {
  if (lines.length === 0) return []
  const more = lines.length > SHOWN_MAX ? ' --json lists more.' : ''
  return [
    [
      `Unknown warnings and errors in ${lines.every(({ source }) => source === 'server-log') ? "the server's log" : 'other lines'}`,
      ...lines.slice(0, SHOWN_MAX).map(({ message, count }) => `  > ${message}${formatTimes(count)}`),
      `  explain does not know these lines${hasKnown ? '. They may matter more than the ones that it explains' : `, ${NO_LAG_ADVICE}`}.${more}`,
    ],
  ]
}

/**
 * Returns one paragraph for each topic of the unknown messages, which quotes the messages and suggests what to check.
 */
export function describeSubjects(unrecognized: readonly UnrecognizedError[]): readonly Paragraph[] {
  return [...new Set(unrecognized.flatMap(({ subject }) => subject ?? []))].map((subject) => {
    const messages = unrecognized.filter((one) => one.subject === subject)
    const [status = null, ...others] = new Set(messages.map((one) => one.status))
    const details = status === null || others.length > 0 ? '' : `, with status ${status}`
    return [
      `Unknown message${messages.length > 1 ? 's' : ''} about ${subject.title}${details}`,
      ...messages.slice(0, SHOWN_MAX).map(({ message, count }) => `  > ${message}${formatTimes(count)}`),
      ...(messages.length > SHOWN_MAX ? ['  --json lists more.'] : []),
      '  explain knows only the subject, not these exact words. If the message names no cause:',
      ...subject.checks.map((check) => `  - ${check}`),
      `  Lag?    ${subject.lag === 'no' ? 'Unlikely.' : LAG_WORDS[subject.lag]} ${subject.lag_reason}`,
      `  Manual: ${subject.page}`,
    ]
  })
}
