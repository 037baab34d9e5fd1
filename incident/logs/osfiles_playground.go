//go:build playground

package logs

// A browser has no directories to search, so the playground's download leaves that code out.
const hasOSFiles = false
