package main

import (
	"errors"
	"testing"
)

func TestMergeDataSegments(t *testing.T) {
	const (
		before = "\x00asm\x01\x00\x00\x00" + "\x05\x03\x01\x00\x01" // the header and a memory section
		after  = "\x00\x02\x01n"                                    // a custom section
		// "c" at address 5, then "ab" at address 1.
		split  = "\x0b\x0e\x02" + "\x00\x41\x05\x0b\x01c" + "\x00\x41\x01\x0b\x02ab"
		single = "\x0b\x0c\x01" + "\x00\x41\x00\x0b\x06\x00ab\x00\x00c"
	)
	if got := string(must(mergeDataSegments([]byte(before + split + after)))); got != before+single+after {
		t.Errorf("got %q", got)
	}
	for name, module := range map[string]string{
		"truncated":       before + split[:9],
		"passive segment": before + "\x0b\x04\x01\x01\x01c",
		"data count":      before + "\x0c\x01\x02" + split,
	} {
		if _, err := mergeDataSegments([]byte(module)); !errors.Is(err, errModule) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
