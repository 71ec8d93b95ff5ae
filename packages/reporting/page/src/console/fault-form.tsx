/** The form for faults that have no button, and a list for ending the faults that no node's button ends. */

import {
  explainMissingFault,
  faultSpec,
  FAULT_NAMES,
  targetKey,
  type FaultName,
  type Parameter,
} from '@fourtwelve/runtime-contract'
import { dialectOf } from '@fourtwelve/protocol'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { commandFrom, endOf, OTHER_FAULTS, otherFaultsOf } from './controls.ts'
import type { Console } from './store.ts'

export function FaultForm({ state }: { readonly state: Console }): JSX.Element {
  const [fault, setFault] = useState<FaultName>(OTHER_FAULTS[0] ?? 'lag')
  const { help, parameters, examples } = faultSpec(fault)
  const nodes = state.status.value.nodes.map(({ node }) => node)
  const offered = OTHER_FAULTS.filter((kind) => explainMissingFault({ kind }, dialectOf(state.data)) === null)
  const inject = (form: HTMLFormElement): void => {
    const values = Object.fromEntries(
      Array.from(new FormData(form), ([name, value]) => [name, typeof value === 'string' ? value : '']),
    )
    void state.send(commandFrom(fault, values['target'] ?? '', values))
  }
  return (
    <form
      class="faults"
      onSubmit={(event) => {
        event.preventDefault()
        inject(event.currentTarget)
      }}
    >
      <label>
        Other faults{' '}
        <select
          value={fault}
          onChange={({ currentTarget }) => setFault(FAULT_NAMES.find((name) => name === currentTarget.value) ?? fault)}
        >
          {offered.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      {targetKey(fault) === null ? null : (
        <label>
          <span class="hidden">node</span>
          <select name="target">
            {nodes.toReversed().map((node) => (
              <option key={node}>{node}</option>
            ))}
          </select>
        </label>
      )}
      {Object.entries(parameters).map(([name, parameter]) => {
        const example = examples[0][name]
        const initial = example === undefined ? '' : typeof example === 'string' ? example : JSON.stringify(example)
        return <Field key={`${fault} ${name}`} name={name} parameter={parameter} initial={initial} />
      })}
      <button type="submit" class="control">
        Inject
      </button>
      <p class="help">{help}</p>
    </form>
  )
}

interface FieldProps {
  readonly name: string
  readonly parameter: Parameter
  readonly initial: string
}

function Field({ name, parameter, initial }: FieldProps): JSX.Element {
  const label = name.replaceAll('_', ' ')
  if (parameter.type === 'boolean')
    return (
      <label title={parameter.help}>
        <input type="checkbox" name={name} value="true" defaultChecked={initial === 'true'} /> {label}
      </label>
    )
  return (
    <label title={parameter.help}>
      {label}{' '}
      {parameter.type === 'choice' ? (
        <select name={name} defaultValue={initial}>
          {parameter.values.map((value) => (
            <option key={value} selected={value === initial}>
              {value}
            </option>
          ))}
        </select>
      ) : (
        <input name={name} defaultValue={initial} size={8} required={parameter.required} />
      )}
    </label>
  )
}

export function LastingFaults({ state }: { readonly state: Console }): JSX.Element | null {
  const faults = otherFaultsOf(state.status.value)
  if (faults.length === 0) return null
  return (
    <ul class="lasting" aria-label="Active faults">
      {faults.map((fault) => {
        const end = endOf(fault)
        const words = `${fault.fault} ${fault.target} ${fault.parameters}`.trim()
        return (
          <li key={words}>
            {words}
            <button
              type="button"
              class="control on"
              aria-label={`End ${words}`}
              onClick={() => {
                if (end !== null) void state.send(end)
              }}
            >
              End
            </button>
          </li>
        )
      })}
    </ul>
  )
}
