"""Starts tslab as a kernel of Jupyter, runs two cells, and shuts it down: notebook.py NODE"""

import json
import os
import sys
from pathlib import Path

from jupyter_client.kernelspec import KernelSpecManager
from jupyter_client.manager import KernelManager

TIMEOUT = 120
CELLS = [
    'const answer: number = 6 * 7',
    'console.log(`${answer} with the ${require("zeromq").library.origin}`)',
]

os.chdir(Path(__file__).parent)
os.environ.pop('CZMQ_LIBRARY', None)
kernel = Path('kernels/tslab')
kernel.mkdir(parents=True)
command = [sys.argv[1], 'node_modules/tslab/bin/tslab', 'kernel', '--config-path', '{connection_file}']
specification = {'argv': command, 'display_name': 'tslab', 'language': 'typescript'}
(kernel / 'kernel.json').write_text(json.dumps(specification))

manager = KernelManager(kernel_name='tslab', kernel_spec_manager=KernelSpecManager(kernel_dirs=['kernels']))
manager.start_kernel()
client = manager.client()
try:
    client.start_channels()
    client.wait_for_ready(timeout=TIMEOUT)
    for cell in CELLS:
        client.execute_interactive(cell, timeout=TIMEOUT)
    # The client's own heartbeat allows one second, which a kernel that compiles TypeScript can exceed
    with manager.connect_hb() as heartbeat:
        heartbeat.send(b'ping')
        print('heartbeat', bool(heartbeat.poll(TIMEOUT * 1000)) and heartbeat.recv() == b'ping')
finally:
    client.stop_channels()
    manager.shutdown_kernel()
