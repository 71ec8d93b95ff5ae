import { describe, expect, test } from 'vitest'
import { makeToken, part, textAt } from '../../../../node/test/reply-parts.ts'
import { CONNECTION, newUser, nodeWithDatabase } from './database-mount.ts'

describe('database/creds/:role', () => {
  test('returns a new user with a lease, each time another one', () => {
    const node = nodeWithDatabase()
    const reply = newUser(node)
    expect(reply).toMatchObject({
      status: 200,
      body: { renewable: true, lease_duration: 3600, mount_type: 'database' },
    })
    expect(textAt(reply, 'lease_id')).toMatch(/^database\/creds\/app\/[0-9A-Za-z]{24}$/)
    expect(textAt(reply, 'data.username')).toMatch(/^v-root-app-[0-9A-Za-z]{20}-\d{10}$/)
    expect(textAt(reply, 'data.password')).toMatch(/^[0-9A-Za-z-]{20}$/)
    expect(part(newUser(node), 'data.username')).not.toBe(part(reply, 'data.username'))
  })

  test('shortens the names of token and role in the user name', () => {
    const node = nodeWithDatabase()
    node.ask('POST', 'database/roles/application', { db_name: 'db' })
    node.ask('POST', 'sys/policies/acl/db', { policy: 'path "database/*" { capabilities = ["read"] }' })
    const token = makeToken(node, { policies: ['db'], display_name: 'reporting' })
    const reply = node.ask('GET', 'database/creds/application', undefined, token)
    expect(textAt(reply, 'data.username')).toMatch(/^v-token-re-applicat-/)
  })

  test.each([
    ['an unknown role', 'none', {}, 400, 'unknown role: none'],
    ['a role that the connection does not allow', 'x', { db_name: 'db' }, 500, '"x" is not an allowed role'],
    ['a missing connection', 'app2', { db_name: 'y' }, 500, 'failed to find entry for connection with name: "y"'],
  ])('is an error for %s', (_, name, role, status, error) => {
    const node = nodeWithDatabase()
    if ('db_name' in role) node.ask('POST', `database/roles/${name}`, role)
    const reply = node.ask('GET', `database/creds/${name}`)
    expect([reply.status, textAt(reply, 'errors.0')]).toEqual([
      status,
      status === 400 ? error : `1 error occurred:\n\t* ${error}\n\n`,
    ])
  })
})

describe('database/config/:name', () => {
  test('keeps the details, and shows no password', () => {
    const node = nodeWithDatabase()
    const { username, connection_url } = CONNECTION
    expect(part(node.ask('GET', 'database/config/db'), 'data')).toMatchObject({
      plugin_name: 'postgresql-database-plugin',
      allowed_roles: ['app*'],
      connection_details: { username, connection_url },
    })
    const warned = node.ask('POST', 'database/config/db', { connection_url: 'postgresql://vault:pw@db/app' })
    expect(textAt(warned, 'warnings.0')).toContain('Password found in connection_url')
    const details = part(node.ask('GET', 'database/config/db'), 'data.connection_details')
    expect(details).toEqual({ username, connection_url: 'postgresql://vault:xxxxx@db/app' })
  })

  test('can be reset if it exists', () => {
    const node = nodeWithDatabase()
    expect(node.ask('POST', 'database/reset/db').status).toBe(204)
    expect(node.ask('POST', 'database/reset/none').status).toBe(500)
  })

  test('gets a new password at a rotation', () => {
    const node = nodeWithDatabase()
    // No response shows the password, so it is read from storage.
    const readPassword = () => /"password":"([^"]*)"/.exec(JSON.stringify([...node.state.store.entries()]))?.[1]
    expect(readPassword()).toBe(CONNECTION['password'])
    expect(node.ask('POST', 'database/rotate-root/db').status).toBe(204)
    expect(readPassword()).toMatch(/^[0-9A-Za-z-]{20}$/)
  })
})

test('a role shows what it was given, and an update keeps the rest', () => {
  const node = nodeWithDatabase()
  node.ask('POST', 'database/roles/app', { creation_statements: ['CREATE ROLE'], max_ttl: '2h' })
  expect(part(node.ask('GET', 'database/roles/app'), 'data')).toEqual({
    creation_statements: ['CREATE ROLE'],
    credential_type: 'password',
    db_name: 'db',
    default_ttl: 3600,
    max_ttl: 7200,
    renew_statements: [],
    revocation_statements: [],
    rollback_statements: [],
  })
  expect(node.ask('POST', 'database/roles/x', {})).toMatchObject({ body: { errors: ['database name is required'] } })
})
