/**
 * A simple apply gate without a queue, which computes everything again each time. The real one must give the same
 * results.
 */

import type { LagModel } from '@fourtwelve/runtime-contract'
import { micros, mixNumber } from '@fourtwelve/protocol'
import { lagFunction } from '../dist/lag/lag-model.js'

interface Entry {
  readonly index: number
  readonly commit: number
  due: number
}

/** Microseconds. */
const TIMEOUT = 50_000

export class ReferenceGate {
  #entries: Entry[] = []
  #known = 0
  /** Everything up to this index has been due. */
  #ready = 0
  #applied = 0
  #limit = Infinity
  #model: LagModel
  #lagAt: (commit: number) => number = () => 0
  /** When the timer of `raft` was last restarted. */
  #restarted = 0
  readonly #seed: number

  constructor(model: LagModel, seed: number) {
    this.#seed = seed
    this.#model = model
    this.#use(model)
  }

  get known(): number {
    return this.#known
  }

  #use(model: LagModel): void {
    this.#model = model
    this.#restarted = -1
    if (model.kind === 'raft') return
    const lagAt = lagFunction(model, this.#seed)
    this.#lagAt = (commit) => lagAt(micros(commit))
  }

  /** The first time that the timer fires, not before `now`. */
  #fires(now: number): number {
    let fires = this.#restarted
    // A gate starts with a timer that fires at 0.
    if (fires === -1) fires = 0
    else fires += TIMEOUT + (mixNumber(this.#seed, fires) % TIMEOUT)
    while (fires < now) {
      if (fires < now - 20 * TIMEOUT) fires = now - 20 * TIMEOUT
      fires += TIMEOUT + (mixNumber(this.#seed, fires) % TIMEOUT)
    }
    return fires
  }

  learn(through: number, commit: number, now: number): void {
    for (let index = this.#known + 1; index <= through; index++) {
      const due = this.#model.kind === 'raft' ? this.#fires(now) : Math.round(commit + this.#lagAt(commit))
      this.#entries.push({ index, commit, due })
    }
    this.#known = Math.max(this.#known, through)
  }

  appended(now: number): void {
    if (this.#model.kind !== 'raft') return
    this.#restarted = now
    for (const entry of this.#entries) entry.due = Math.min(entry.due, now)
  }

  hold(after: number): void {
    this.#limit = this.#applied + after
  }

  release(): void {
    this.#limit = Infinity
  }

  setLag(model: LagModel, now: number): void {
    const waiting = this.#entries.filter((entry) => entry.index > this.#ready)
    this.#entries = []
    this.#known = this.#ready
    this.#use(model)
    for (const commit of new Set(waiting.map((entry) => entry.commit))) {
      const last = waiting.findLast((entry) => entry.commit === commit)
      this.learn(last?.index ?? 0, commit, now)
    }
  }

  /** When each waiting entry is due: the latest of its own time and of those before it. */
  #dueTimes(): readonly { readonly index: number; readonly due: number }[] {
    let latest = 0
    return this.#entries.map(({ index, due }) => ({ index, due: (latest = Math.max(latest, due)) }))
  }

  due(now: number): number {
    if (this.#applied >= this.#limit) return this.#applied
    for (const { index, due } of this.#dueTimes())
      if (due <= now && index <= this.#limit) this.#ready = Math.max(this.#ready, index)
    return (this.#applied = Math.min(this.#ready, this.#limit))
  }

  next(): number | null {
    if (this.#applied >= this.#limit) return null
    return this.#dueTimes().find(({ index }) => index > this.#ready)?.due ?? null
  }
}
