import type { VNode } from 'preact'
import type { MethodDescription } from '../../src/interface/introspection.ts'
import { formatType, type JsonSchema } from '../../src/interface/json-schema.ts'
import { Text } from '../components/text.tsx'
import { escapeControls } from '../format.ts'
import type { Failure } from './failure.ts'

interface FieldsProps {
  method: MethodDescription
  values: ReadonlyMap<string, string>
  /** What a schema has refused of these values. */
  issues: Failure['issues']
  change(name: string, value: string): void
}

/** A field for each argument of a method. */
export function Fields({ method, values, issues, change }: FieldsProps): VNode {
  const { required_arguments: required, optional_arguments: optional, order, schema } = method
  const types = new Map(Object.entries((schema?.arguments.properties ?? {}) as Record<string, JsonSchema>))
  const names = order ?? [...required, ...optional]
  if (names.length === 0) return <p class="muted">The method declares no arguments.</p>
  return (
    <div class="fields">
      {names.map((name, position) => {
        const type = types.get(name) ?? {}
        const choices = choicesOf(type)
        const hints = [
          !choices && Object.keys(type).length > 0 && formatType(type),
          optional.includes(name) && 'optional',
        ]
        // The items of a rest parameter have the positions after its own
        const issue = issues.find(
          ({ path }) => Math.min(Number.parseInt(path, 10), names.length - 1) === position,
        )
        const attributes = {
          'data-argument': name,
          'aria-invalid': issue !== undefined,
          value: values.get(name) ?? '',
        }
        return (
          // biome-ignore lint/a11y/noLabelWithoutControl: either branch is a control
          <label key={name}>
            <span>
              <Text>{name}</Text>{' '}
              <span class="muted">
                <Text>{hints.filter(Boolean).join(', ')}</Text>
              </span>
            </span>
            {choices ? (
              <select {...attributes} onChange={({ currentTarget }) => change(name, currentTarget.value)}>
                {['', ...choices].map((each) => (
                  <option key={each} value={each}>
                    {escapeControls(each)}
                  </option>
                ))}
              </select>
            ) : (
              <input
                {...attributes}
                dir="auto"
                onInput={({ currentTarget }) => change(name, currentTarget.value)}
              />
            )}
            {issue && (
              <span class="bad">
                <Text>{issue.message}</Text>
              </span>
            )}
            {typeof type.description === 'string' && (
              <span class="muted">
                <Text>{type.description}</Text>
              </span>
            )}
          </label>
        )
      })}
    </div>
  )
}

function choicesOf({ type, enum: values }: JsonSchema): string[] | null {
  if (Array.isArray(values))
    return values.map((each) => (typeof each === 'string' ? each : JSON.stringify(each)))
  return type === 'boolean' ? ['true', 'false'] : null
}
