// Runs all tests, and fails unless they have called every public method, at least once without its optional arguments.
import { ok } from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import ts from "typescript";
import { publicMethods } from "./surface.js";

const filesIn = (directory: string, ending: string) => readdirSync(directory).filter(file => file.endsWith(ending)).map(file => `${directory}/${file}`);

/** JavaScript does not know which parameters are optional, so the counts come from the declarations. */
function requiredArguments() {
  const counts = new Map<string, number>();
  for (const file of filesIn("dist", ".d.ts")) {
    const source = ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.Latest);
    for (const type of source.statements.filter(ts.isClassDeclaration)) {
      for (const method of type.members.filter(ts.isMethodDeclaration)) {
        counts.set(`${type.name.text}.${method.name.getText(source)}`, method.parameters.filter(each => !each.questionToken).length);
      }
    }
  }
  return counts;
}

const record = resolve("build/calls.txt");
writeFileSync(record, "");
const { status } = spawnSync(process.execPath, ["--import", "./build/reach.js", "--test", ...filesIn("build", ".test.js")], {
  stdio: "inherit",
  env: { ...process.env, QUORATE_TEST_CALLS: record },
});

const calls = readFileSync(record, "utf8").split("\n").map(line => line.split(" "));
const required = requiredArguments();
const gaps = [];
for (const { name } of publicMethods()) {
  const counts = calls.filter(([called]) => called === name).map(([, count]) => Number(count));
  if (counts.length === 0) gaps.push(name);
  else if (Math.min(...counts) > required.get(name)) gaps.push(`${name} without its optional arguments`);
}

ok(required.size > 0, "No declarations were found in dist.");
for (const gap of gaps) console.error(`No test has called ${gap}.`);
process.exitCode = status === 0 && gaps.length === 0 ? 0 : 1;
