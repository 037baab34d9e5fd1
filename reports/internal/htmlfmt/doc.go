// Package htmlfmt has the templates, the style sheet and the timeline drawing of the HTML reports.
package htmlfmt
