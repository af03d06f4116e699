// Generates schemas and values from a seed. Each value has its JSON form, and the bytes of avsc or protobufjs.
// "generate.js SEED FILE" writes the cases. With a third argument, it instead judges the bytes in that file:
// the library must read from them what it reads from its own.
import { deepStrictEqual } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import avro from "avsc";
import protobuf from "protobufjs";

const [firstSeed, file, produced] = process.argv.slice(2);
let seed = Number(firstSeed);
const random = below => (seed = (seed * 48271) % 2147483647) % below;
const pick = list => list[random(list.length)];
const some = (create, most = 3) => Array.from({ length: random(most + 1) }, (_, index) => create(index));
const text = () => some(() => pick(["a", "5", "\"", "\0", "ж", "😀", "AA==", "S0", "string"])).join("");
const bytes = (length = random(4)) => Buffer.from(Array.from({ length }, () => random(256)));
const signed = bits => BigInt.asIntN(bits, pick([0n, -1n, 5n, 1n << BigInt(bits - 1), bytes(8).readBigInt64LE() >> BigInt(random(60))]));
const shown = number => (BigInt.asIntN(53, number) === number ? Number(number) : `${number}`);
const real = round => pick([0, 5, NaN, -Infinity, round(random(1e6) / 7), round(2 ** (random(200) - 100))]);
const finite = number => (Number.isFinite(number) ? number : `${number}`);
const both = value => ({ native: value, json: value });
const split = items => ({ native: items.map(item => item.native), json: items.map(item => item.json) });
const object = entries => ({
  native: Object.fromEntries(entries.map(([name, item]) => [name, item.native])),
  json: Object.fromEntries(entries.filter(([, item]) => !item.isOmitted).map(([name, item]) => [name, item.json])),
});
let names = 0;

// A type is its schema, and a function that returns a value for the library and as JSON.
const bigLong = avro.types.LongType.__with({
  fromBuffer: data => data.readBigInt64LE(), toBuffer: number => Buffer.from(new BigInt64Array([number]).buffer),
  fromJSON: BigInt, toJSON: Number, isValid: number => typeof number === "bigint", compare: (a, b) => Number(a - b),
});
const mapped = (schema, create, toJson) => ({ schema, value: (native = create()) => ({ native, json: toJson(native) }) });
const plain = (schema, create) => mapped(schema, create, value => value);
const base64 = data => data.toString("base64");
const instant = micros => new Date(Number((micros - (((micros % 1000n) + 1000n) % 1000n)) / 1000n)).toISOString()
  .replace("Z", `${`${((micros % 1000n) + 1000n) % 1000n}`.padStart(3, "0")}Z`);
function decimal(data) {
  const number = data.readIntBE(0, data.length);
  const digits = `${Math.abs(number)}`.padStart(3, "0");
  return `${number < 0 ? "-" : ""}${digits.slice(0, -2)}.${digits.slice(-2)}`;
}
const avroScalars = [
  () => plain("null", () => null), () => plain("boolean", () => random(2) === 0), () => plain("string", text),
  () => plain("int", () => Number(signed(32))), () => mapped("long", () => signed(64), shown),
  () => mapped("float", () => real(Math.fround), finite), () => mapped("double", () => real(Number), finite),
  () => mapped("bytes", bytes, base64), () => mapped({ type: "fixed", name: `F${names++}`, size: 3 }, () => bytes(3), base64),
  () => plain({ type: "enum", name: `n.E${names++}`, symbols: ["S0", "S1"] }, () => `S${random(2)}`),
  () => mapped({ type: "fixed", name: `D${names++}`, size: 4, logicalType: "decimal", precision: 10, scale: 2 }, () => bytes(4), decimal),
  () => mapped({ type: "int", logicalType: "date" }, () => random(60_000) - 30_000, days => instant(BigInt(days) * 86_400_000_000n).slice(0, 10)),
  () => mapped({ type: "long", logicalType: "timestamp-micros" }, () => signed(52), instant),
];

function avroRecord(depth) {
  const fields = some(index => [`f${index}`, avroType(depth + 1)], 4);
  const hasDefault = random(2) === 0;
  const defaults = { type: "record", name: `R${names++}`, fields: [{ name: "raw", type: "bytes", default: "\u00ff" }] };
  const schema = {
    type: "record",
    name: `R${names++}`,
    fields: [
      ...fields.map(([name, type]) => ({ name, type: type.schema })),
      ...(hasDefault ? [{ name: "later", type: [defaults, "null"], default: { raw: "\u00fe" } }] : []),
    ],
  };
  const later = ["later", { native: { [defaults.name]: { raw: Buffer.from([254]) } }, isOmitted: true }];
  return { schema, value: () => object([...fields.map(([name, type]) => [name, type.value()]), ...(hasDefault ? [later] : [])]) };
}

function avroUnion(depth) {
  const nameOf = ({ schema }) => schema.name ?? schema.type ?? schema;
  const candidates = [avroType(depth + 1, true), ...some(() => avroType(depth + 1, true), 4)];
  const branches = [...new Map(candidates.map(type => [nameOf(type), type])).values()];
  const value = () => {
    const branch = pick(branches);
    const { native, json } = branch.value();
    return { native: native === null ? null : { [nameOf(branch)]: native }, json: { [`@${nameOf(branch)}`]: json } };
  };
  return { schema: branches.map(type => type.schema), value };
}

