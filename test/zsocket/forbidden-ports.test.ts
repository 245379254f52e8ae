import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { preload } from '../helpers/preload.ts'

/** Refuses the first hundred dynamic ports, as Windows does with those that Hyper-V has reserved. */
const RESERVED_PORTS = `
  #include <errno.h>
  #include <netinet/in.h>
  #include <sys/syscall.h>
  #include <unistd.h>

  int bind (int handle, const struct sockaddr *name, socklen_t size) {
      int port = name->sa_family == AF_INET? ntohs (((const struct sockaddr_in *) name)->sin_port): 0;
      if (port < 49152 || port >= 49252)
          return syscall (SYS_bind, handle, name, size);
      errno = EACCES;
      return -1;
  }`

describe('zsocket.bind with forbidden ports', () => {
  it('skips them for the port *, and throws EACCES for one that is named', async function () {
    const { stdout, stderr } = await runCode(
      `import { zctx, zmq, zsocket } from '$src/index.ts'
      const context = zctx.new()
      const socket = zsocket.new(context, zmq.PULL)
      console.log(zsocket.bind(socket, 'tcp://127.0.0.1:*') >= 49252)
      try { zsocket.bind(socket, 'tcp://127.0.0.1:49152') } catch (error) { console.log(error.code) }
      zctx.destroy(context)`,
      { env: preload(this, RESERVED_PORTS) },
    )
    assert.equal(stdout, 'true\nEACCES\n', stderr)
  })
})
