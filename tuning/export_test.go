package tuning

import "io"

// Render writes a sweep in every format. render_test.go sets it, because the renderers import this package.
var Render func(io.Writer, SweepResult) error