function avroType(depth, isBranch) {
  const kind = depth > 3 ? 9 : random(isBranch ? 6 : 9);
  if (kind === 0) return avroRecord(depth);
  if (kind === 1 || kind === 2) {
    const item = avroType(depth + 1);
    if (kind === 1) return { schema: { type: "array", items: item.schema }, value: () => split(some(() => item.value())) };
    return { schema: { type: "map", values: item.schema }, value: () => object(some(() => [text(), item.value()])) };
  }
  return kind >= 6 && kind < 9 ? avroUnion(depth) : pick(avroScalars)();
}

function avroCase() {
  const { schema, value } = avroRecord(0);
  const typeHook = each => (each.type === "long" ? bigLong : undefined);
  const type = avro.Type.forSchema(schema, { registry: { long: bigLong }, typeHook, wrapUnions: true });
  return { type: "avro", schema: JSON.stringify(schema), value, write: native => type.toBuffer(native), read: data => type.fromBuffer(data) };
}

const wide = (name, create) => ({ schema: name, value: (number = create()) => ({ native: `${number}`, json: shown(number) }) });
const unsigned = bits => BigInt.asUintN(bits, signed(bits));
const protoKeys = [
  plain("string", text), plain("bool", () => random(2) === 0),
  ...["int32", "sint32", "sfixed32"].map(name => plain(name, () => Number(signed(32)))),
  ...["uint32", "fixed32"].map(name => plain(name, () => Number(unsigned(32)))),
  ...["int64", "sint64", "sfixed64"].map(name => wide(name, () => signed(64))),
  ...["uint64", "fixed64"].map(name => wide(name, () => unsigned(64))),
];
const protoScalars = [
  ...protoKeys, mapped("bytes", bytes, base64), plain("Kind", () => pick(["NONE", "SOME", "NEGATIVE"])),
  mapped("float", () => real(Math.fround), finite), mapped("double", () => real(Number), finite),
  mapped("google.protobuf.Timestamp", () => ({ seconds: random(2 ** 30) - 2 ** 29, nanos: 1000 * random(1e6) }),
    ({ seconds, nanos }) => instant(BigInt(seconds) * 1_000_000n + BigInt(nanos / 1000))),
  mapped("google.protobuf.Int64Value", () => ({ value: `${signed(64)}` }), ({ value }) => value),
];

function protoMessage(depth, isLegacy, declarations) {
  const name = `M${names++}`;
  const anyType = () => (depth < 2 && random(4) === 0 ? protoMessage(depth + 1, isLegacy, declarations) : pick(protoScalars));
  const lines = [];
  const fields = some(index => {
    const [type, field, number] = [anyType(), `f_${index}`, 1 + index * 700 + random(600)];
    const label = pick(["", "optional", "repeated", "map", "oneof"]);
    if (label === "map") {
      const key = pick(protoKeys.slice(0, 7).filter(each => each.schema !== "bool"));
      lines.push(`map<${key.schema}, ${type.schema}> ${field} = ${number};`);
      return () => [[field, object(some(() => [`${key.value().json}`, type.value()]))]];
    }
    if (label === "oneof") {
      lines.push(`oneof o${index} { ${type.schema} ${field} = ${number}; string other_${index} = ${number + 1}; }`);
      return () => pick([[], [[field, type.value()]], [[`other_${index}`, both(text())]]]);
    }
    lines.push(`${label || (isLegacy ? "required" : "")} ${type.schema} ${field} = ${number};`);
    if (label === "repeated") return () => [[field, split(some(() => type.value()))]];
    return () => (label === "optional" && random(2) === 0 ? [] : [[field, type.value()]]);
  }, 7);
  declarations.push(`message ${name} { ${lines.reverse().join(" ")} }`);
  return { schema: name, value: () => object(fields.flatMap(create => create())) };
}

function protoCase() {
  const isLegacy = random(3) === 0;
  const declarations = ["enum Kind { NONE = 0; SOME = 1; NEGATIVE = -3; }"];
  const { schema: message, value } = protoMessage(0, isLegacy, declarations);
  const schema = `syntax = "${isLegacy ? "proto2" : "proto3"}"; ${declarations.join("\n")}`;
  const root = new protobuf.Root();
  for (const each of ["timestamp", "wrappers"]) root.addJSON(protobuf.common[`google/protobuf/${each}.proto`].nested);
  const type = protobuf.parse(schema, root, { keepCase: true }).root.lookupType(message);
  const write = native => Buffer.from(type.encode(type.fromObject(native)).finish());
  const read = data => type.toObject(type.decode(data), { longs: String, defaults: true, oneofs: true });
  return { type: "protobuf", schema, message, index: declarations.length - 2, value, write, read };
}

const cases = Array.from({ length: 200 }, (_, index) => (index % 2 ? protoCase() : avroCase())).flatMap(each => [0, 1, 2].map(() => {
  const { native, json } = each.value();
  return { ...each, json, data: each.write(native) };
}));

if (produced) {
  for (const [index, versions] of JSON.parse(readFileSync(produced, "utf8")).entries()) {
    const { read, data, schema, json } = cases[index];
    for (const version of versions) {
      deepStrictEqual(read(Buffer.from(version, "base64")), read(data), `${schema}\n${JSON.stringify(json)}`);
    }
  }
} else {
  writeFileSync(file, JSON.stringify(cases.map(each => ({ ...each, data: base64(each.data) }))));
}
