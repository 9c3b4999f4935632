// Run from the repository's root, so that it also covers the console's own scripts.

import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  { rules: { eqeqeq: "error", "no-var": "error", "prefer-const": "error" } },
  { files: ["tests/console/**/*.mjs"], languageOptions: { globals: globals.node } },
  { files: ["crates/console/assets/*.js", "crates/sim-report/templates/*.js"], languageOptions: { globals: globals.browser } },
];
