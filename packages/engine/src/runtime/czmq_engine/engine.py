"""Runs tasks and sends their answers."""

from __future__ import annotations

import os
import signal
import threading
from threading import get_ident
from time import perf_counter

from .errors import describe
from .interrupts import Interrupts, Numbers, ThreadInterrupts
from .namespace import Namespace, call, make_function
from .output import Output
from .protocol import (
    CALL,
    CANCEL,
    DEFINE,
    DROPPED,
    ERROR,
    INTERRUPT,
    LIST,
    PRIVATE,
    STATUS,
    VALUE,
    VALUES,
    parse,
    write_json,
)
from .tasks import Signal
from .values import SCALARS, decode, encode, is_plain, to_json_value
from .wire import ForkedWriter, new_queue

TYPE_CHECKING = False
if TYPE_CHECKING:
    from queue import SimpleQueue
    from typing import Any, Callable

    from .protocol import Message


class Engine:
    """Runs tasks in the main thread, one after the other."""

    def __init__(self, writer: Any, namespace: Namespace) -> None:
        self.writer = writer
        self.namespace = space = namespace
        self.interrupts: Any = Interrupts()
        self.functions: dict[float, Any] = {}
        self.of_modules: dict[float, Any] = {}
        self.measured = 0.0
        self.cancelled = Numbers()
        self.signals: dict[float, Signal] = {}
        self.current = 0.0
        self.loop: Any = None
        self.outputs: tuple[Output, ...] = ()
        self.calls: dict[str, Callable[..., Any]] = {
            'set': space.set,
            'get': space.get,
            'names': space.names,
            'clear': space.clear,
            'evaluate': space.evaluate,
            'execute': space.execute,
            'volatile': space.volatile,
            'import': space.import_module,
            'install': self.install,
            'look': space.look,
            'apply': space.apply,
            'ping': space.ping,
            'benchmark': space.benchmark,
        }

    def running(self) -> float:
        """Returns the number of the task that runs, or 0."""
        return self.current

    def serve(self, receive: Callable[[], Message]) -> None:
        while True:
            self.handle(*receive())

    def handle(self, kind: float, number: float, body: str, frames: list) -> None:
        if kind == DEFINE:
            definition = parse(body)[0]
            if definition is None:
                self.functions.pop(number, None)
                self.of_modules.pop(number, None)
                return
            self.functions[number] = definition
            if definition['kind'] == 'module':
                self.of_modules[number] = definition
        elif self.cancelled and number in self.cancelled:
            del self.cancelled[number]
            self.writer.send(DROPPED, number, 'null')
        else:
            self.work(kind, number, body, frames)

    def work(self, kind: float, number: float, body: str, frames: list) -> None:
        """Runs a task and sends its answer."""
        interrupts, answer, text, failure = self.interrupts, VALUES if kind == LIST else VALUE, '', None
        found: list = []
        begin = perf_counter()
        try:
            try:
                self.current = interrupts.task = number
                if interrupts.wanted:
                    interrupts.check()
                text = self.perform(kind, body, frames, found)
                interrupts.task = 0.0
            except BaseException as error:
                interrupts.task = 0.0
                failure = error
        except KeyboardInterrupt as error:  # it came when the task had just failed
            failure = error
        if failure is not None:
            answer, text, found = ERROR, self.failed(failure, interrupts.has_hit(number)), []
            failure = None
        time = (perf_counter() - begin) * 1000
        self.end(number)
        self.writer.send(answer, number, text, found, time)
        if begin - self.measured > 1:
            self.tell_memory(begin)

    def tell_memory(self, now: float) -> None:
        """Tells the program how much memory this process has. It is called once a second at most."""
        self.measured = now
        self.writer.send(STATUS, 0, str(memory()))

    def install(self, files: list[list[str]]) -> None:
        self.namespace.install(files)
        self.functions.update(self.of_modules)  # these may be other functions now

    def failed(self, error: BaseException, interrupted: bool) -> str:
        about = describe(error)
        if interrupted:
            about['interrupted'] = True
        return write_json(about)

    def end(self, number: float) -> None:
        """Sends what a task has printed, and forgets it."""
        for output in self.outputs:
            if output.unsent:
                output.flush()
        self.current = 0.0
        if self.signals:
            self.signals.pop(number, None)
        if self.cancelled:
            self.cancelled.pop(number, None)

    def perform(self, kind: float, body: str, frames: list, found: list) -> str:
        """Does what a message asks for, and returns the result as JSON, with the bytes of its arrays in `found`."""
        request, _ = parse(body)
        special = '"$"' in body
        if special:
            request = decode(request, frames)
        if kind == CALL:
            name, *arguments = request
            if name not in self.calls:
                raise ValueError(f'{name!r} is not a call of this engine')
            return encode(self.settled(self.calls[name](*arguments)), found)
        name, arguments = request
        function = self.functions[name]
        if (
            type(function) is dict
        ):  # made when it is first used, so what is wrong with it is the error of a task
            function = self.functions[name] = make_function(function, self.namespace)
        if kind == LIST:
            # An item may be kwargs
            each = (lambda item: call(function, [item])) if special else function
            return self.each(each, arguments[0], found)
        value = call(function, arguments) if special else function(*arguments)
        return encode(value if type(value) in SCALARS else self.settled(value), found)

    def each(self, function: Callable[..., Any], items: list, found: list) -> str:
        """Calls a function with each item, and returns the values and the errors by index."""
        values: list = []
        errors: dict[str, Any] = {}
        for item in items:
            try:
                value = function(item)
                values.append(value if type(value) in SCALARS else self.settled(value))
            except (Exception, SystemExit) as error:
                errors[str(len(values))] = describe(error)
                values.append(None)
        if is_plain(values):
            return write_json([values, errors])
        return write_json([self.each_to_json(values, errors, found), errors])

    def each_to_json(self, values: list, errors: dict[str, Any], found: list) -> list:
        for index, value in enumerate(values):
            try:
                values[index] = to_json_value(value, found, 1)
            except Exception as error:
                errors[str(index)] = describe(error)
                values[index] = None
        return values

    def settled(self, value: Any) -> Any:
        """Returns the value, or what it gives when it is awaited."""
        return self.settle(value) if hasattr(type(value), '__await__') else value

    def settle(self, awaitable: Any) -> Any:
        """Awaits something in the event loop, which stays for the next tasks."""
        import asyncio

        if self.loop is None:
            self.loop = asyncio.new_event_loop()
            asyncio.set_event_loop(self.loop)
        future = self.loop.create_task(outcome(awaitable))
        try:
            value, error = self.loop.run_until_complete(future)
        except KeyboardInterrupt as interrupt:
            future.cancel()  # so `finally` and `async with` do their work
            self.loop.run_until_complete(asyncio.wait([future]))
            if future.cancelled() or not future.result()[1]:
                raise
            raise interrupt.with_traceback(future.result()[1].__traceback__) from None
        if error is not None:
            raise error
        return value

    def signal_of(self, number: float) -> Signal:
        found = self.signals.setdefault(number, Signal())
        if number in self.cancelled:
            found.event.set()
        return found

    def control(self, kind: float, number: float) -> None:
        """Does what the program wants at once. It is called by another thread than that of the tasks."""
        if kind == INTERRUPT:
            self.interrupts.interrupt(number)
        elif kind == CANCEL:
            self.cancelled.add(number)
            if number in self.signals:
                self.signals[number].event.set()

    def forked(self) -> None:
        """In a child that a task has forked: nothing of the program belongs to it."""
        self.writer = ForkedWriter()
        for descriptor in PRIVATE:
            os.close(descriptor)
        if get_ident() == threading.main_thread().ident:
            signal.signal(signal.SIGINT, signal.default_int_handler)
        for output in self.outputs:
            output.unsent.clear()


