package messages

import (
	"bytes"
	"strings"

	"simulate/incident/logs/internal/envelope"
)

// clientContexts are how libraries begin to say which client it is that logs; its message comes behind that, and a bracket.
var clientContexts = []struct {
	begin     string
	libraries [2]Library
}{
	{"[Consumer ", [2]Library{Java}},
	{"[Worker ", [2]Library{Connect, Java}},
}

// Completion returns what a message lacks to be found, and the text of the one message that begins as it does; "" when there
// is none, or several.
func (f *Finder) Completion(r *envelope.Record) (rest, as string) {
	said, libraries := messageBegun(r)
	if len(said) < minLiteral {
		return "", ""
	}
	for _, openings := range f.openings {
		for i := range openings {
			o := &openings[i]
			if o.library != libraries[0] && o.library != libraries[1] || len(o.text) <= len(said) || !bytes.HasPrefix(o.text, said) {
				continue
			}
			if as != "" && as != string(o.text) {
				return "", ""
			}
			as = string(o.text)
		}
	}
	if as == "" {
		return "", ""
	}
	return as[len(said):], strings.TrimRight(as, ": ")
}

// messageBegun returns what there is of the message behind the context of a client, and who may have written it.
func messageBegun(r *envelope.Record) ([]byte, [2]Library) {
	if r.Padded && !bytes.HasSuffix(r.Text, []byte(" ")) {
		r.Text = append(bytes.Clone(r.Text), ' ') // it belongs to the message, which goes on
	}
	for _, c := range clientContexts {
		if begin := bytes.LastIndex(r.Text, []byte(c.begin)); begin >= 0 {
			_, said, _ := bytes.Cut(r.Text[begin:], []byte("] "))
			return said, c.libraries
		}
	}
	return nil, [2]Library{}
}
