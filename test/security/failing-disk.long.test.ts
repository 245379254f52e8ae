import assert from 'node:assert/strict'
import { realpathSync } from 'node:fs'
import { runCode } from '../helpers/child.ts'
import { freshFolder } from '../helpers/folder.ts'
import { preload } from '../helpers/preload.ts'

/** Prints the names in each flushed directory. While a file such as `.fail-read` exists, that call fails. */
const DISK = `#define _GNU_SOURCE
  #include <dirent.h>
  #include <dlfcn.h>
  #include <errno.h>
  #include <stdio.h>
  #include <string.h>
  #include <sys/stat.h>
  #include <unistd.h>
  #define NEXT(name) ((__typeof__ (&name)) dlsym (RTLD_NEXT, #name))
  #define FAIL(name, code) if (access (".fail-" #name, F_OK) == 0) return errno = code, -1

  int fsync (int fd) {
    struct dirent **names;
    char path [32];
    snprintf (path, sizeof path, "/proc/self/fd/%d", fd);
    int count = scandir (path, &names, NULL, alphasort);
    if (count > 0) dprintf (1, "flushed:");
    for (int at = 2; at < count; at++) dprintf (1, " %s", names [at]->d_name);
    if (count > 0) dprintf (1, "\\n");
    return NEXT (fsync) (fd);
  }
  ssize_t read (int fd, void *data, size_t size) {
    char path [32], target [4096] = "";
    snprintf (path, sizeof path, "/proc/self/fd/%d", fd);
    if (readlink (path, target, sizeof target - 1) > 0 && strstr (target, "/keys/clients/")) FAIL (read, EIO);
    return NEXT (read) (fd, data, size);
  }
  int link (const char *from, const char *to) {
    if (access (from, F_OK) == 0) FAIL (link, EPERM);
    return NEXT (link) (from, to);
  }
  int rename (const char *from, const char *to) { FAIL (rename, EROFS); return NEXT (rename) (from, to); }
  int unlink (const char *path) { if (*path != '.') FAIL (unlink, EROFS); return NEXT (unlink) (path); }
  int mkdir (const char *path, mode_t mode) { FAIL (mkdir, ENOSPC); return NEXT (mkdir) (path, mode); }`

describe('certificates on a disk', () => {
  const folder = freshFolder()
  let env: NodeJS.ProcessEnv

  before(function () {
    env = { ...preload(this, DISK), UV_USE_IO_URING: '0' }
  })

  async function outputOf(code: string): Promise<string[]> {
    const outcome = await runCode(
      `import { rmSync, writeFileSync } from 'node:fs'
      import { Certificate, CertificateStore, zcert } from '$src/index.ts'
      const [ada, store, handle] = [Certificate.generate(), new CertificateStore('keys/clients'), zcert.new()]
      async function failing(call, action) {
        writeFileSync('.fail-' + call, '')
        try { console.log(await action()) } catch (error) { console.log(error.message) }
        rmSync('.fail-' + call)
      }
      ${code}`,
      { env, cwd: folder() },
    )
    assert.deepEqual([outcome.code, outcome.stderr], [0, ''])
    return outcome.stdout
      .replaceAll(`${realpathSync(folder())}/`, '')
      .trim()
      .split('\n')
  }

  for (const save of [
    `await ada.save('ada')`,
    `await ada.save('ada', { overwrite: false })`,
    `zcert.save(handle, 'ada')`,
    `zcert.save(handle, 'ada', { overwrite: false })`,
  ])
    it(`survive a power cut after ${save}`, async () => {
      assert.deepEqual(await outputOf(save), ['flushed: ada ada_secret'])
    })

  it("survive a power cut with a store's new directories, and stay removed", async () => {
    const output = await outputOf(`await store.add(ada, { name: 'ada' }); await store.remove(ada.publicKey)`)
    assert.deepEqual(output, ['flushed: clients', 'flushed: keys', 'flushed: ada', 'flushed:'])
  })

  it('are read again after a failed read', async () => {
    const output = await outputOf(`await store.add(ada)
      await failing('read', () => store.lookup(ada.publicKey))
      console.log((await store.problems()).length, await store.remove(ada.publicKey))`)
    assert.deepEqual(output.slice(-3), ['null', 'flushed:', '0 true'])
  })

  const NO_LINKS = 'cannot be written: its file system has no hard links. Create it elsewhere, and copy it'
  for (const [call, action, message] of [
    ['link', `ada.save('ada', { overwrite: false })`, `EPERM: 'ada_secret' ${NO_LINKS}`],
    ['link', `store.add(Certificate.generate(), { name: 'new' })`, `EPERM: 'keys/clients/new' ${NO_LINKS}`],
    ['rename', `zcert.savePublic(handle, 'ada')`, `EROFS: 'ada' cannot be written: read-only file system`],
    [
      'unlink',
      'store.remove(ada.publicKey)',
      `EROFS: 'keys/clients/ada' cannot be removed: read-only file system`,
    ],
    [
      'mkdir',
      `new CertificateStore('new').add(ada)`,
      `ENOSPC: 'new' cannot be written: no space left on device`,
    ],
  ])
    it(`name the cause if ${call} fails in ${action}`, async () => {
      const output = await outputOf(`await store.add(ada, { name: 'ada' })
        await failing('${call}', () => ${action})`)
      assert.equal(output.at(-1), message)
    })
})
