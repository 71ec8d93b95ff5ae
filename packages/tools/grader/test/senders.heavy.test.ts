import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../../../test/kit/waiting.ts'
import { lacks } from '../../../../test/kit/skip.ts'
import { startClient } from '../dist/client-process.js'

test.skipIf(lacks('cat', '/proc/self/schedstat'))('a sender is no longer polled when its run has ended', async () => {
  const program = `net.createServer().listen(0, '127.0.0.1', () => { console.log('ready'); for (;;); })`
  const client = startClient([process.execPath, '-e', program], process.env)
  onTestFinished(async () => {
    await client.stop()
  })
  await until(() => client.readPrinted()[0].includes('ready'))
  client.watchDelays()
  const sender = client.readSender(() => 0)
  client.followSender(sender, true)
  await until(() => sender.exitMs > 0)
  await client.stop()
  await sleep(50)
  // If polling had gone on after `stop`, it would have set `scriptMs`.
  expect(sender.scriptMs).toBeUndefined()
})

test.skipIf(lacks('cat', '/proc/self/schedstat'))('the sender is not a shell that started in its tick', async () => {
  // A shell holds a copy of its output, which is a socket, while it redirects the output of a command.
  const script = `exec 3>&1; sh -c 'echo $$; exec sleep 600'; :`
  // Most of these shells start in the same tick as their command.
  for (let run = 0; run < 5; run++) {
    const client = startClient(['sh', '-c', script], process.env)
    onTestFinished(async () => {
      await client.stop()
    })
    await until(() => client.readPrinted()[0].includes('\n'))
    client.watchDelays()
    expect(client.readSender(() => 0).pid).toBe(Number(client.readPrinted()[0]))
  }
})
