"""The same work with Python's own tools. Reads item counts from stdin, and prints items per second."""

import concurrent.futures
import sys
import time


def twice(value):
    return value * 2


def executor(count, pool):
    for _ in pool.map(twice, range(count)):
        pass


def joblib(count, pool):
    pool(delayed(twice)(value) for value in range(count))


if __name__ == '__main__':
    if sys.argv[1] == 'executor':
        run, pool = executor, concurrent.futures.ProcessPoolExecutor(2)
    else:
        from joblib import Parallel, delayed

        run, pool = joblib, Parallel(n_jobs=2).__enter__()
    run(1000, pool)
    print('ready', flush=True)
    for line in sys.stdin:
        start = time.perf_counter()
        run(int(line), pool)
        print(int(line) / (time.perf_counter() - start), flush=True)
