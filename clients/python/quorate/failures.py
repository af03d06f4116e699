"""Classifies and describes the exception that has ended a handler."""

import inspect
import signal
from asyncio import CancelledError
from itertools import pairwise
from threading import current_thread, main_thread
from traceback import walk_tb

LONGEST_ERROR = 1000
MOST_CAUSES = 10


def ends_process(error: BaseException) -> bool:
    """Only the main thread can exit. Any other thread would end silently, so its worker continues."""
    if isinstance(error, BaseExceptionGroup):
        return any(ends_process(each) for each in error.exceptions)
    # asyncio.run in a handler can raise CancelledError.
    return current_thread() is main_thread() and not isinstance(error, Exception | CancelledError)


def is_shutdown(error: BaseException) -> bool:
    """Whether Ctrl-C or a signal handler has interrupted the handler, which is then not at fault."""
    if isinstance(error, BaseExceptionGroup):
        return any(is_shutdown(each) for each in error.exceptions)
    return ends_process(error) and (isinstance(error, KeyboardInterrupt) or is_from_signal_handler(error))


def is_from_signal_handler(error: BaseException) -> bool:
    installed = [getattr(signal.getsignal(number), "__code__", None) for number in signal.valid_signals()]
    for (interrupted, _), (frame, _) in pairwise(walk_tb(error.__traceback__)):
        # A handler that is wrapped, or has uninstalled itself, still has the interrupted frame as an argument.
        arguments = inspect.getargvalues(frame)
        values = [*arguments.locals.values()]
        rest = arguments.locals.get(arguments.varargs or "")
        if isinstance(rest, tuple):
            values.extend(rest)
        if frame.f_code in installed or any(value is interrupted for value in values):
            return True
    return False


def describe(error: BaseException) -> str:
    """The exception, followed by its causes."""
    chain = [error]
    for current in chain:
        for cause in causes_of(current):
            if len(chain) <= MOST_CAUSES and not any(cause is seen for seen in chain):
                chain.append(cause)
    text = "; caused by ".join(summary_of(each) for each in chain)
    # A message can contain lone surrogates, such as those of an undecodable file name.
    return text[:LONGEST_ERROR].encode(errors="replace").decode()


def causes_of(error: BaseException) -> list[BaseException]:
    members = error.exceptions if isinstance(error, BaseExceptionGroup) else ()
    cause = error.__cause__ if error.__suppress_context__ else error.__context__
    return [each for each in (*members, cause) if each is not None]


def summary_of(error: BaseException) -> str:
    try:
        return f"{type(error).__name__}: {error}"
    except Exception:
        return type(error).__name__
