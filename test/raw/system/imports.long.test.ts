import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from '../../helpers/folder.ts'
import { isLinux } from '../../helpers/linux.ts'
import { describeIf } from '../../helpers/skip.ts'
import { hasCompiler } from '../../helpers/tools.ts'

const SYSTEM = fileURLToPath(new URL('../../../native/system', import.meta.url))
const LIBRARY = `
  #include <unistd.h>
  int call (void) { return close (-1); }`
const PROGRAM = `
  #include "imports.h"
  #include <stdio.h>
  #include <unistd.h>
  int call (void);
  static int s_close (int descriptor) { return 7; }
  int main (void) {
      imports_replace ("libsample.", (const replacement_t []) { { "close", (uintptr_t) s_close }, { NULL, 0 } });
      printf ("%d %d", call (), close (-1));
  }`

const isSupported = isLinux && ['x64', 'arm64'].includes(process.arch) && hasCompiler()

describeIf('a C compiler on Linux', isSupported)('replacing an import of a library', () => {
  let folder = ''
  const compile = (line: string, ...paths: string[]): unknown =>
    execFileSync('cc', [...paths, ...line.split(' ')], { cwd: folder })

  before(() => {
    folder = temporaryFolder()
    writeFileSync(join(folder, 'library.c'), LIBRARY)
    writeFileSync(join(folder, 'program.c'), PROGRAM)
    compile('-shared -fPIC -o libsample.so library.c')
    compile('program.c -pthread -L. -lsample -Wl,-rpath,$ORIGIN', `-I${SYSTEM}`, `${SYSTEM}/imports-elf.c`)
  })

  for (const flags of ['-Wl,-z,lazy', '-Wl,-z,relro,-z,now', '-fno-plt -Wl,-z,relro,-z,now'])
    it(`affects only that library, if it was built with ${flags}`, () => {
      compile(`-shared -fPIC ${flags} -o libsample.so library.c`)
      assert.equal(String(execFileSync(join(folder, 'a.out'))), '7 -1')
    })
})
