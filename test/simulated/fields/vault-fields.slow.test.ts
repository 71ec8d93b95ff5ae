/** A field that Vault knows and a path here does not declare would be ignored without a warning. */

import { listApiPaths } from '@fourtwelve/vault-node'
import { CATALOG } from '@fourtwelve/vault-plugins'
import { expect, test } from 'vitest'
import { startVault } from '../../kit/real-servers.ts'
import { send } from '../../kit/requests.ts'
import { lacks } from '../../kit/skip.ts'

const shapeOf = (path: string) => path.replaceAll(/^\/|\/$/g, '').replaceAll(/\{\w+\}|:\w+[*?]?/g, '*')

test.skipIf(lacks('vault', 'version'))("every write declares the fields in Vault's OpenAPI document", async () => {
  const url = await startVault()
  for (const { type } of CATALOG.auth) await send(url, `sys/auth/${type}`, { token: 'root', body: { type } })
  for (const { type } of CATALOG.secret) await send(url, `sys/mounts/${type}`, { token: 'root', body: { type } })
  const { paths, components } = (await send(url, 'sys/internal/specs/openapi', { token: 'root' })).body
  const known = new Map(
    Object.entries(paths).map(([path, { post }]) => {
      const schema = post?.requestBody?.content['application/json']?.schema.$ref?.split('/').at(-1)
      return [shapeOf(path), Object.keys(components.schemas[schema]?.properties ?? {})]
    }),
  )
  const fields = listApiPaths(CATALOG)
    .filter(({ spec }) => spec.operations.write !== undefined)
    .flatMap(({ path, spec }) =>
      (known.get(shapeOf(path)) ?? []).map((field) => ({
        name: `${path} ${field}`,
        isDeclared: field in (spec.fields ?? {}),
      })),
    )
  expect(fields.length).toBeGreaterThan(400)
  expect(fields.filter(({ isDeclared }) => !isDeclared).map(({ name }) => name)).toEqual([])
})
