"""A function whose body does not run when it is called must not count as finished."""

import sys
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from threading import Event, Timer
from unittest.mock import patch

from quorate import QuorateError
from test_support import LONG_TTL, GatewayTest, wait_until


def generator(*_):
    yield


async def coroutine(*_):
    pass


async def async_generator(*_):
    yield


DEFERRED = [generator, coroutine, async_generator]


class HandlerTests(GatewayTest):
    def test_deferred_handler_is_rejected_before_a_message_is_taken(self):
        stopped = Event()
        stopped.set()
        for function in DEFERRED:
            instance = type("Handler", (), {"__call__": function, "method": function})()
            for handler in function, partial(function, 1), instance, instance.method, partial(instance):
                with self.subTest(handler), self.assertRaisesRegex(TypeError, "must not be async"):
                    self.client.consume(self.name, handler, stop=stopped)

    def test_hidden_deferred_handler_stops_the_consumer_and_uses_up_no_delivery(self):
        for function in DEFERRED:
            with self.subTest(function):
                self.name += "x"
                self.fill_queue()
                with self.assertRaisesRegex(TypeError, "must not be async"):
                    self.client.consume(self.name, lambda *_, hidden=function: hidden(), stop=StopAfterOneMessage(self), visibility=LONG_TTL)
                wait_until(lambda: self.queue()["inFlight"] == 0)
                self.assertEqual(1, self.queue()["ready"])

    def test_exit_in_a_thread_and_unawaited_work_use_a_delivery_and_the_consumer_continues(self):
        stop = Event()
        unawaited = coroutine()
        self.addCleanup(unawaited.close)
        endings = iter([sys.exit, lambda: {"items": [unawaited]}, stop.set])
        for _ in range(3):
            self.fill_queue()
        with self.assertLogs("quorate") as logs, ThreadPoolExecutor() as pool:
            pool.submit(self.client.consume, self.name, lambda *_: next(endings)(), stop=stop).result()
        self.assertIn("result.items[0]", "".join(logs.output))
        wait_until(lambda: self.queue()["dead"] == 2)

    def test_failed_future_and_lazy_work_use_a_delivery(self):
        stop = Event()
        pool = self.enterContext(ThreadPoolExecutor())
        failed = pool.submit(int, "x")
        results = [failed, {failed: 1}, [pool.submit(lambda: [failed])], map(print, [1]), [generator()]]
        results.append(pool.map(int, ["1", "x"]))
        for _ in range(7):
            self.fill_queue()
        with self.assertLogs("quorate"):
            self.client.consume(self.name, lambda *_: results.pop() if results else pool.submit(stop.set), stop=stop)
        self.assertEqual(1, self.queue()["counters"]["acked"])

    def test_step_fails_only_after_its_returned_futures_have_ended(self):
        def handle(*_):
            stop.set()
            Timer(0.5, future.set_result, [None]).start()
            return [future]

        stop = Event()
        future = Future()
        self.client.request("PUT", f"workflows/{self.name}", {"steps": [{"name": "step"}]})
        self.client.start_run(self.name)
        with self.assertLogs("quorate"):
            self.client.work(self.name, handle, stop=stop)
        self.assertTrue(future.done())

    def test_decorator_waits_for_returned_futures(self):
        @self.client.lock(self.name)
        def work():
            future = Future()
            Timer(0.2, lambda: future.set_result(self.client.request("GET", f"locks/{self.name}"))).start()
            return [future]

        self.assertEqual(1, len(work()[0].result()["holders"]))
        with patch("quorate.deferred.LONGEST_HOLD", 0), self.assertLogs("quorate"):
            self.client.lock(self.name)(Future)()

    def test_handler_may_return_an_iterator(self):
        stop = Event()
        self.fill_queue()
        self.client.consume(self.name, lambda *_: stop.set() or iter([]), stop=stop, visibility=LONG_TTL)
        self.assertEqual(1, self.queue()["counters"]["acked"])

    def test_lock_and_leader_do_not_decorate_a_deferred_function(self):
        for scope in self.client.lock, self.client.leader:
            for function in DEFERRED:
                with self.subTest(scope=scope, function=function), self.assertRaisesRegex(TypeError, "must not be async"):
                    scope(self.name)(function)

    def test_decorated_function_holds_the_lock_in_each_call(self):
        @self.client.lock(self.name, ttl=LONG_TTL)
        def work(result):
            with self.assertRaises(QuorateError), self.client.lock(self.name, wait=0):
                pass
            return result

        self.assertEqual([1, 2], [work(1), work(result=2)])


class StopAfterOneMessage(Event):
    """Ends a consumer that wrongly continues after it has acked or dead-lettered the message."""

    def __init__(self, test):
        super().__init__()
        self.test = test

    def is_set(self):
        queue = self.test.queue()
        return queue["counters"]["acked"] + queue["dead"] > 0
