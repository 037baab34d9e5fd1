//go:build playground

package htmlfmt

import (
	"errors"
	"io"
)

// WriteTemplate is unavailable in the playground, which writes no page. Importing html/template would add to its download.
func WriteTemplate(io.Writer, string, string, any) error { return errors.ErrUnsupported }
