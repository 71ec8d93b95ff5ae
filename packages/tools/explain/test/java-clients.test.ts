/** Tests the errors of Jenkins's Vault plugin and of Java's HTTP client. */

import { expect, it } from 'vitest'
import { explain } from '../dist/index.js'

const TIMEOUT = 'java.net.http.HttpConnectTimeoutException: HTTP connect timed out'

it.each([
  'Access denied to Vault Secrets at secret/ci',
  "[Pipeline] withVault\nAccess denied to Vault Secrets at 'aws/creds/deploy'\n[Pipeline] {",
  "com.datapipe.jenkins.vault.exception.VaultPluginException: Access denied to Vault path 'secret/ci'",
])("explains Jenkins's message as a 403: %j", (text) => {
  expect(explain(text)).toMatchObject({
    errors: [{ name: 'permission-denied', status: 403, from_vault: true, lag: 'possibly', count: 1 }],
    unrecognized: [],
  })
})

it.each([
  `Failed to send POST to https://bao.test:8200/v1/auth/kubernetes/login: ${TIMEOUT}`,
  `Failed to send POST to\nhttps://bao.test:8200/v1/auth/kubernetes/login:\n${TIMEOUT}`,
  'io.github.jopenlibs.vault.rest.RestException: java.net.http.HttpConnectTimeoutException',
])('knows that a request was not sent after a connect timeout: %j', (text) => {
  expect(explain(text)).toMatchObject({
    errors: [{ name: 'connect-timeout', from_vault: true, lag: 'no', retry: 'safe', count: 1 }],
    unrecognized: [],
  })
})

it('gives no advice on a connect timeout if the text names no service', () => {
  expect(explain(TIMEOUT).errors).toMatchObject([{ name: 'connect-timeout', from_vault: false, retry: 'unknown' }])
})

it.each([
  "Access denied to Key Vault Secrets at 'https://a.vault.azure.net'",
  "Access denied for user 'vault'@'10.0.0.1'",
  'Access denied to Vault Secrets attribute editor',
  `GET https://api.example.com/orders/7 failed: ${TIMEOUT}`,
  `vault-sync: elasticsearch:9200: ${TIMEOUT}`,
  // This timeout comes after the request was sent, so a retry can repeat a write.
  'vault: java.net.http.HttpTimeoutException: request timed out',
])('does not misread similar words: %j', (text) => {
  expect(explain(text).errors).toEqual([])
})
