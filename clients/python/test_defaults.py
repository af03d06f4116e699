"""What methods do without their optional arguments, with those that no other test passes, and at the limits of one response."""

import math
import sys
from threading import Thread

from quorate import LeaseLostError, Quorate, QuorateError
from test_support import LONG_TTL, GatewayTest, wait_until


class DefaultTests(GatewayTest):
    def assert_refused(self, code, function, *args, **kwargs):
        with self.assertRaises(QuorateError) as caught:
            function(*args, **kwargs)
        self.assertEqual(code, caught.exception.code)

    def try_lock(self, **options):
        with self.client.lock(self.name, wait=0, **options):
            pass

    def test_lock_is_exclusive_and_waits_for_its_holder(self):
        def contend():
            with self.client.lock(self.name) as second:
                tokens.append(second.fencing_token)

        tokens, contender = [], Thread(target=contend)
        with self.client.lock(self.name) as first:
            self.assert_refused("lock_held", self.try_lock, shared=True)
            contender.start()
            wait_until(lambda: self.client.request("GET", f"locks/{self.name}")["waiters"])
        contender.join()
        self.assertGreater(tokens[0], first.fencing_token)
        self.assertTrue(first.wait_lost())
        self.assertRaises(LeaseLostError, first.check)

    def test_shared_lock_and_permits_admit_others(self):
        with self.client.lock(self.name, ttl=LONG_TTL, shared=True):
            self.try_lock(shared=True)
            self.assert_refused("lock_held", self.try_lock)
        self.name += "/permits"
        with self.client.lock(self.name, ttl=LONG_TTL, permits=3, take=2):
            self.try_lock(permits=3)
            self.assert_refused("lock_held", self.try_lock, permits=3, take=2)

    def test_leader_publishes_its_value(self):
        for options in {}, {"value": {"address": "a:1"}}:
            with self.client.leader(self.name, **options) as term:
                leader = self.client.request("GET", f"elections/{self.name}")["leader"]
            self.assertEqual((term.fencing_token, options.get("value")), (leader["fencingToken"], leader.get("value")))

    def test_consumer_without_a_stop_acks_until_the_program_exits(self):
        self.client.put_queue(self.name)
        self.client.enqueue(self.name, [{"body": "work"}, {"body": "exit"}])
        self.assertRaises(SystemExit, self.client.consume, self.name, lambda message, _: message["body"] == "exit" and sys.exit())
        wait_until(lambda: self.queue()["ready"] == 1)
        self.assertEqual(1, self.queue()["counters"]["acked"])

    def test_transfer_is_posted_in_full(self):
        bank, team = f"{self.name}/bank", f"{self.name}/team"
        self.client.put_ledger_account(bank, {"issuer": True})
        self.client.put_ledger_account(team)
        self.client.transfer({"id": self.name, "from": bank, "to": team, "amount": 7, "pending": True})
        self.client.post_transfer(self.name)
        self.assertEqual(7, self.client.get_ledger_account(team)["balance"])

    def test_values_that_look_absent_are_stored(self):
        for value in None, False, 0, "", [], {}:
            self.client.put(self.name, value)
            self.assertEqual(value, self.client.get(self.name)["value"])

    def test_key_has_a_ttl_only_if_its_last_write_had_one(self):
        self.client.put(self.name, 1, ttl=LONG_TTL)
        self.assertAlmostEqual(LONG_TTL, self.client.get(self.name)["expiresInMs"] / 1000, delta=LONG_TTL / 2)
        self.client.put(self.name, 2)
        self.assertIsNone(self.client.get(self.name).get("expiresInMs"))
        self.assert_refused("revision_mismatch", self.client.delete, self.name, headers={"If-Match": "1"})

    def test_request_without_a_time_limit_waits_for_its_response(self):
        self.client.put_queue(self.name)
        self.assertEqual([], self.client.request("POST", f"queues/{self.name}/dequeue", {"waitMs": 50}, timeout=math.inf)["messages"])

    def test_client_with_a_timeout_of_none_has_no_time_limit(self):
        client = Quorate(timeout=None)
        with client.lock(self.name):
            client.put(self.name, 1)
        self.assertEqual(1, client.get(self.name)["value"])

    def test_batch_that_is_too_large_enqueues_nothing(self):
        self.client.put_queue(self.name)
        self.assert_refused("invalid_argument", self.client.enqueue, self.name, [{"body": 1}] * 1001)
        self.client.enqueue(self.name, [{"body": 1}] * 1000)
        self.assertEqual(1000, self.queue()["ready"])

    def test_snapshot_has_more_keys_than_one_page_and_a_later_watch_continues_from_it(self):
        keys = [f"{self.name}/{number:04}" for number in range(1001)]
        for start in range(0, len(keys), 100):
            self.client.request("POST", "batch", {"operations": [{"op": "put", "key": key, "value": 1} for key in keys[start:start + 100]]})
        snapshot = next(self.client.watch(self.name))
        self.assertEqual((keys, 1001), ([item["key"] for item in snapshot.items], snapshot.total))

        large = "ü" * 300_000
        self.client.put(keys[1000], large)
        change = next(self.client.watch(self.name, after=snapshot.version)).changes[0]
        self.assertEqual((keys[1000], True), (change["key"], change["item"]["truncated"]))
        self.assertEqual(large, self.client.get(keys[1000])["value"])
