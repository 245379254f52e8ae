# The jobs of client.mjs, with netmiko: netmiko_client.py JOB PORT COUNT
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from netmiko import ConnectHandler, __version__

job, port, count = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
ROUTER = {"device_type": "cisco_ios_telnet", "host": "127.0.0.1", "port": port, "username": "ada",
          "password": "lovelace", "secret": "enable", "timeout": 120, "fast_cli": True}
if int(__version__.split(".")[0]) >= 4:
    # The same timeouts as in client.mjs
    ROUTER.update(conn_timeout=120, read_timeout_override=120)
# With expect_string, netmiko does not ask for the prompt before each command
PROMPT = "sw1#"


def router(_=None):
    connection = ConnectHandler(**ROUTER)
    connection.enable()
    return connection


def one_router(_):
    connection = router()
    assert "Line 39" in connection.send_command("show version", expect_string=PROMPT)
    connection.disconnect()


def many(work, threads):
    with ThreadPoolExecutor(threads) as pool:
        list(pool.map(work, range(count)))


def save(number):
    connection = router()
    text = connection.send_command("show running-config", expect_string=PROMPT)
    connection.disconnect()
    assert text.rstrip().endswith("end")
    text = re.sub(r"(?m)^(Building configuration|Current configuration|! Last configuration change).*\n", "", text)
    path = os.path.join(sys.argv[4], f"sw{number}")
    if os.path.exists(path):
        with open(path) as file:
            assert file.read() == text
        return
    with open(os.open(path + ".tmp", os.O_WRONLY | os.O_CREAT, 0o600), "w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    os.replace(path + ".tmp", path)


def backup():
    """Runs the backup twice, each time in a new process, like the command of @czmq/device."""
    with tempfile.TemporaryDirectory() as folder:
        for _ in range(2):
            subprocess.run([sys.executable, __file__, "save", str(port), str(count), folder], check=True, stdout=subprocess.DEVNULL)


def commands():
    connection = router()

    def run():
        for line in sys.stdin:
            for _ in range(int(line)):
                assert "Line 39" in connection.send_command("show version", expect_string=PROMPT)
            print(int(line), flush=True)
    return run


work = {"many": lambda: lambda: many(one_router, 100), "commands": commands,
        "save": lambda: lambda: many(save, 100), "backup": lambda: backup}[job]()
start, used = time.perf_counter(), sum(os.times()[:4])
work()
times = [time.perf_counter() - start, sum(os.times()[:4]) - used]
print(json.dumps({"time": times[0] * 1000, "cpu": times[1] * 1000}))
