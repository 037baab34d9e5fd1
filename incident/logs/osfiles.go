//go:build !playground

package logs

// hasOSFiles says that paths can name the operating system's directories and patterns.
const hasOSFiles = true
