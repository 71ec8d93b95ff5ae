/** TERRAFORM_PLUGINS names a folder with the Vault provider, which conda-forge has. */

import { LINES } from '@fourtwelve/comparison'
import { describe, expect, test } from 'vitest'
import { lacks, shouldSkip } from '../skip.ts'
import { holdStandby, listStatuses, releaseAfter412s, SHORT_WAIT, startLinesCluster } from './cluster.ts'
import { runShell, saveFile } from './tools.ts'

const PLUGINS = process.env['TERRAFORM_PLUGINS']
const POLICY = 'sys/policies/acl/new'
const MAIN = `
provider "vault" { skip_child_token = true }
resource "vault_policy" "new" {
  name   = "new"
  policy = "# Nothing is allowed."
}`

const isSkipped =
  shouldSkip(PLUGINS === undefined ? 'TERRAFORM_PLUGINS is not set' : null) || lacks('which', 'terraform')

describe.skipIf(isSkipped)('Terraform', () => {
  test.each([
    ['fails by default', '', 1],
    ['fails with 2 retries', LINES.envRetry2.text, 1],
    ['succeeds with 5 retries', LINES.envRetry5.text, 0],
  ])('%s if three reads of its own write get a 412', async (_, lines, code) => {
    await using cluster = await startLinesCluster({ replication: SHORT_WAIT })
    await holdStandby(cluster)
    const applied = runShell(
      `${lines}\ncp "$MAIN" . && terraform init -plugin-dir="$PLUGINS" && terraform apply -auto-approve`,
      {
        PLUGINS,
        MAIN: saveFile('main.tf', MAIN),
        CHECKPOINT_DISABLE: '1',
        VAULT_ADDR: cluster.address('n1'),
        VAULT_TOKEN: cluster.token,
      },
    )
    await releaseAfter412s(cluster, POLICY, 3)
    expect(await applied).toMatchObject({ code })
    expect((await listStatuses(cluster, POLICY)).join()).toMatch(code === 0 ? /^200(,412){3,},200$/ : /^200(,412){3}$/)
  })
})
