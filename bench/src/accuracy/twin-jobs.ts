/** Runs the jobs of `compare --dialect openbao` on a real cluster, with OpenBao's Go client. */

import type { Snippet } from '@fourtwelve/comparison'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { buildGoProgram, writeNewClient } from './openbao-go.ts'

export interface Counts {
  readonly jobs: number
  readonly failed: number
  readonly oldValue: number
}

export interface JobSettings {
  /** The name of the mitigation whose snippets configure the client. */
  readonly client: string
  /** Each attempt goes to a random one of these addresses, as behind a load balancer. */
  readonly addresses: readonly string[]
  readonly token: string
  readonly jobs: number
  /** The mean number of jobs per second. Jobs arrive at random times. */
  readonly rate: number
  readonly isShared: boolean
  readonly hasRetries: boolean
}

/**
 * Returns the Go program. A read is stale if its version is below the one that the job wrote. Any error fails the job.
 */
const writeProgram = (lines: Readonly<Record<string, readonly Snippet[]>>): string => `package main
import ("encoding/json"; "fmt"; "math/rand"; "net/http"; "os"; "strings"; "sync"; "sync/atomic"; "time")
import "github.com/openbao/openbao/api/v2"

var play struct { Client, Token string; Addresses []string; Jobs int; Rate float64; IsShared, HasRetries bool }

type balancer struct{ http.Transport }

func (b *balancer) RoundTrip(request *http.Request) (*http.Response, error) {
  request = request.Clone(request.Context())
  request.URL.Host = strings.TrimPrefix(play.Addresses[rand.Intn(len(play.Addresses))], "http://")
  return b.Transport.RoundTrip(request)
}

var transport = &balancer{http.Transport{MaxIdleConnsPerHost: 100}}

${writeNewClient(lines)}

func connect() *api.Client {
  cfg := api.DefaultConfig()
  cfg.Address, cfg.HttpClient.Transport = play.Addresses[0], transport
  if !play.HasRetries { cfg.MaxRetries = 0 }
  client := newClient(play.Client, cfg)
  client.SetToken(play.Token)
  return client
}

func runJob(client *api.Client, name string) (isFailed, isOld bool) {
  for _, key := range []string{"build", name} {
    written, err := client.Logical().Write("secret/data/"+key, map[string]any{"data": map[string]any{"job": name}})
    if err != nil { return true, false }
    time.Sleep(10 * time.Millisecond)
    read, err := client.Logical().Read("secret/data/" + key)
    if err != nil || read == nil { return true, false }
    wrote, _ := written.Data["version"].(json.Number).Int64()
    got, _ := read.Data["metadata"].(map[string]any)["version"].(json.Number).Int64()
    isOld = isOld || got < wrote
  }
  return false, isOld
}

func main() {
  if err := json.Unmarshal([]byte(os.Args[1]), &play); err != nil { panic(err) }
  var failed, old atomic.Int64
  var jobs sync.WaitGroup
  shared, due := connect(), time.Now()
  for range play.Jobs {
    due = due.Add(time.Duration(rand.ExpFloat64() / play.Rate * float64(time.Second)))
    time.Sleep(time.Until(due))
    jobs.Add(1)
    go func() {
      defer jobs.Done()
      client := shared
      if !play.IsShared { client = connect() }
      isFailed, isOld := runJob(client, fmt.Sprint("job-", rand.Int63()))
      if isFailed { failed.Add(1) } else if isOld { old.Add(1) }
    }()
  }
  jobs.Wait()
  fmt.Printf(\`{"jobs":%d,"failed":%d,"oldValue":%d}\`, play.Jobs, failed.Load(), old.Load())
}
`

export async function buildJobRunner(
  lines: Readonly<Record<string, readonly Snippet[]>>,
): Promise<(settings: JobSettings) => Promise<Counts>> {
  const program = await buildGoProgram(writeProgram(lines))
  return async (settings) =>
    JSON.parse((await promisify(execFile)(program, [JSON.stringify(settings)], { env: {} })).stdout) as Counts
}
