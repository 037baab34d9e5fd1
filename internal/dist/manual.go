package main

import (
	"bytes"
	"os"
	"regexp"

	"github.com/russross/blackfriday/v2"
)

const manualHead = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>simulate: manual</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="page.css">
<style>body { max-width: 56rem; } h1 { margin-top: 3rem; } pre, table { display: block; overflow-x: auto; } td { overflow-wrap: normal; }</style>
<p><a href="./">Back to the playground</a>. The full manual is in the <code>docs</code> directory of the release archive.</p>
`

// These parts of a page refer to files or tools that the site lacks.
var (
	diagramOrImage = regexp.MustCompile("(?s)```mermaid.*?```|!\\[[^]]*]\\([^)]*\\)")
	linkToFile     = regexp.MustCompile(`\[([^]]*)]\([^#:)][^:)]*\)`)
)

// manual renders pages of the docs as one page for the playground.
func manual(paths ...string) ([]byte, error) {
	var pages [][]byte
	for _, path := range paths {
		page, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		pages = append(pages, bytes.ReplaceAll(page, []byte("\r\n"), []byte("\n")))
	}
	text := diagramOrImage.ReplaceAll(bytes.Join(pages, []byte("\n")), nil)
	text = linkToFile.ReplaceAll(text, []byte("$1"))
	body := blackfriday.Run(text, blackfriday.WithExtensions(blackfriday.CommonExtensions|blackfriday.AutoHeadingIDs))
	return append([]byte(manualHead), body...), nil
}
