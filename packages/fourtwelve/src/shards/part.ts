/**
 * The result of a part of some work: what `--json` prints, `--save` writes, and `merge` joins. Its file may have been
 * edited, or cut off.
 */

import type { Shard } from '@fourtwelve/report'
import { UNMET_KINDS, type Unmet } from '@fourtwelve/scenario'
import { readJson, UserError } from '@fourtwelve/text'
import { z } from 'zod'
import { upgradeCommand } from './renamed-presets.ts'

export interface Part {
  readonly kind: 'sweep' | 'fuzz' | 'fuzz-file'
  readonly version: number
  /** The command that repeats the work. It is the same in all parts. */
  readonly command: string
  /** Identifies the scenario, which the command only names. */
  readonly digest: string
  /** The digests that earlier releases gave to the same scenario. */
  readonly earlier_digests?: readonly string[]
  /** The shard that this part covers, or null if it covers all the work. */
  readonly shard: Shard | null
  /** This is false while the work runs, and if it was interrupted. */
  readonly finished: boolean
}

/** Reads the parts of one kind. */
export interface PartFormat<P extends Part> {
  readonly kind: P['kind']
  /** The command's name in error messages. The default is `kind`. */
  readonly command?: string
  readonly schema: z.ZodType<P>
  /** This is true if the work has no scenario file, so that the command alone identifies it. */
  readonly ignoresDigest?: true
  /** Lists the commands that may continue a saved part. By default, only the part's own command may. */
  readonly listCommands?: (part: P) => readonly string[]
}

/** The schema fields that all parts share. Their order matters, so that a parsed part is written back unchanged. */
export const PART_FIELDS: {
  readonly [Key in Exclude<keyof Part, 'kind' | 'earlier_digests'>]: z.ZodType<(Part & { readonly version: 1 })[Key]>
} = {
  version: z.literal(1),
  command: z.string().transform(upgradeCommand),
  digest: z.string(),
  shard: z.object({ place: z.int().min(1), of: z.int().min(1) }).nullable(),
  finished: z.boolean(),
}

export const UNMET_LIST: z.ZodType<readonly Unmet[]> = z.array(
  z.object({ kind: z.enum(UNMET_KINDS), name: z.string(), occurred: z.boolean() }),
)

export interface PartFile {
  readonly path: string
  readonly text: string
}

const anyPart = z.object({ kind: z.enum(['sweep', 'fuzz', 'fuzz-file']) })

/** Returns which command wrote a file. Throws UserError if the file is not a part. */
export function kindOf({ path, text }: PartFile): Part['kind'] {
  const parsed = anyPart.safeParse(parseFile({ path, text }))
  if (parsed.success) return parsed.data.kind
  throw new UserError(`${path} is not a result of \`fourtwelve sweep\` or \`fourtwelve fuzz --seeds\``)
}

export function parsePart<P extends Part>(file: PartFile, { kind, command = kind, schema }: PartFormat<P>): P {
  const parsed = schema.safeParse(parseFile(file))
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  throw new UserError(
    `${file.path} is not a result of \`fourtwelve ${command}\`: ${issue?.path.join('.') ?? ''}: ${issue?.message ?? ''}`,
  )
}

function parseFile({ path, text }: PartFile): unknown {
  if (text.trim() === '')
    throw new UserError(`${path} is empty: delete it, and repeat the command that should write it`)
  const read = readJson(text)
  if ('value' in read) return read.value
  if (read.exceedsLimit) throw new UserError(`${path}:${read.line}: ${read.error}`)
  throw new UserError(`${path} is not JSON: name a file from --save or --json`)
}

/** A joined result with seeds of an older format keeps that format, so that it is never taken for a current one. */
export const findOldestVersion = <P extends Part>(first: P, others: readonly P[]): P['version'] =>
  others.reduce((oldest, part) => (part.version < oldest.version ? part : oldest), first).version

export const listDigests = ({ digest, earlier_digests = [] }: Part): readonly string[] => [digest, ...earlier_digests]

/**
 * Returns all digests that stand for the same work as `first`. A part that was continued in a later release has the
 * digests of several releases, and so proves that those digests are equivalent.
 */
function findEqualDigests(first: Part, parts: readonly Part[]): ReadonlySet<string> {
  const digests = new Set(listDigests(first))
  // A loop over a set also visits what is added to it meanwhile.
  for (const digest of digests)
    for (const own of parts.map(listDigests)) if (own.includes(digest)) for (const each of own) digests.add(each)
  return digests
}

/**
 * Parses one or more files. Throws UserError unless they are all the parts of one command, each finished and given
 * once.
 */
export function parseAllParts<P extends Part>(
  files: readonly PartFile[],
  format: PartFormat<P>,
): readonly [P, ...(readonly P[])] {
  const [first, ...others] = files.map((file) => ({ path: file.path, part: parsePart(file, format) }))
  if (first === undefined) throw new Error('there is no part')
  const of = first.part.shard?.of ?? 1
  const digests = findEqualDigests(
    first.part,
    others.map(({ part }) => part),
  )
  const pathOf = new Map<number, string>()
  for (const { path, part } of [first, ...others]) {
    if (part.command !== first.part.command || !(format.ignoresDigest ?? digests.has(part.digest)))
      throw new UserError(differentWork(path, part, first.path, first.part))
    if ((part.shard?.of ?? 1) !== of)
      throw new UserError(`${path} is one of ${part.shard?.of ?? 1} parts, but ${first.path} is one of ${of}`)
    if (!part.finished) throw new UserError(`${path} is not finished: run its command again, with the same --save`)
    const place = part.shard?.place ?? 1
    const same = pathOf.get(place)
    if (same !== undefined) throw new UserError(`${path} and ${same} are both part ${place} of ${of}: remove one`)
    pathOf.set(place, path)
  }
  const missing = Array.from({ length: of }, (_, at) => at + 1).filter((place) => !pathOf.has(place))
  if (missing.length > 0)
    throw new UserError(
      `part ${missing.join(', ')} of ${of} is missing: run \`${first.part.command} --shard ${missing[0]}/${of}\``,
    )
  return [first.part, ...others.map(({ part }) => part)]
}

const differentWork = (path: string, part: Part, otherPath: string, other: Part): string =>
  part.command === other.command
    ? `${path} and ${otherPath} are from different files or versions of fourtwelve: run the command of each part again with its --save, and with the same file and version`
    : `${path} and ${otherPath} are from different commands: ${part.command}; ${other.command}`
