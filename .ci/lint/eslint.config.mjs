// lint.sh copies this file next to the installed packages and passes it the files to check.
import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";

export default defineConfig(
  { files: ["**/!(*.*)"] }, // Scripts without an extension, which lint.sh recognizes by their first line.
  js.configs.recommended,
  { files: ["**/*.{ts,tsx,mts,cts}"], extends: [typescript.configs.recommended] },
  { files: ["**/*.jsx"], languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } } },
  { languageOptions: { globals: { ...globals.node, ...globals.browser } }, rules: { "max-len": ["error", { code: 160 }] } },
);
