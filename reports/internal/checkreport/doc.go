// Package checkreport renders the result of check as text, JSON, TAP, JUnit, annotations and Markdown.
package checkreport
