// The dashboard's page. Its sources are in `packages/remote/page`, and the build bundles them as the module
// `#page`.

import { createHash } from 'node:crypto'
import { script, style } from '#page'

const sha256 = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`

/**
 * The HTML of the page. It contains no data about services. The page's script fetches the data, using the key
 * that the user enters.
 */
export const PAGE: string = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Services</title>
<link rel="icon" href="data:,">
<style>${style}</style>
</head>
<body>
<noscript>The dashboard needs JavaScript.</noscript>
<div id="app"></div>
<script>${script}</script>
</body>
</html>
`

const POLICY = [
  "default-src 'none'",
  `script-src ${sha256(script)}`,
  `style-src ${sha256(style)}`,
  "connect-src 'self'",
  // For the empty icon, without which Firefox asks for /favicon.ico and logs a violation
  'img-src data:',
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  // Prevents any string from being parsed as HTML, even through a bug in the page or a library
  "require-trusted-types-for 'script'",
].join('; ')

export const PAGE_TYPE = 'text/html; charset=utf-8'

/** The page's Content Security Policy, which allows only its own inline script and style. */
export const PAGE_HEADERS: Readonly<Record<string, string>> = {
  'content-security-policy': POLICY,
}
