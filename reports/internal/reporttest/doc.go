// Package reporttest has the fixtures and golden-file helpers that the tests of the renderers share.
package reporttest
