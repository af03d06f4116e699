"""Locks and elections in coroutines."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from threading import Event, Timer
from unittest import IsolatedAsyncioTestCase
from unittest.mock import patch

from quorate import QuorateError, contenders, loops
from test_support import DEADLINE, LONG_TTL, GatewayTest, wait_until


def dependency(scope):
    with scope:
        yield


async def hold(scope):
    async with scope:
        await asyncio.sleep(0)


class AsyncTests(GatewayTest, IsolatedAsyncioTestCase):
    def setUp(self):
        super().setUp()
        self.enterContext(patch.object(loops, "LONGEST_WAIT", 4 * DEADLINE))  # No wait ends by itself.
        self.lock = self.client.lock(self.name, ttl=LONG_TTL)

    async def until(self, count, member="waiters", area="locks"):
        path = f"{area}/{self.name}"
        await asyncio.to_thread(wait_until, lambda: len(self.client.request("GET", path)[member]) == count)

    async def assert_free(self):
        await hold(self.client.lock(self.name, wait=DEADLINE))

    async def test_waiters_exclude_each_other_and_leave_the_executor_free(self):
        async def enter():
            async with self.lock:
                events.append("in")
                await asyncio.to_thread(events.append, "out")

        events = []
        asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(1))
        async with asyncio.TaskGroup() as group, self.lock:
            for _ in range(8):
                group.create_task(enter())
            await self.until(8)
        self.assertEqual(["in", "out"] * 8, events)

    async def test_deadlock_has_one_victim(self):
        async def nest(first, second):
            async with self.client.lock(self.name + first) as outer:
                await both_hold.wait()
                await hold(outer.lock_all([self.name + second]))

        both_hold = asyncio.Barrier(2)
        results = await asyncio.gather(nest("x", "y"), nest("y", "x"), return_exceptions=True)
        self.assertEqual(["deadlock"], [error.code for error in results if error])

    async def test_cancelled_waiter_leaves_the_queue(self):
        for scope, *where in (self.lock,), (self.client.leader(self.name, ttl=LONG_TTL), "waiting", "elections"):
            async with scope:
                waiter = asyncio.create_task(hold(scope))
                await self.until(1, *where)
                waiter.cancel()
                with self.assertRaises(asyncio.CancelledError):
                    await waiter
                await self.until(0, *where)

    async def test_grant_that_crosses_the_cancellation_is_released(self):
        def late(*args, **kwargs):
            grant = wait(*args, **kwargs)
            granted.set()
            cancelled.wait(DEADLINE)
            return grant if is_read else wait(*args, **kwargs)

        wait = self.client._wait
        for is_read in True, False:
            granted = Event()
            cancelled = Event()
            with self.subTest(is_read), patch.object(self.client, "_wait", late):
                waiter = asyncio.create_task(hold(self.lock))
                await asyncio.to_thread(granted.wait, DEADLINE)
                while waiter.cancel():
                    await asyncio.sleep(0)
                cancelled.set()
            await self.assert_free()

    async def test_cancellation_in_the_block_or_during_the_release_releases(self):
        async def cancel_self(awaits):
            async with self.lock:
                asyncio.current_task().cancel()
                if awaits:
                    await asyncio.sleep(DEADLINE)

        for awaits in True, False:
            with suppress(asyncio.CancelledError):
                await asyncio.create_task(cancel_self(awaits))
                self.fail("The cancellation was lost.")
            await self.assert_free()

    async def test_plain_with_warns_and_does_not_wait_for_its_own_thread(self):
        for create in (
            lambda: self.client.lock(self.name, wait=DEADLINE),
            lambda: self.client.lock_all([self.name], wait=DEADLINE),
            lambda: self.client.lock(f"{self.name}-permits", permits=3, take=2, wait=DEADLINE),
            lambda: self.client.leader(self.name),
        ):
            with self.assertWarnsRegex(RuntimeWarning, "async with"):
                with create():
                    self.assertRaisesRegex(RuntimeError, "async with", create().__enter__)
                async with create():
                    self.assertRaisesRegex(RuntimeError, "async with", create().__enter__)

    async def test_plain_with_waits_for_another_process_unless_a_coroutine_is_ahead(self):
        self.client.request("POST", f"locks/{self.name}/acquire", {"owner": "other", "ttlMs": 1000 * LONG_TTL})
        with self.assertWarns(RuntimeWarning):
            with self.assertRaises(QuorateError) as caught, self.client.lock(self.name, wait=0.2):
                pass
            self.assertNotIsInstance(caught.exception, RuntimeError)
            waiter = asyncio.create_task(hold(self.lock))
            await self.until(1)
            self.assertRaises(RuntimeError, self.client.lock(self.name, wait=DEADLINE).__enter__)
        waiter.cancel()

    async def test_plain_with_does_not_wait_for_a_dependency_that_the_loop_must_resume(self):
        self.enterContext(patch.object(contenders, "LOOP_WORKERS", ()))
        for scope in self.client.lock(self.name, wait=DEADLINE), self.client.leader(self.name):
            request = dependency(scope)
            await asyncio.to_thread(next, request)
            with self.assertWarns(RuntimeWarning):
                self.assertRaisesRegex(RuntimeError, "async with", scope.__enter__)
            await asyncio.to_thread(list, request)

    async def test_plain_with_does_not_suspend_the_holder_of_another_lock_for_ever(self):
        async def hold_other():
            async with self.client.lock(f"{self.name}-other"):
                entered.set()
                await asyncio.sleep(DEADLINE)

        entered = asyncio.Event()
        self.client.request("POST", f"locks/{self.name}/acquire", {"owner": "elsewhere", "ttlMs": 600_000})
        holder = asyncio.create_task(hold_other())
        await entered.wait()
        with self.assertWarns(RuntimeWarning), patch.object(contenders, "WORKER_PATIENCE", 0.2):
            self.assertRaisesRegex(RuntimeError, "async with", self.client.lock(self.name, wait=DEADLINE).__enter__)
        holder.cancel()

    async def test_unfinished_generator_releases_when_it_is_dropped(self):
        def read_first():
            rows = dependency(self.lock)
            next(rows)

        await asyncio.to_thread(read_first)
        await self.assert_free()

    async def test_plain_with_waits_for_a_running_worker_thread_but_not_for_ever(self):
        def work():
            with contextmanager(dependency)(self.lock):
                entered.set()
                done.wait(DEADLINE)

        entered = Event()
        done = Event()
        self.addCleanup(done.set)
        worker = asyncio.create_task(asyncio.to_thread(work))
        await asyncio.to_thread(entered.wait, DEADLINE)
        with self.assertWarns(RuntimeWarning):
            with patch.object(contenders, "WORKER_PATIENCE", 0.2):
                self.assertRaisesRegex(RuntimeError, "async with", self.lock.__enter__)
            Timer(0.2, done.set).start()
            with self.lock:
                await worker
