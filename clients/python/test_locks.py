"""Owners, nested locks and sets of locks."""

from concurrent.futures import ThreadPoolExecutor
from threading import Barrier
from unittest.mock import patch

from quorate import LeaseLostError, QuorateError, lease
from test_support import DEADLINE, LONG_TTL, GatewayTest, wait_until


class LockTests(GatewayTest):
    def assert_held(self, name):
        with self.assertRaises(QuorateError) as caught, self.client.lock(name, wait=0):
            pass
        self.assertEqual("lock_held", caught.exception.code)

    def test_locks_nested_in_opposite_order_are_a_deadlock_with_one_victim(self):
        def nest(first, second):
            try:
                with self.client.lock(self.name + first, ttl=LONG_TTL) as outer:
                    both_hold.wait(DEADLINE)
                    with outer.lock(self.name + second) as inner:
                        return "done" if inner.owner == outer.owner else "another owner"
            except QuorateError as error:
                return error.code

        both_hold = Barrier(2)
        with ThreadPoolExecutor() as pool:
            self.assertEqual(["deadlock", "done"], sorted(pool.map(nest, "xy", "yx", timeout=DEADLINE)))

    def test_only_a_shared_owner_reenters(self):
        with self.client.lock(self.name, ttl=LONG_TTL, owner="me") as outer:
            self.assert_held(self.name)
            with self.client.lock(self.name, owner="me"), outer.lock(self.name, ttl=2 * LONG_TTL) as inner:
                self.assertEqual((outer.fence, LONG_TTL), (inner.fence, inner._ttl))
            self.assert_held(self.name)

    def test_threads_that_wait_with_one_owner_each_have_a_hold(self):
        def enter(is_last):
            with self.client.lock(self.name, ttl=LONG_TTL, owner="me"):
                both_hold.wait(DEADLINE)
                if is_last:
                    first.result(DEADLINE)
                    self.assert_held(self.name)

        both_hold = Barrier(2)
        with ThreadPoolExecutor() as pool, self.client.lock(self.name, ttl=LONG_TTL):
            first = pool.submit(enter, False)
            last = pool.submit(enter, True)
            wait_until(lambda: self.client.request("GET", f"locks/{self.name}")["waiters"])
            with self.assertRaises(QuorateError), self.client.lock(self.name, owner="me", wait=0.2):
                pass
        last.result()

    def test_sibling_locks_share_the_first_ttl_and_mode(self):
        with self.client.lock(f"{self.name}/outer", ttl=LONG_TTL) as outer:
            with outer.lock(self.name, ttl=LONG_TTL, shared=True):
                with outer.lock(self.name, ttl=2 * LONG_TTL, shared=True) as second:
                    self.assertEqual(LONG_TTL, second._ttl)
                with self.assertRaises(ValueError), outer.lock(self.name):
                    pass
            with outer.lock(self.name):
                self.assert_held(self.name)

    def test_nested_lock_does_not_upgrade(self):
        with self.client.lock(self.name, shared=True) as outer, self.assertRaises(ValueError), outer.lock(self.name):
            pass

    def test_set_is_acquired_fenced_and_released_together(self):
        a, b, c = (f"{self.name}/{each}" for each in "abc")
        with self.client.lock_all([b, {"name": a, "mode": "shared"}]) as held, held.lock_all([c]):
            self.client.put(self.name, 1, headers=held.fence_of(b))
            for name in a, b, c:
                self.assert_held(name)
        with self.client.lock_all([a, b, c], wait=0), self.assertRaises(TypeError), self.client.lock_all(a):
            pass

    def test_loss_ends_the_locks_and_waits_beneath_it(self):
        def wait_beneath():
            with inner.lock(busy):
                pass

        self.enterContext(patch.object(lease, "RENEWED_AFTER", 0.05 / LONG_TTL))
        busy = f"{self.name}-busy"
        pool = self.enterContext(ThreadPoolExecutor())
        self.enterContext(self.client.lock(busy, ttl=LONG_TTL))
        with (
            self.assertRaises(LeaseLostError), self.client.lock(self.name, ttl=LONG_TTL) as outer,
            outer.lock_all([f"{self.name}-set"], ttl=LONG_TTL) as middle,
            middle.lock(f"{self.name}-inner", ttl=LONG_TTL) as inner,
        ):
            inner.sleep(0)
            waiting = pool.submit(wait_beneath)
            wait_until(lambda: self.client.request("GET", f"locks/{busy}")["waiters"])
            self.client.request("DELETE", f"locks/{self.name}")
            self.assertRaises(LeaseLostError, inner.sleep, DEADLINE)
            self.assertFalse(inner.held)
            self.assertRaises(LeaseLostError, waiting.result, DEADLINE)
            self.assertRaises(LeaseLostError, outer.lock(f"{self.name}-later").__enter__)

    def test_nested_lock_outlives_the_release_of_the_outer_one(self):
        with self.client.lock(self.name) as outer:
            inner = self.enterContext(outer.lock(f"{self.name}-inner"))
        self.assertTrue(inner.held)

    def test_second_block_acquires_again(self):
        lock = self.client.lock(self.name)
        with lock as first:
            self.assertRaisesRegex(RuntimeError, "already entered", lock.__enter__)
        with lock as second:
            self.assertGreater(second.fencing_token, first.fencing_token)

    def test_shared_object_releases_the_grant_of_the_block_that_ends(self):
        def request():
            with semaphore as held:
                yield held

        semaphore = self.client.lock(self.name, permits=3)
        requests = [request(), request()]
        with semaphore as outer:
            leases = [outer, *map(next, requests)]
            with ThreadPoolExecutor() as pool:
                pool.submit(list, requests[0]).result()
            self.assertEqual([True, False, True], [each.held for each in leases])
        self.assertEqual([False, False, True], [each.held for each in leases])
        requests[1].close()

    def test_exit_that_matches_no_block_releases_with_the_last_one(self):
        lock = self.client.lock(self.name, shared=True)
        with ThreadPoolExecutor(1) as pool:
            leases = [pool.submit(lock.__enter__).result() for _ in range(2)]
            for is_held in True, False:
                pool.submit(lock.__exit__, None, None, None).result()
                self.assertEqual([is_held] * 2, [each.held for each in leases])

    def test_set_is_lost_with_one_of_its_locks(self):
        self.enterContext(patch.object(lease, "RENEWED_AFTER", 0.05 / LONG_TTL))
        names = [self.name, f"{self.name}/other"]
        with self.assertRaises(LeaseLostError), self.client.lock_all(names, ttl=LONG_TTL) as held:
            self.client.request("DELETE", f"locks/{self.name}")
            self.assertTrue(held.wait_lost(DEADLINE))
        with self.client.lock_all(names, wait=0):
            pass
