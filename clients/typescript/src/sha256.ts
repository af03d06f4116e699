// SHA-256 as FIPS 180-4 defines it. The browsers' own implementation cannot hash a stream, and is missing on pages without HTTPS.

export interface Checksum {
  update(bytes: Uint8Array): void;
  /** Ends the computation. */
  hex(): string;
}

const BLOCK_BYTES = 64;
const LENGTH_BYTES = 8;
const ROUNDS = 64;

export const toHex = (bytes: Uint8Array): string => Array.from(bytes, byte => byte.toString(16).padStart(2, "0")).join("");

const rotate = (word: number, bits: number) => (word >>> bits) | (word << (32 - bits));

/** The first 32 bits of the fractions of the roots of the first primes. */
function constants(count: number, root: (prime: number) => number): Int32Array {
  const primes: number[] = [];
  for (let candidate = 2; primes.length < count; candidate++) {
    if (primes.every(prime => candidate % prime !== 0)) primes.push(candidate);
  }
  return Int32Array.from(primes, prime => (root(prime) % 1) * 2 ** 32);
}

export class Sha256 implements Checksum {
  readonly #roundConstants = constants(ROUNDS, Math.cbrt);
  readonly #state = constants(8, Math.sqrt);
  readonly #schedule = new Int32Array(ROUNDS);
  readonly #block = new Uint8Array(BLOCK_BYTES);
  readonly #blockView = new DataView(this.#block.buffer);
  #length = 0;

  update(bytes: Uint8Array): void {
    for (let offset = 0; offset < bytes.length; ) {
      const filled = this.#length % BLOCK_BYTES;
      const piece = bytes.subarray(offset, offset + BLOCK_BYTES - filled);
      this.#block.set(piece, filled);
      offset += piece.length;
      this.#length += piece.length;
      if (this.#length % BLOCK_BYTES === 0) this.#compress();
    }
  }

  hex(): string {
    const zeros = BLOCK_BYTES - 1 - ((this.#length + LENGTH_BYTES) % BLOCK_BYTES);
    const padding = new Uint8Array(1 + zeros + LENGTH_BYTES);
    padding[0] = 0x80;
    new DataView(padding.buffer).setBigUint64(1 + zeros, BigInt(this.#length) * 8n);
    this.update(padding);
    return Array.from(this.#state, word => (word >>> 0).toString(16).padStart(8, "0")).join("");
  }

  #compress(): void {
    const words = this.#schedule;
    for (let i = 0; i < 16; i++) words[i] = this.#blockView.getInt32(4 * i);
    for (let i = 16; i < ROUNDS; i++) {
      const sigma0 = rotate(words[i - 15], 7) ^ rotate(words[i - 15], 18) ^ (words[i - 15] >>> 3);
      const sigma1 = rotate(words[i - 2], 17) ^ rotate(words[i - 2], 19) ^ (words[i - 2] >>> 10);
      words[i] = words[i - 16] + sigma0 + words[i - 7] + sigma1;
    }

    let [a, b, c, d, e, f, g, h] = this.#state;
    for (let i = 0; i < ROUNDS; i++) {
      const first = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + this.#roundConstants[i] + words[i];
      const second = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
      h = g;
      g = f;
      f = e;
      e = (d + first) | 0;
      d = c;
      c = b;
      b = a;
      a = (first + second) | 0;
    }
    for (const [i, word] of [a, b, c, d, e, f, g, h].entries()) this.#state[i] += word;
  }
}