class ThreadedEngine(Engine):
    """Runs several tasks at the same time, in threads. That is for tasks that wait."""

    def __init__(self, writer: Any, namespace: Namespace, threads: int) -> None:
        from contextvars import ContextVar

        super().__init__(writer, namespace)
        self.interrupts = ThreadInterrupts()
        self.number: Any = ContextVar('task', default=0.0)  # coroutines and asyncio.to_thread take it along
        self.threads = threads
        self.looping = threading.Event()

    def running(self) -> float:
        return self.number.get()

    def serve(self, receive: Callable[[], Message]) -> None:
        messages: SimpleQueue[Message] = new_queue()
        threading.Thread(target=self.run_loop, daemon=True).start()
        for _ in range(self.threads):
            threading.Thread(target=super().serve, args=(messages.get,), daemon=True).start()
        while True:
            message = receive()
            if message[0] == DEFINE:  # before any thread needs it
                self.handle(*message)
            else:
                messages.put(message)

    def work(self, kind: float, number: float, body: str, frames: list) -> None:
        self.number.set(number)
        super().work(kind, number, body, frames)

    def run_loop(self) -> None:
        """Runs the event loop that all tasks share. If a task began it, an interrupt of that task could leave it half begun."""
        import asyncio

        self.loop = asyncio.new_event_loop()
        asyncio.set_event_loop(self.loop)
        self.looping.set()
        self.loop.run_forever()

    def settle(self, awaitable: Any) -> Any:
        """Awaits something in the event loop."""
        self.looping.wait()
        import asyncio
        from concurrent.futures import CancelledError

        number = self.running()
        future = self.interrupts.awaited[number] = asyncio.run_coroutine_threadsafe(
            outcome(awaitable), self.loop
        )
        try:
            value, error = future.result()
        except CancelledError:
            raise KeyboardInterrupt('The task was interrupted') from None
        finally:
            self.interrupts.awaited.pop(number, None)
        if error is not None:
            raise error
        return value


async def outcome(awaitable: Any) -> tuple[Any, BaseException | None]:
    """Returns the value and the error of an awaitable, so the error does not pass through asyncio."""
    try:
        return await awaitable, None
    except BaseException as error:
        return None, error


def memory() -> int:
    """Returns the bytes of memory that this process has."""
    try:
        with open('/proc/self/statm', 'rb') as file:
            return int(file.read().split()[1]) * os.sysconf('SC_PAGE_SIZE')
    except OSError:  # macOS tells the most that it had
        import resource

        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
