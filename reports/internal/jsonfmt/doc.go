// Package jsonfmt has the encoder and the value types that all JSON reports share.
package jsonfmt
