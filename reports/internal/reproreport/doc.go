// Package reproreport renders the result of reproduce as text and JSON.
package reproreport
