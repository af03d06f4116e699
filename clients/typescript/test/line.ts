import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";

/** A way to the gateway that can be made to fail. */
export class Line {
  /** `deaf`: the connection breaks when the answer comes. `silent`: it stays open, and nothing passes. */
  state: "up" | "deaf" | "silent" = "up";
  readonly #sockets: Socket[] = [];
  readonly #server = createServer(near => {
    const { hostname, port } = new URL(process.env.QUORATE_URL!);
    const far = connect(Number(port), hostname);
    near.on("data", data => this.state === "silent" || far.write(data));
    far.on("data", data => (this.state === "deaf" ? near.destroy() : this.state === "up" && near.write(data)));
    for (const socket of [near, far]) this.#sockets.push(socket.unref().on("error", () => {}).on("close", () => [near, far].forEach(each => each.destroy())));
  });

  async open() {
    await once(this.#server.listen(0, "127.0.0.1").unref(), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  cut() {
    this.state = "deaf";
    this.#sockets.forEach(socket => socket.destroy());
  }
}
