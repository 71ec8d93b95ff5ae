/** Runs a job with four jittered retries for each request. Returns its requests, and whether the run has passed. */
export async function listRequests(simulate, conditions) {
  let requests = () => []
  const job = async (cluster) => {
    requests = cluster.requests
    const send = async (path, options) => {
      for (let retry = 0; retry <= 4; retry++) {
        const response = await fetch(`${cluster.url}/v1/${path}`, options).catch(() => null)
        const text = await response?.text()
        if (response?.ok) return JSON.parse(text)
        await new Promise((done) => setTimeout(done, (200 + Math.random() * 100) * 2 ** retry))
      }
      throw new Error('The job gave up')
    }
    const { auth } = await send('auth/userpass/login/ci', { method: 'POST', body: '{"password":"pw"}' })
    await send('auth/token/lookup-self', { headers: { 'X-Vault-Token': auth.client_token } })
  }
  const passes = await simulate({ ...conditions, given: { users: { ci: { password: 'pw' } } } }, job).then(
    () => true,
    () => false,
  )
  return { passes, requests: requests().map(({ node, status }) => [node, String(status)].join(' ')) }
}
