// The dashboard's page. Its sources are in `packages/remote/page`, and the build bundles them as the module `#page`.

import { createHash } from 'node:crypto'
import { script, style } from '#page'

const sha256 = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`

/** The page: it has nothing of the services in it, but asks for that with the key that its reader enters. */
export const PAGE: string = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Services</title>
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
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  // No string can become HTML, not even by a mistake in the page or in a library
  "require-trusted-types-for 'script'",
].join('; ')

export const PAGE_TYPE = 'text/html; charset=utf-8'

/** Nothing but what is in the page itself is run. */
export const PAGE_HEADERS: Readonly<Record<string, string>> = {
  'content-security-policy': POLICY,
}
