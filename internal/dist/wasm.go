package main

import (
	"encoding/binary"
	"errors"
	"slices"
)

// Parts of the WebAssembly binary format.
const (
	wasmHeaderSize   = 8
	dataSection      = 11
	dataCountSection = 12
	activeSegment    = 0x00
	opI32Const       = 0x41
	opEnd            = 0x0b
)

var errModule = errors.New("the linker wrote a WebAssembly module with an unexpected layout")

// mergeDataSegments rewrites a module's initial memory as one data segment. The linker splits it into 100,000 segments
// to skip runs of zeros, but the zeros compress 200 KB better than the segments' addresses.
func mergeDataSegments(module []byte) ([]byte, error) {
	r := wasmReader{rest: module}
	merged := slices.Clone(r.bytes(wasmHeaderSize))
	for len(r.rest) > 0 && r.err == nil {
		id := r.number()
		section := r.bytes(r.number())
		switch id {
		case dataCountSection:
			return nil, errModule // instructions may refer to segments by index
		case dataSection:
			memory, err := initialMemory(section)
			if err != nil {
				return nil, err
			}
			section = appendSized([]byte{1, activeSegment, opI32Const, 0, opEnd}, memory)
		}
		merged = appendSized(append(merged, byte(id)), section)
	}
	return merged, r.err
}

// initialMemory returns the memory that a data section describes, from address 0.
func initialMemory(section []byte) ([]byte, error) {
	r := wasmReader{rest: section}
	var memory []byte
	for count := r.number(); count > 0 && r.err == nil; count-- {
		r.expect(activeSegment)
		r.expect(opI32Const)
		address := r.number() // signed, but never negative
		r.expect(opEnd)
		data := r.bytes(r.number())
		memory = append(memory, make([]byte, max(0, address+len(data)-len(memory)))...)
		copy(memory[address:], data)
	}
	return memory, r.err
}

func appendSized(to, data []byte) []byte {
	return append(binary.AppendUvarint(to, uint64(len(data))), data...)
}

// wasmReader keeps its first error, and returns zeros after it.
type wasmReader struct {
	rest []byte
	err  error
}

func (r *wasmReader) fail() { r.rest, r.err = nil, errModule }

func (r *wasmReader) number() int {
	n, size := binary.Uvarint(r.rest)
	if size <= 0 {
		r.fail()
		return 0
	}
	r.rest = r.rest[size:]
	return int(n)
}

func (r *wasmReader) expect(opcode int) {
	if r.number() != opcode {
		r.fail()
	}
}

func (r *wasmReader) bytes(n int) []byte {
	if n > len(r.rest) {
		r.fail()
		return nil
	}
	data := r.rest[:n]
	r.rest = r.rest[n:]
	return data
}
