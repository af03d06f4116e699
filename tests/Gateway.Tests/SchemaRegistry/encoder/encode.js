// Encodes test records with avsc and protobufjs, and writes them with the responses of a registry to the file that the argument names.
import { writeFileSync } from "node:fs";
import avro from "avsc";
import protobuf from "protobufjs";

const responses = {};
const records = [];
const guid = "01234567-89ab-cdef-0123-456789abcdef";

const prefix = (id) => Buffer.from([0, 0, 0, id >> 8, id & 255]);
const indexes = (path) => Buffer.from(path.length === 1 && path[0] === 0 ? [0] : [path.length, ...path].map((index) => index * 2));

function add(name, type, messageName, bytes, json, header) {
  records.push({ name, type, messageName, value: Buffer.concat(bytes).toString("base64"), json, header: header?.toString("base64") });
}

function publish(subject, response, query = "") {
  responses[`/subjects/${encodeURIComponent(subject)}/versions/3${query}`] = response;
  return { name: subject, subject, version: 3 };
}

const record = (name, fields) => ({ type: "record", name, fields: Object.entries(fields).map(([name, type]) => ({ name, type })) });
const logical = (type, logicalType) => ({ type, logicalType });

// An order refers to a customer, which refers to an address in a soft-deleted version.
const registry = {};
const address = record("geo.Address", { city: "string" });
const customer = record("shop.Customer", { id: "long", address: ["null", "geo.Address"] });
const order = record("shop.Order", { id: "int", customer: "Customer", next: ["null", "Order"] });
const [, , orderType] = [address, customer, order].map((schema) => avro.Type.forSchema(schema, { registry }));
const addressReference = publish("address", { schema: JSON.stringify(address) }, "?deleted=true");
const customerReference = publish("customer", { schema: JSON.stringify(customer), references: [addressReference] });
responses["/schemas/ids/1"] = responses[`/schemas/guids/${guid}`] = { schema: JSON.stringify(order), references: [customerReference] };
const first = { id: 4711, customer: { id: 7, address: { city: "Tromsø" } }, next: { id: -1, customer: { id: 8, address: null }, next: null } };
add("avro", "avro", "shop.Order", [prefix(1), orderType.toBuffer(first)], first);
add("avro with a header", "avro", "shop.Order", [orderType.toBuffer(first)], first, Buffer.from(`01${guid.replaceAll("-", "")}`, "hex"));

function addAvro(name, id, schema, value, json = value, options = {}) {
  responses[`/schemas/ids/${id}`] = { schema: JSON.stringify(schema), schemaType: "AVRO" };
  add(name, "avro", schema.name, [prefix(id), avro.Type.forSchema(schema, options).toBuffer(value)], json);
}

addAvro("avro key", 2, "long", 200);
const all = record("All", {
  flag: "boolean", small: "int", large: "long", ratio: "double", text: "string", choice: { type: "enum", name: "Choice", symbols: ["A", "B", "C"] },
  list: { type: "array", items: ["null", "int", "string", "All"] }, map: { type: "map", values: { type: "array", items: "Choice" } },
});
let seed = 1;
const random = (below) => (seed = (seed * 48271) % 2147483647) % below;
const some = (create) => Array.from({ length: random(4) }, create);
const text = () => some(() => ["a", "\"", "\0", "é", "😀"][random(5)]).join("");
const sample = (depth) => ({
  flag: random(2) === 0, small: random(2 ** 31) - 2 ** 30, large: (random(2 ** 30) - 2 ** 29) * 2 ** random(22), ratio: random(1e6) / 7, text: text(),
  choice: "ABC"[random(3)], list: some(() => [() => null, () => -1 - random(99), text, () => depth < 3 ? sample(depth + 1) : 0][random(4)]()),
  map: Object.fromEntries(some(() => [text(), some(() => "ABC"[random(3)])])),
});
for (let i = 0; i < 100; i++) {
  addAvro(`avro sample ${i}`, 3, all, sample(0));
}

const bigLong = avro.types.LongType.__with({
  fromBuffer: (bytes) => bytes.readBigInt64LE(), toBuffer: (number) => Buffer.from(new BigInt64Array([number]).buffer), fromJSON: BigInt, toJSON: Number,
  isValid: (number) => typeof number === "bigint", compare: (a, b) => Number(a - b),
});
const special = record("Special", {
  price: { ...logical("bytes", "decimal"), precision: 6, scale: 2 }, day: logical("int", "date"), time: logical("int", "time-millis"),
  at: logical("long", "timestamp-millis"), before: logical("long", "timestamp-micros"), other: logical("int", "custom"), huge: "long", nan: "double",
  single: "float", bytes: "bytes", uuid: { ...logical("fixed", "uuid"), name: "Id", size: 16 },
});
addAvro("avro logical types", 4, special, {
  price: Buffer.from([0xcf, 0xc7]), day: 19_000, time: 3_723_004, at: Date.UTC(2026, 4, 1, 12, 30, 0, 250), before: -1, other: 5,
  huge: 9007199254740993n, nan: NaN, single: 0.1, bytes: Buffer.from([0, 255]), uuid: Buffer.from(guid.replaceAll("-", ""), "hex"),
}, {
  price: "-123.45", day: "2022-01-08", time: "01:02:03.004", at: "2026-05-01T12:30:00.250Z", before: "1969-12-31T23:59:59.999999Z", other: 5,
  huge: "9007199254740993", nan: "NaN", single: 0.1, bytes: "AP8=", uuid: guid,
}, { registry: { long: bigLong } });

