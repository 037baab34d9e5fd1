// Package plotfmt has the canvas, legend and axes that all plots share.
package plotfmt
