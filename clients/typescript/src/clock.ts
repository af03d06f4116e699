// The clock of leases. performance.now() stops while the machine sleeps, and the cluster's clock does not.
import { uptimeMs } from "#platform";

/** The wall clock jumps when the machine wakes up. A smaller change is rounding or drift. */
const JUMP_MS = 100;

let wallOffset = Date.now() - performance.now();
let uptimeOffset = uptimeMs() - performance.now();
let slept = 0;

/** Milliseconds on a monotonic clock that counts the time that the machine sleeps. */
export function now(): number {
  const awake = performance.now();
  const wall = Date.now() - awake;
  if (Math.abs(wall - wallOffset) > JUMP_MS) {
    // The uptime distinguishes sleep from a change of the wall clock. It is too slow and too coarse for every call.
    const uptime = uptimeMs() - awake;
    slept += Math.max(0, uptime - uptimeOffset);
    uptimeOffset = uptime;
    wallOffset = wall;
  }
  return awake + slept;
}