const money = `syntax = "proto3"; package common; message Money { string currency = 1; sint64 cents = 2; }`;
const shop = `
  syntax = "proto3"; // message Commented {}
  package shop.v1;
  import "common/money.proto";
  import "google/protobuf/timestamp.proto";
  option java_package = "a;b}";
  enum State { option allow_alias = true; NEW = 0; PAID = 1; SETTLED = 1; VOID = -2 [deprecated = true]; }
  /* message Commented {} */
  message Order {
    reserved 20 to 25;
    int32 id = 1 [(meta) = { tags: ["a", "]"], inner: { b: 1 } }];
    common.Money total = 2;
    repeated Line lines = 3;
    map<string, .common.Money> fees = 4;
    State state = 5;
    oneof payment { string card = 6; bool cash = 7; }
    optional int32 discount = 8;
    google.protobuf.Timestamp placed_at = 0x9;
    message Line { string sku = 1; repeated sint32 sizes = 2; }
  }
  service Orders { rpc Get (Order) returns (Order) { option deprecated = true; } }
  message Scalars {
    double a = 1; float b = 2; int64 c = 3; uint32 d = 4; uint64 e = 5; fixed32 f = 6; fixed64 g = 7; sfixed32 h = 8; sfixed64 i = 9; bytes j = 10;
    int32 k = 11; repeated double m = 13 [packed = false];
    message First {}
    message Known {
      google.protobuf.Duration wait = 1; google.protobuf.StringValue note = 2; google.protobuf.Struct extra = 3; google.protobuf.Any detail = 4;
    }
    map<int64, State> l = 12;
  }`;
const root = new protobuf.Root();
["timestamp", "duration", "wrappers", "struct", "any"].forEach((file) => root.addJSON(protobuf.common[`google/protobuf/${file}.proto`].nested));
const legacy = `syntax = "proto2"; message Legacy { required int32 id = 1; optional string name = 2; repeated group Part = 3 { optional int32 size = 4; } }`;
[money, shop, legacy].forEach((source) => protobuf.parse(source, root, { keepCase: true }));
const encode = (name, value) => root.lookupType(name).encode(root.lookupType(name).fromObject(value)).finish();
const addProto = (name, id, path, type, value, json = value) => add(name, "protobuf", type, [prefix(id), indexes(path), encode(type, value)], json);
const moneyReference = publish("common/money.proto", { schemaType: "PROTOBUF", schema: money });
responses["/schemas/ids/300"] = { schemaType: "PROTOBUF", schema: shop, references: [moneyReference] };
responses["/schemas/ids/301"] = { schemaType: "PROTOBUF", schema: legacy };
responses["/schemas/ids/302"] = { schemaType: "PROTOBUF", schema: `edition = "2023"; message Legacy { int32 id = 1; }` };

const price = { currency: "EUR", cents: -250 };
const paid = { id: 4712, total: price, lines: [{ sku: "a", sizes: [-1, 300] }], fees: { post: price }, state: "PAID", cash: false, discount: 0 };
const placed = { seconds: Date.UTC(2026, 4, 1) / 1000, nanos: 5000 };
addProto("protobuf", 300, [0], "shop.v1.Order", { ...paid, placed_at: placed }, { ...paid, placed_at: "2026-05-01T00:00:00.000005Z" });
addProto("protobuf defaults", 300, [0], "shop.v1.Order", {}, { id: 0, lines: [], fees: {}, state: "NEW" });
addProto("protobuf scalars", 300, [1], "shop.v1.Scalars", {
  a: 1.5e300, b: 0.1, c: "-9223372036854775808", d: 4294967295, e: "18446744073709551615", f: 4294967295, g: 9007199254740991, h: -2, i: -3, j: "AP8=",
  k: -7, l: { "-5": "VOID" }, m: [1, 2.5],
});
addProto("protobuf well-known types", 300, [1, 1], "shop.v1.Scalars.Known", {
  wait: { seconds: -1, nanos: -500_000_000 }, note: { value: "n" },
  extra: { fields: { a: { listValue: { values: [{ numberValue: 1 }, { stringValue: "s" }, { nullValue: 0 }] } } } },
  detail: { type_url: "type.googleapis.com/common.Money", value: encode("common.Money", price) },
}, { wait: "-1.500s", note: "n", extra: { a: [1, "s", null] }, detail: { "@type": "type.googleapis.com/common.Money", ...price } });
addProto("proto2", 301, [0], "Legacy", { id: 0, part: [{ size: 2 }] });
addProto("protobuf with an unknown field", 302, [0], "Legacy", { id: 1, name: "n" }, { id: 1, 2: ["bg=="] });
const line = { sku: "b", sizes: [] };
add("protobuf with a header", "protobuf", "shop.v1.Order.Line", [encode("shop.v1.Order.Line", line)], line, Buffer.concat([prefix(300), indexes([0, 0])]));

const referenced = publish("customer.json", { schemaType: "JSON", schema: `{"type":"object"}` });
responses["/schemas/ids/5"] = { schemaType: "JSON", schema: `{"title":"Order","properties":{"customer":{"$ref":"customer.json"}}}`, references: [referenced] };
const plain = { id: 4713, customer: { id: 9 } };
add("json", "json", "Order", [prefix(5), Buffer.from(JSON.stringify(plain))], plain);

writeFileSync(process.argv[2], JSON.stringify({ responses, records }));
