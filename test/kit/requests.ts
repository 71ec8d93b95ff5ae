/** Sends a request to the API of a real or a served Vault, with POST if there is a body. */

export async function send(url: string, path: string, token: string, body?: object, headers = {}) {
  const response = await fetch(`${url}/v1/${path}`, {
    headers: { 'X-Vault-Token': token, ...headers },
    ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
  })
  const text = await response.text()
  const json = JSON.parse(text || '{}') as {
    data: Record<string, unknown>
    auth: { client_token: string; lease_duration: number }
  }
  return { ...json, text, status: response.status }
}
