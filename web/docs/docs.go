// Package docs embeds the pages of the manual. It has no code: package manual in web/manual reads and searches the pages.
package docs

import "embed"

// Files holds the pages and their pictures. The reference pages of plugins are left out, because the console makes them from the
// same descriptions.
//
//go:embed *.md */*.md images
var Files embed.FS
