//go:build !playground

package htmlfmt

import (
	"bytes"
	"html/template"
	"io"
)

// WriteTemplate is WritePage for a template that a file defines.
func WriteTemplate(w io.Writer, file, name string, page any) error {
	t := template.Must(template.New(file).Funcs(template.FuncMap{
		"style":        func() template.CSS { return template.CSS(File("page.css")) },
		"pictureStyle": func() template.CSS { return template.CSS(File("picture.css")) },
		"script":       func() template.JS { return template.JS(File("timeline.js")) },
	}).ParseFS(htmlFiles, "html/parts.gohtml", "html/"+file))
	var b bytes.Buffer
	if err := t.ExecuteTemplate(&b, name, page); err != nil {
		return err
	}
	_, err := b.WriteTo(w)
	return err
}
