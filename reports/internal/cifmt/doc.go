// Package cifmt escapes text for CI logs, GitHub annotations and Markdown.
package cifmt
