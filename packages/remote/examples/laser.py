import sys
from collections.abc import Iterator

import Pyro5.api


@Pyro5.api.expose
class Laser:
    def move(self, to: float, fast: bool = False) -> str:
        return f'moved to {to}, fast: {fast}'

    def scan(self, steps: int) -> Iterator[float]:
        return (step / 2 for step in range(steps))


daemon = Pyro5.api.Daemon('127.0.0.1', int(sys.argv[1]))
print(daemon.register(Laser, 'laser'), flush=True)
daemon.requestLoop()
