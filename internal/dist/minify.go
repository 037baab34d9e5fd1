package main

import (
	"fmt"
	"path/filepath"

	"github.com/evanw/esbuild/pkg/api"
)

var loaders = map[string]api.Loader{".js": api.LoaderJS, ".css": api.LoaderCSS}

// minify removes comments and white space from a script or a style sheet, and returns other files as they are. It keeps
// all names, so that a stack trace stays readable.
func minify(name string, source []byte) ([]byte, error) {
	loader, known := loaders[filepath.Ext(name)]
	if !known {
		return source, nil
	}
	result := api.Transform(string(source), api.TransformOptions{Loader: loader, MinifyWhitespace: true, Charset: api.CharsetUTF8})
	if len(result.Errors) > 0 {
		return nil, fmt.Errorf("%s: %s", name, result.Errors[0].Text)
	}
	return result.Code, nil
}
