// SPDX-License-Identifier: Apache-2.0
// CommonJS, because only require() finds the packages through NODE_PATH.
const javascript = require("@eslint/js");
const hooks = require("eslint-plugin-react-hooks");
const typescript = require("typescript-eslint");

const MARKUP = "/^(dangerouslySetInnerHTML|innerHTML|outerHTML|insertAdjacentHTML)$/";

module.exports = [
  javascript.configs.recommended,
  ...typescript.configs.recommended,
  hooks.configs.flat.recommended,
  {
    files: ["**/*.ts", "**/*.tsx"],
    rules: {
      eqeqeq: "error",
      "no-eval": "error",
      // These are for the React Compiler, which does not compile the console.
      "react-hooks/refs": "off",
      "react-hooks/set-state-in-effect": "off",
      "no-restricted-syntax": [
        "error",
        { selector: `[name=${MARKUP}]`, message: "Names and records are text, never markup." },
      ],
      "@typescript-eslint/explicit-function-return-type": ["error", { allowExpressions: true }],
    },
  },
];
