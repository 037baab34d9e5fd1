package textfmt

import "regexp"

var anyUUID = regexp.MustCompile(`([0-9a-f]{8})-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)

// ShortUUIDs cuts each UUID in a text to its first eight digits, and puts a mark in place of the rest.
func ShortUUIDs(text, mark string) string { return anyUUID.ReplaceAllString(text, "${1}"+mark) }
