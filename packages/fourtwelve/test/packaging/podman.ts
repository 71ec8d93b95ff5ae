/**
 * Runs podman with a store of its own, and builds the image of the `Dockerfile`. No registry of images is needed: the
 * base is assembled from the Node.js, npm and shell of this machine, and the image of BusyBox from its `busybox`.
 */

import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DOWNLOAD_ENVIRONMENT } from '../../../../test/kit/installing.ts'
import { folder, must, ROOT } from './packed-package.ts'

export const IMAGE = 'localhost/fourtwelve'
const BASE = 'localhost/fourtwelve-base'
const BUSYBOX = 'localhost/fourtwelve-busybox'

/** These settings also work inside a sandbox, which may have neither systemd nor overlay mounts nor high limits. */
const CONTAINERS_CONF = `
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
default_sysctls = []
netns = "slirp4netns"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
tmp_dir = "${folder}/podman/tmp"
`
const STORE = `--storage-driver vfs --root ${folder}/podman/root --runroot ${folder}/podman/run`

/** The start of a command line. */
export const PODMAN = `env CONTAINERS_CONF=${folder}/containers.conf podman ${STORE}`

/** What the `Dockerfile`, its scripts and the examples call. */
const PROGRAMS = ['sh', 'env', 'ln', 'mktemp', 'rm', 'sleep']
/** The native parts of the build tools load these, too. */
const MORE_LIBRARIES = ['librt.so.1', 'libutil.so.1']

const findProgram = (name: string): string =>
  realpathSync(execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim())

const listLibraries = (program: string): readonly string[] =>
  execFileSync('ldd', [program], { encoding: 'utf8' }).match(/\/\S+/g) ?? []

async function assembleBase(): Promise<void> {
  const root = join(folder, 'base')
  const copy = (from: string, to: string = from): void =>
    cpSync(from, join(root, to), { recursive: true, dereference: true })
  const programs = new Map([['node', process.execPath], ...PROGRAMS.map((name) => [name, findProgram(name)] as const)])
  for (const [name, program] of programs) copy(program, `usr/bin/${name}`)
  const libraries = new Set([...programs.values()].flatMap(listLibraries))
  const beside = dirname([...libraries].find((library) => library.includes('/libc.so')) ?? '')
  for (const library of [...libraries, ...MORE_LIBRARIES.map((name) => join(beside, name)).filter(existsSync)])
    copy(library)
  copy(join(findProgram('npm'), '../..'), 'usr/lib/npm')
  // With it, npm learns that the C library is glibc, and chooses the native packages for that.
  copy(findProgram('ldd'), 'usr/bin/ldd')
  symlinkSync('../lib/npm/bin/npm-cli.js', join(root, 'usr/bin/npm'))
  symlinkSync('usr/bin', join(root, 'bin'))
  for (const directory of ['etc', 'root', 'tmp', 'usr/local/bin']) mkdirSync(join(root, directory), { recursive: true })
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\n')
  // A mirror of the registry may have a private CA.
  const certificates = DOWNLOAD_ENVIRONMENT['NODE_EXTRA_CA_CERTS']
  if (certificates !== undefined) copy(certificates, 'etc/extra-ca.pem')
  const variables = ['PATH=/usr/local/bin:/usr/bin', ...(certificates ? ['NODE_EXTRA_CA_CERTS=/etc/extra-ca.pem'] : [])]
  const changes = variables.map((variable) => `--change 'ENV ${variable}'`).join(' ')
  await must(`chmod 1777 base/tmp && tar -C base -c . | ${PODMAN} import --quiet ${changes} - ${BASE} && rm -r base`)
}

/** Makes an image of one program, which must be statically linked, as that of Debian's package busybox-static is. */
async function importProgram(name: string, image: string): Promise<void> {
  cpSync(findProgram(name), join(folder, name, 'bin', name))
  await must(`tar -C ${name} -c . | ${PODMAN} import --quiet - ${image} && rm -r ${name}`)
}

/** Only Docker's format has a health check. Without overlay mounts, each layer would be a copy of all files. */
const BUILD = `${PODMAN} build --format docker --layers=false --pull=never`

export async function buildImage(): Promise<void> {
  writeFileSync(join(folder, 'containers.conf'), CONTAINERS_CONF)
  await assembleBase()
  await importProgram('busybox', BUSYBOX)
  writeFileSync(join(folder, 'npmrc'), `registry=${await must('npm config get registry')}\n`)
  const options = '--network host --secret id=npmrc,src=npmrc'
  const limits = '--ulimit nofile=4096:4096 --ulimit nproc=4096:4096'
  const images = `--build-arg BASE=${BASE} --build-arg BUSYBOX=${BUSYBOX}`
  await must(`${BUILD} ${options} ${limits} ${images} --tag ${IMAGE} ${ROOT}`)
}

/** Builds a Dockerfile that copies from Vault's image, which the `vault` of this machine replaces. Returns its tag. */
export async function buildWithVault(dockerfile: string): Promise<string> {
  await importProgram('vault', `localhost/${/--from=(\S+)/.exec(dockerfile)?.[1]}`)
  mkdirSync(join(folder, 'derived'))
  writeFileSync(join(folder, 'derived/Dockerfile'), dockerfile)
  await must(`${BUILD} --tag ${IMAGE}-cli derived`)
  return `${IMAGE}-cli`
}
