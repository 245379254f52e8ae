"""Starts a Python engine. With `python3 -I` or `-P`, the folder of this file is not in `sys.path`."""

import os
import sys

if __name__ == '__main__':
    sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
    from czmq_engine.main import main

    del sys.path[0]
    main(sys.argv[1:])
